import assert from 'node:assert/strict';
import { computeBlobId } from '../../src/proofs.ts';
import { sha256 } from './checks.ts';
import { readVectors } from './repository.ts';

type Generator = { kind: 'affine'; a: number; b: number } | { kind: 'xorshift32'; seed: number } | { kind: 'constant'; value: number };

export interface BlobCase {
  n_shards: number;
  size: number;
  generator: Generator;
  data_sha256: string;
  blob_id: string;
  root_hash: string;
}

export function casesOf<T>(name: string, select: (item: T) => boolean = () => true): T[] {
  const cases = readVectors<{ cases: T[] }>(name).cases.filter(select);
  assert.notEqual(cases.length, 0);
  return cases;
}

/** Whether a case takes only milliseconds. The suite `packages` has the others. */
export function isSmall({ n_shards, size }: BlobCase): boolean {
  return size <= 102_400 && (n_shards <= 31 || (n_shards <= 301 && size === 1000));
}

export async function checkBlobId(item: BlobCase): Promise<void> {
  const bytes = generate(item.generator, item.size);
  assert.equal(sha256(bytes), item.data_sha256);
  assert.equal(await computeBlobId(bytes, item.n_shards), item.blob_id);
}

export function generate(generator: Generator, size: number): Uint8Array {
  const bytes = new Uint8Array(size);
  if (generator.kind === 'constant') return bytes.fill(generator.value);
  if (generator.kind === 'affine') return bytes.map((_, index) => generator.a * index + generator.b);
  let state = generator.seed;
  return bytes.map(() => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return state;
  });
}
