import { bls12_381 } from '@noble/curves/bls12-381.js';
import { sum } from '../arrays.ts';
import type { BcsReader } from '../encoding/bcs-reader.ts';
import { BcsWriter } from '../encoding/bcs-writer.ts';
import { ledgerHash } from '../encoding/hashes.ts';
import { demand, FormatError } from '../errors.ts';

export interface Member {
  readonly nodeId: string;
  /** Its BLS public key, in hex. */
  readonly key: string;
  /** The number of its shards. */
  readonly weight: number;
}

/** The nodes that sign in an epoch, by ascending id. */
export interface Committee {
  readonly epoch: number;
  readonly members: readonly Member[];
}

export interface Certificate {
  readonly signature: Uint8Array;
  readonly bitmap: Uint8Array;
  readonly message: Uint8Array;
}

const bls = bls12_381.longSignatures;

// Decoding a key takes milliseconds, and committees change little. Only keys of trusted committees get here.
const points = new Map<string, ReturnType<typeof bls12_381.G1.Point.fromBytes>>();

export function readMembers(reader: BcsReader): Member[] {
  return reader.vector(() => ({ nodeId: reader.objectId(), key: reader.fixed(48).toHex(), weight: reader.u16() }));
}

export function readCertificate(reader: BcsReader): Certificate {
  return { signature: reader.fixed(96), bitmap: reader.bytes(), message: reader.bytes() };
}

export function hashOfMembers(members: readonly Member[]): string {
  const writer = new BcsWriter();
  writer.vector(members, ({ nodeId, key, weight }) => writer.objectId(nodeId).fixed(Uint8Array.fromHex(key)).u16(weight));
  return ledgerHash(writer.toBytes()).toHex();
}

/** The members that a bitmap names, which must be a quorum (data plane 8.3). */
export function requireQuorum<T extends { readonly weight: number }>(members: readonly T[], bitmap: Uint8Array): T[] {
  const hasSigned = (index: number) => (((bitmap[index >> 3] ?? 0) >> (index & 7)) & 1) === 1;
  demand(bitmap.length <= Math.ceil(members.length / 8), 'a bitmap of signers is too long');
  for (let index = members.length; index < 8 * bitmap.length; index++) demand(!hasSigned(index), 'a signer is not in the committee');
  const signers = members.filter((_, index) => hasSigned(index));
  const weightOf = (some: readonly T[]) => sum(some, (member) => member.weight);
  demand(3 * weightOf(signers) > 2 * weightOf(members), 'the signers are not a quorum');
  return signers;
}

export function requireSignature(keys: readonly string[], message: Uint8Array, signature: Uint8Array): void {
  let isValid: boolean;
  try {
    isValid = bls.verify(signature, bls.hash(message), bls.aggregatePublicKeys(keys.map(pointOf)));
  } catch (cause) {
    throw new FormatError('a signature or key is not a point of its group', { cause });
  }
  demand(isValid, 'a signature is not that of its signers');
}

function pointOf(key: string) {
  const point = points.get(key) ?? bls12_381.G1.Point.fromHex(key);
  points.set(key, point);
  return point;
}
