import { itemAt } from '../arrays.ts';
import type { BcsReader } from '../encoding/bcs-reader.ts';
import { ledgerHash } from '../encoding/hashes.ts';
import { demand } from '../errors.ts';

const MAX_DEPTH = 256;
const INNER = Uint8Array.of(1);
const LEAF = Uint8Array.of(2);

/** A blob's entry in the availability map, and the path from there to the map's root (ledger format 4). */
export type Evidence = ReturnType<typeof readEvidence>;

export function readEvidence(reader: BcsReader) {
  return {
    key: reader.fixed(32),
    value: reader.option(() => readValue(reader)),
    siblings: reader.vector(() => reader.fixed(32)),
    leaf: reader.option(() => ({ key: reader.fixed(32), valueHash: reader.fixed(32) })),
  };
}

export function requireEvidence({ key, value, siblings, leaf }: Evidence, root: string): void {
  demand(siblings.length <= MAX_DEPTH, 'its path is too long');
  const end = leaf ? ledgerHash(LEAF, leaf.key, leaf.valueHash) : new Uint8Array(32);
  const top = siblings.reduceRight(
    (node, sibling, depth) => (bitOf(key, depth) ? ledgerHash(INNER, sibling, node) : ledgerHash(INNER, node, sibling)),
    end,
  );
  demand(top.toHex() === root, "its path does not lead to the block's root");
  const isOwnLeaf = leaf !== undefined && leaf.key.toHex() === key.toHex();
  if (value) {
    demand(isOwnLeaf && leaf.valueHash.toHex() === value.hash, "its path does not end in the blob's entry");
  } else if (leaf) {
    // Another leaf shows that a key is absent only if the key would lie in that leaf's subtree.
    const sharesPath = siblings.every((_, depth) => bitOf(leaf.key, depth) === bitOf(key, depth));
    demand(!isOwnLeaf && sharesPath, 'its path does not show that the blob is absent');
  }
}

function readValue(reader: BcsReader) {
  const [value, bytes] = reader.withBytes(() => ({
    isInvalid: reader.bool(),
    permanentEnd: reader.option(() => reader.u32()),
    deletable: new Map(reader.vector(() => [reader.objectId(), reader.u32()] as const)),
  }));
  return { ...value, hash: ledgerHash(bytes).toHex() };
}

function bitOf(key: Uint8Array, depth: number): boolean {
  return ((itemAt(key, depth >> 3) >> (7 - (depth & 7))) & 1) === 1;
}
