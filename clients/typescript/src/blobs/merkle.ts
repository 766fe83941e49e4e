// The Merkle trees of a blob's metadata, in every encoding.

import { batches, itemAt } from '../arrays.ts';
import { ledgerHash } from '../encoding/hashes.ts';

export const HASH_SIZE = 32;
export const NO_SIBLING = new Uint8Array(HASH_SIZE);

const LEAF = Uint8Array.of(0);
const INNER = Uint8Array.of(1);

export function leafOf(...parts: Uint8Array[]): Uint8Array {
  return ledgerHash(LEAF, ...parts);
}

export function rootOf(nodes: readonly Uint8Array[]): Uint8Array {
  if (nodes.length === 1) return itemAt(nodes, 0);
  return rootOf(batches(nodes, 2).map((pair) => ledgerHash(INNER, itemAt(pair, 0), pair[1] ?? NO_SIBLING)));
}

/** Cuts a row into its symbols. The last row of a blob may be short, and is then padded with zeros. */
export function symbolsOf({ symbolSize, rowSize }: { symbolSize: number; rowSize: number }, bytes: Uint8Array): Uint8Array[] {
  const row = new Uint8Array(rowSize);
  row.set(bytes);
  return Array.from({ length: rowSize / symbolSize }, (_, index) => row.subarray(index * symbolSize, (index + 1) * symbolSize));
}
