import { sum } from '../arrays.js';
import type { Piece } from './files.js';
import type { Chunk } from './manifest.js';
import type { Root } from './root.js';

// Every blob costs more than this in overhead.
const SMALL_BLOB_SIZE = 1 << 20;

export interface EarlierVersion {
  readonly root: Root;
  /** Those of all its files, in order. */
  readonly chunks: readonly Chunk[];
  /** Its blobs that will last as long as the new version. */
  readonly usable: ReadonlySet<string>;
}

/** The chunks and stored pages of an earlier version that keep their place (collections 2). `needed` is keyed by hash. */
export function findReusable(needed: ReadonlyMap<string, Piece>, { root, chunks, usable }: EarlierVersion): Chunk[] {
  const seen = new Set<string>();
  const byBlob = new Map([...usable].map((blobId): [string, Chunk[]] => [blobId, []]));
  for (const chunk of chunks) {
    const inBlob = byBlob.get(chunk.blobId);
    if (!inBlob || seen.has(chunk.sha256) || needed.get(chunk.sha256)?.length !== chunk.length) continue;
    seen.add(chunk.sha256);
    inBlob.push(chunk);
  }

  const sizeOf = (blobId: string) => root.blobs.get(blobId)?.size ?? 0;
  const halfFull = [...byBlob].filter(([blobId, inBlob]) => 2 * sum(inBlob, (chunk) => chunk.length) >= sizeOf(blobId));
  const hasNewChunks = sum(halfFull, ([, inBlob]) => inBlob.length) < needed.size;
  const kept = halfFull.filter(([blobId]) => !hasNewChunks || sizeOf(blobId) >= SMALL_BLOB_SIZE);
  const pages = root.pages.flatMap(({ content }) => (content instanceof Uint8Array || !usable.has(content.blobId) ? [] : [content]));
  return [...kept.flatMap(([, inBlob]) => inBlob), ...pages];
}
