import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { changedError, type Source } from '../blobs/content.ts';
import { type Bytes, concat, utf8 } from '../encoding/bytes.ts';
import { sha256Of } from '../encoding/hashes.ts';
import { CHUNK_SIZE, chunkAt, countChunks, createCipher, derive, encryptedSize, MAGIC, offsetOf, parametersOf } from './format.ts';

const CHUNKS_PER_READ = 16;

/** Reads the content once to compute its salt, and returns a source that encrypts each range on demand. */
export async function encrypt(key: Bytes, content: Source, idempotencyKey: string, signal: AbortSignal | undefined): Promise<Source> {
  const count = countChunks(content.size);
  // Web Crypto cannot compute an HMAC incrementally.
  const mac = hmac.create(sha256, await derive(key, utf8(idempotencyKey), 'salt'));
  const hashes: string[] = [];
  for await (const { chunk } of readChunks(content, 0, count, signal)) {
    mac.update(chunk);
    hashes.push(await sha256Of(chunk));
  }
  const salt = new Uint8Array(mac.digest());
  const header = concat([utf8(MAGIC), salt]);
  const cipher = await createCipher(key, salt);

  async function read(offset: number, length: number): Promise<Bytes> {
    const result = new Uint8Array(length);
    copyOverlap(header, -offset, result);
    for await (const { index, chunk } of readChunks(content, chunkAt(offset), chunkAt(offset + length - 1) + 1, signal)) {
      // Encrypting different bytes with the same salt would reuse a nonce.
      if ((await sha256Of(chunk)) !== hashes[index]) throw changedError('The content');
      const sealed = await crypto.subtle.encrypt(parametersOf(index, index === count - 1), cipher, chunk);
      copyOverlap(new Uint8Array(sealed), offsetOf(index) - offset, result);
    }
    return result;
  }
  return { size: encryptedSize(content.size), read };
}

/** Yields copies, so that the application cannot change a chunk between its check and its encryption. */
async function* readChunks(content: Source, first: number, end: number, signal: AbortSignal | undefined) {
  for (let start = first; start < end; start += CHUNKS_PER_READ) {
    signal?.throwIfAborted();
    const count = Math.min(CHUNKS_PER_READ, end - start);
    const offset = start * CHUNK_SIZE;
    const bytes = await content.read(offset, Math.min(count * CHUNK_SIZE, content.size - offset));
    for (let i = 0; i < count; i++) yield { index: start + i, chunk: bytes.slice(i * CHUNK_SIZE, (i + 1) * CHUNK_SIZE) };
  }
}

/** Copies a part to a position that may lie outside the target, and drops the bytes that do not fit. */
function copyOverlap(part: Bytes, position: number, target: Bytes): void {
  if (position >= target.length) return;
  target.set(part.subarray(Math.max(-position, 0), target.length - position), Math.max(position, 0));
}
