// Where the chunks of a file end (collections 2, "The cut").

import { KEY_SIZE, TAG_SIZE } from '../encryption/format.ts';
import { type CollectionCipher, derive } from './cipher.ts';

const MIN_LENGTH = 256 << 10;
const AVERAGE_LENGTH = 512 << 10;
const WINDOW = 32;
// A hash is below 16,384 if only its lowest 14 bits are set.
const HIGH_BITS = -1 << 14;
const CHUNK_WEIGHT = 80;

/** Returns the length of the chunk that starts with these bytes. That is all of them if it finds no end before theirs. */
export type Cut = (bytes: Uint8Array) => number;

export class Cutter {
  /** The most chunks that a file may have if it is cut by content. */
  readonly maxChunks: number;
  readonly #gear: Int32Array;
  readonly #maxLength: number;
  readonly #fixedLength: number;

  constructor(chunkSize: number, cipher: CollectionCipher | undefined) {
    const table = cipher?.deriveCut(1024) ?? derive(new Uint8Array(KEY_SIZE), 'cut', 1024);
    const view = new DataView(table.buffer, table.byteOffset);
    this.#gear = Int32Array.from({ length: 256 }, (_, index) => view.getInt32(4 * index, true));
    this.#maxLength = chunkSize - TAG_SIZE;
    this.#fixedLength = cipher ? this.#maxLength : chunkSize;
    this.maxChunks = Math.floor(chunkSize / CHUNK_WEIGHT);
  }

  readonly byContent: Cut = (bytes) => findEnd(bytes, Math.min(bytes.length, this.#maxLength), this.#gear);

  readonly fixed: Cut = (bytes) => Math.min(bytes.length, this.#fixedLength);

  /** Whether a file is so large that it has fixed cuts, whatever its content. */
  isTooLarge(size: number): boolean {
    return size > this.maxChunks * AVERAGE_LENGTH;
  }
}

/** Every byte of a publication may pass this loop, so it keeps to 32-bit integers. */
function findEnd(bytes: Uint8Array, limit: number, gear: Int32Array): number {
  let hash = 0;
  for (let index = MIN_LENGTH - WINDOW; index < (limit | 0); index = (index + 1) | 0) {
    hash = ((hash << 1) + (gear[bytes[index] ?? 0] ?? 0)) | 0;
    if ((hash & HIGH_BITS) === 0 && index + 1 >= MIN_LENGTH) return index + 1;
  }
  return limit;
}
