import { sum } from '../arrays.ts';
import type { HashedFile } from './hashing.ts';
import type { Chunk, ListedBlob } from './manifest.ts';
import type { Piece } from './packs.ts';
import type { Root } from './root.ts';

// Every blob costs more than this in overhead.
const SMALL_BLOB_SIZE = 1 << 20;

export interface EarlierVersion {
  readonly root: Root;
  /** Those of all its files, in order. */
  readonly chunks: readonly Chunk[];
  /** Its blobs that will last as long as the new version. */
  readonly usable: ReadonlySet<string>;
  /** Whether a pack may be reused although it also holds bytes that the new version does not need. */
  readonly allowLeftovers?: boolean | undefined;
}

/** The chunks of an earlier version that keep their place (collections 2). */
export function findReusable(files: readonly HashedFile[], { root, chunks, usable, allowLeftovers }: EarlierVersion): Chunk[] {
  const needed = new Map(files.flatMap((file) => file.pieces).map((piece) => [piece.sha256, piece.length]));
  const wanted = chunks.filter((chunk) => usable.has(chunk.blobId) && needed.get(chunk.sha256) === chunk.length);
  const packs = groupByPack(wanted, root).filter(allowLeftovers ? isHalfCovered : isCoveredExactly);
  const hasNewChunks = sum(packs, (pack) => pack.chunks.length) < needed.size;
  return packs.filter((pack) => !hasNewChunks || pack.size >= SMALL_BLOB_SIZE).flatMap((pack) => pack.chunks);
}

/** The same for its stored pages. A stale page would reveal the names, hashes and places of removed files. */
export function findReusablePages(pages: readonly Piece[], { root, usable, allowLeftovers }: EarlierVersion): Chunk[] {
  const current = new Set(pages.map((page) => page.sha256));
  const stored = root.pages.flatMap(({ content }) => (content instanceof Uint8Array ? [] : [content]));
  const wanted = stored.filter((page) => usable.has(page.blobId) && current.has(page.sha256));
  const packs = groupByPack(wanted, root).filter((pack) => allowLeftovers || isCoveredExactly(pack));
  return packs.flatMap((pack) => pack.chunks);
}

interface UsedPack extends ListedBlob {
  readonly chunks: Chunk[];
}

/** Of equal chunks, only the first counts. */
export function groupByPack(chunks: readonly Chunk[], root: Root): UsedPack[] {
  const packs = new Map([...root.blobs].map(([blobId, blob]): [string, UsedPack] => [blobId, { ...blob, chunks: [] }]));
  const seen = new Set<string>();
  for (const chunk of chunks) {
    if (!seen.has(chunk.sha256)) packs.get(chunk.blobId)?.chunks.push(chunk);
    seen.add(chunk.sha256);
  }
  return [...packs.values()].filter((pack) => pack.chunks.length > 0);
}

function isHalfCovered({ chunks, size }: UsedPack): boolean {
  return 2 * sum(chunks, (chunk) => chunk.length) >= size;
}

/** Whether the chunks make up the whole pack, without a gap or an overlap. */
function isCoveredExactly({ chunks, size }: UsedPack): boolean {
  let end = 0;
  for (const chunk of chunks.toSorted((a, b) => a.offset - b.offset)) {
    if (chunk.offset !== end) return false;
    end += chunk.length;
  }
  return end === size;
}
