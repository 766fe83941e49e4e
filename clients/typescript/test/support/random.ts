import { createCipheriv, createHash } from 'node:crypto';
import { itemAt } from '../../src/arrays.ts';

export const SEED = process.env.WALRUS_TEST_SEED ?? '1';

/** Draws the same values on every run, unless `WALRUS_TEST_SEED` names another seed. */
export class Random {
  readonly #stream;

  constructor(purpose: string) {
    this.#stream = createCipheriv('aes-256-ctr', createHash('sha256').update(`${SEED}/${purpose}`).digest(), Buffer.alloc(16));
  }

  bytes(length: number): Uint8Array<ArrayBuffer> {
    return new Uint8Array(this.#stream.update(Buffer.alloc(length)));
  }

  below(limit: number): number {
    return this.#stream.update(Buffer.alloc(4)).readUInt32LE() % limit;
  }

  pick<T>(items: readonly T[]): T {
    return itemAt(items, this.below(items.length));
  }
}
