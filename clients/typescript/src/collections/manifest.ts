// What a collection's root and its pages have in common (collections 1).

import type { BcsReader } from '../encoding/bcs-reader.ts';
import type { BcsWriter } from '../encoding/bcs-writer.ts';
import { TAG_SIZE } from '../encryption/format.ts';
import { demand } from '../errors.ts';
import { findPathFault } from './paths.ts';

/** The limit of a chunk, and of a page. */
export const MAX_CHUNK_SIZE = 4 << 20;
export const MAX_FILES_PER_PAGE = 4096;

export interface ListedBlob {
  readonly blobId: string;
  readonly size: number;
}

/** A range of a blob. In a private collection, it ends with a tag. */
export interface Place {
  readonly blobId: string;
  readonly offset: number;
  readonly length: number;
}

export interface Chunk extends Place {
  /** The hash of the plain bytes. */
  readonly sha256: string;
}

/** The bytes by which each place is longer than its content. */
export function overheadOf({ isPrivate }: { readonly isPrivate: boolean }): number {
  return isPrivate ? TAG_SIZE : 0;
}

export function readPath(reader: BcsReader): string {
  const path = reader.string();
  const fault = findPathFault(path);
  demand(fault === undefined, `a path is not allowed, because ${fault}`);
  return path;
}

export function readPlace(reader: BcsReader, blobs: readonly ListedBlob[], overhead: number): Place {
  const blob = blobs[reader.uleb()];
  const offset = reader.u32();
  const length = reader.u32();
  demand(blob !== undefined, 'a place names a blob that is not listed');
  demand(length > overhead && length <= MAX_CHUNK_SIZE, 'a place is empty or longer than 4 MiB');
  demand(offset + length <= blob.size, 'a place ends outside its blob');
  return { blobId: blob.blobId, offset, length };
}

/** Returns a function that writes places as indexes into these blobs. */
export function placeWriter(writer: BcsWriter, blobIds: readonly string[]): (place: Place) => BcsWriter {
  const indexes = new Map(blobIds.map((blobId, index) => [blobId, index]));
  return ({ blobId, offset, length }) => {
    const index = indexes.get(blobId);
    if (index === undefined) throw new RangeError(`Blob ${blobId} is not listed.`);
    return writer.uleb(index).u32(offset).u32(length);
  };
}
