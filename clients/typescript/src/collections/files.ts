// Steps 1 and 2 of the layout (collections 2): types and chunks.

import { sha256 } from '@noble/hashes/sha2.js';
import { mapConcurrently, sum } from '../arrays.ts';
import { type Content, changedError, type Source, sourceOf } from '../blobs/content.ts';
import { findType } from '../blobs/file-types.ts';
import type { Bytes } from '../encoding/bytes.ts';
import { sha256Of } from '../encoding/hashes.ts';
import type { CollectionEntry } from './page.ts';
import { comparePaths, findPathFault, isContentType } from './paths.ts';

const FILES_AT_ONCE = 8;
const BINARY = 'application/octet-stream';
const JSON_SPACE = [0x20, 0x09, 0x0a, 0x0d];

/** A file to publish. */
export interface CollectionFile {
  /** Names with `/` between them, and none at the start. */
  readonly path: string;
  readonly content: Content;
  /** By default, that of the path's extension. The type of a `Blob` is ignored, so that every browser gets the same id. */
  readonly contentType?: string | undefined;
}

/** Files in any order, or their contents by path. */
export type CollectionFiles = Iterable<CollectionFile> | Readonly<Record<string, Content>>;

/** Bytes that go into a pack. They are read again only if that pack is uploaded. */
export interface Piece {
  readonly sha256: string;
  readonly length: number;
  read(): Promise<Bytes>;
}

export interface HashedFile extends CollectionEntry {
  readonly pieces: readonly Piece[];
}

export interface InputFile {
  readonly path: string;
  readonly source: Source;
  readonly contentType: string | undefined;
}

/** Checks what the caller passed, and sorts it. */
export function inputsOf(files: CollectionFiles): InputFile[] {
  if (typeof files !== 'object' || files instanceof Promise) {
    throw new TypeError('The files must be a list, or an object of contents by path. For a folder on disk, pass await readFolder(path).');
  }
  const list = Symbol.iterator in files ? [...files] : Object.entries(files).map(([path, content]) => ({ path, content }));
  const inputs = list.map(inputOf).sort((a, b) => comparePaths(a.path, b.path));
  const repeated = inputs.find((file, index) => file.path === inputs[index + 1]?.path);
  if (repeated) throw new TypeError(`Two files have the path ${JSON.stringify(repeated.path)}.`);
  requireNoFileAsFolder(new Set(inputs.map((file) => file.path)));
  return inputs;
}

function requireNoFileAsFolder(paths: ReadonlySet<string>): void {
  for (const path of paths) {
    for (let slash = path.indexOf('/'); slash > 0; slash = path.indexOf('/', slash + 1)) {
      if (paths.has(path.slice(0, slash))) throw new TypeError(`'${path.slice(0, slash)}' is both a file and a folder.`);
    }
  }
}

export function hashFiles(
  files: readonly InputFile[],
  chunkSize: number,
  signal: AbortSignal | undefined,
  onProgress: (bytes: number, totalBytes: number) => void,
): Promise<HashedFile[]> {
  const total = sum(files, (file) => file.source.size);
  let hashed = 0;
  const onChunk = (length: number) => {
    signal?.throwIfAborted();
    hashed += length;
    onProgress(hashed, total);
  };
  return mapConcurrently(files, FILES_AT_ONCE, (file) => hashFile(file, chunkSize, onChunk));
}

function inputOf({ path, content, contentType }: CollectionFile): InputFile {
  if (typeof path !== 'string') throw new TypeError('Each file needs a path and a content.');
  const fault = findPathFault(path);
  if (fault) throw new TypeError(`Invalid path ${JSON.stringify(path)}: ${fault}.`);
  if (contentType !== undefined && !isContentType(contentType)) {
    throw new TypeError(`Invalid contentType ${JSON.stringify(contentType)}: expected 1 to 255 printable ASCII characters, trimmed.`);
  }
  return { path, source: sourceOf(content, `File ${JSON.stringify(path)}`), contentType };
}

async function hashFile(file: InputFile, chunkSize: number, onChunk: (length: number) => void): Promise<HashedFile> {
  const { path, source } = file;
  const whole = source.size > chunkSize ? sha256.create() : undefined;
  const pieces: Piece[] = [];
  let onlyChunk = new Uint8Array();
  for (let offset = 0; offset < source.size; offset += chunkSize) {
    const bytes = await source.read(offset, Math.min(chunkSize, source.size - offset));
    pieces.push(pieceOf(file, offset, bytes.length, await sha256Of(bytes)));
    if (whole) whole.update(bytes);
    else onlyChunk = bytes;
    onChunk(bytes.length);
  }
  const hash = whole ? whole.digest().toHex() : (pieces[0]?.sha256 ?? (await sha256Of(onlyChunk)));
  return { path, contentType: file.contentType ?? guessType(path, onlyChunk), size: source.size, sha256: hash, pieces };
}

function pieceOf({ path, source }: InputFile, offset: number, length: number, hash: string): Piece {
  const read = async () => {
    const bytes = await source.read(offset, length);
    if ((await sha256Of(bytes)) !== hash) throw changedError(`File ${JSON.stringify(path)}`);
    return bytes;
  };
  return { sha256: hash, length, read };
}

/** A name without an extension, as the metadata of NFTs have, may hold JSON. */
function guessType(path: string, onlyChunk: Uint8Array): string {
  const name = path.slice(path.lastIndexOf('/') + 1);
  if (name.includes('.')) return findType(name) ?? BINARY;
  const isText = (byte: number) => !JSON_SPACE.includes(byte);
  const ends = String.fromCharCode(onlyChunk.find(isText) ?? 0, onlyChunk.findLast(isText) ?? 0);
  return ends === '{}' || ends === '[]' ? 'application/json' : BINARY;
}
