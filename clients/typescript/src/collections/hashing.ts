// Steps 1 and 2 of the layout (collections 2): types and chunks.

import { mapConcurrently, sum } from '../arrays.ts';
import { changedError } from '../blobs/content.ts';
import { findType } from '../blobs/file-types.ts';
import type { Bytes } from '../encoding/bytes.ts';
import { type RunningHash, sha256Of, startSha256 } from '../encoding/hashes.ts';
import type { CollectionCipher } from './cipher.ts';
import { type Cut, Cutter } from './cut.ts';
import type { InputFile } from './files.ts';
import { type Piece, sealPiece } from './packs.ts';
import { type CollectionEntry, HASH_OF_NOTHING } from './page.ts';

const FILES_AT_ONCE = 8;
const BINARY = 'application/octet-stream';
const JSON_SPACE = [0x20, 0x09, 0x0a, 0x0d];

export interface HashedFile extends CollectionEntry {
  readonly pieces: readonly Piece[];
}

export interface HashOptions {
  readonly cipher?: CollectionCipher | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: (bytes: number, totalBytes: number) => void;
}

export function hashFiles(files: readonly InputFile[], chunkSize: number, options: HashOptions = {}): Promise<HashedFile[]> {
  const { cipher, signal, onProgress } = options;
  const cutter = new Cutter(chunkSize, cipher);
  const total = sum(files, (file) => file.source.size);
  let hashed = 0;
  return mapConcurrently(files, FILES_AT_ONCE, async (file) => {
    let counted = 0;
    const onReached = (offset: number) => {
      signal?.throwIfAborted();
      hashed += offset - counted;
      counted = offset;
      onProgress?.(hashed, total);
    };
    const hash = (cut: Cut) => hashFile(file, chunkSize, cut, cipher, onReached);
    const byContent = cutter.isTooLarge(file.source.size) ? undefined : await hash(cutter.byContent);
    return byContent && byContent.pieces.length <= cutter.maxChunks ? byContent : hash(cutter.fixed);
  });
}

async function hashFile(
  file: InputFile,
  chunkSize: number,
  cut: Cut,
  cipher: CollectionCipher | undefined,
  onReached: (offset: number) => void,
): Promise<HashedFile> {
  const { path, source } = file;
  let whole: RunningHash | undefined;
  const pieces: Piece[] = [];
  let smallContent = new Uint8Array();
  for (let offset = 0; offset < source.size; onReached(offset)) {
    const bytes = await source.read(offset, Math.min(2 * chunkSize, source.size - offset));
    if (source.size <= chunkSize) smallContent = bytes;
    const hashing: Promise<Piece>[] = [];
    for (const chunk of split(bytes, cut, offset + bytes.length === source.size)) {
      hashing.push(pieceOf(file, offset, chunk, cipher));
      // The only chunk of a file has the file's hash.
      if (chunk.length < source.size) whole ??= startSha256(source.size);
      whole?.update(chunk);
      offset += chunk.length;
    }
    pieces.push(...(await Promise.all(hashing)));
  }
  const sha256 = whole ? await whole.finish() : (pieces[0]?.sha256 ?? HASH_OF_NOTHING);
  return { path, contentType: file.contentType ?? guessType(path, smallContent), size: source.size, sha256, pieces };
}

/** Unless the file ends with these bytes, their last chunk may go on, and is left for the next read. */
function* split(bytes: Bytes, cut: Cut, endsFile: boolean): Generator<Bytes, void> {
  for (let rest = bytes; rest.length > 0;) {
    const length = cut(rest);
    if (length === rest.length && !endsFile) return;
    yield rest.subarray(0, length);
    rest = rest.subarray(length);
  }
}

async function pieceOf(file: InputFile, offset: number, chunk: Bytes, cipher: CollectionCipher | undefined): Promise<Piece> {
  return sealPiece(rereading(file, offset, chunk.length, await sha256Of(chunk), cipher !== undefined), cipher);
}

function rereading({ path, source }: InputFile, offset: number, length: number, hash: string, copies: boolean): Piece {
  const read = async () => {
    const found = await source.read(offset, length);
    // With a copy, the application cannot change a chunk between its check and its encryption.
    const bytes = copies ? found.slice() : found;
    if ((await sha256Of(bytes)) !== hash) throw changedError(`File ${JSON.stringify(path)}`);
    return bytes;
  };
  return { sha256: hash, length, read };
}

/** A name without an extension, as the metadata of NFTs have, may hold JSON. */
function guessType(path: string, smallContent: Uint8Array): string {
  const name = path.slice(path.lastIndexOf('/') + 1);
  if (name.includes('.')) return findType(name) ?? BINARY;
  const isText = (byte: number) => !JSON_SPACE.includes(byte);
  const ends = String.fromCharCode(smallContent.find(isText) ?? 0, smallContent.findLast(isText) ?? 0);
  return ends === '{}' || ends === '[]' ? 'application/json' : BINARY;
}
