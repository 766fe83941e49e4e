import type { Bytes } from '../encoding/bytes.ts';
import { WalrusError } from '../errors.ts';
import { collect, type Range, type StoredBlob } from '../streams.ts';
import { CHUNK_SIZE, chunkAt, createCipher, HEADER_SIZE, MAGIC, offsetOf, parametersOf, SEALED_SIZE } from './format.ts';

interface SealedChunk {
  readonly index: number;
  readonly bytes: Bytes;
  readonly isLast: boolean;
}

/** Streams a range of the plaintext. Each chunk is authenticated before any of its bytes are returned. */
export async function* decrypt(key: Bytes, blob: StoredBlob, range: Range): AsyncGenerator<Bytes, void> {
  const header = await collect(blob.read({ start: 0, end: HEADER_SIZE }));
  if (header.length < HEADER_SIZE || !String.fromCharCode(...header).startsWith(MAGIC)) throw notEncrypted();
  const cipher = await createCipher(key, header.subarray(MAGIC.length));
  for await (const chunk of chunksOfRange(blob, range)) {
    const plain = await decryptChunk(cipher, chunk);
    const start = chunk.index * CHUNK_SIZE;
    const wanted = plain.subarray(Math.max(range.start - start, 0), range.end - start);
    if (wanted.length > 0) yield wanted;
  }
}

async function* chunksOfRange(blob: StoredBlob, range: Range): AsyncGenerator<SealedChunk, void> {
  const first = Math.floor(range.start / CHUNK_SIZE);
  const end = Math.max(Math.ceil(range.end / CHUNK_SIZE), first + 1);
  if (yield* readChunks(blob, first, end)) return;

  // The range begins beyond the end. Only the last chunk can prove that the blob was not truncated.
  const last = chunkAt(((await blob.findSize()) ?? 0) - 1);
  if (last < first && (yield* readChunks(blob, last, end))) return;
  throw notEncrypted();
}

/** Returns whether there were any chunks. It fetches one extra byte, which shows whether another chunk follows. */
async function* readChunks(blob: StoredBlob, first: number, end: number): AsyncGenerator<SealedChunk, boolean> {
  const buffer = new Uint8Array(SEALED_SIZE);
  let index = first;
  let filled = 0;
  for await (const part of blob.read({ start: offsetOf(first), end: offsetOf(end) + 1 })) {
    for (let offset = 0; offset < part.length;) {
      if (filled === SEALED_SIZE) {
        yield { index: index++, bytes: buffer, isLast: false };
        filled = 0;
      }
      const piece = part.subarray(offset, offset + SEALED_SIZE - filled);
      buffer.set(piece, filled);
      filled += piece.length;
      offset += piece.length;
    }
  }
  if (filled > 0 && index < end) yield { index, bytes: buffer.subarray(0, filled), isLast: true };
  return filled > 0;
}

async function decryptChunk(cipher: CryptoKey, { index, bytes, isLast }: SealedChunk): Promise<Bytes> {
  try {
    return new Uint8Array(await crypto.subtle.decrypt(parametersOf(index, isLast), cipher, bytes));
  } catch (cause) {
    const message = `Chunk ${index} does not decrypt: the key is wrong, or the content was changed or truncated.`;
    throw new WalrusError('DecryptionFailed', message, { cause });
  }
}

function notEncrypted(): WalrusError {
  return new WalrusError('DecryptionFailed', 'The content is not encrypted, or is truncated.');
}
