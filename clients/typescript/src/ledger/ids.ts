// How the ledger derives its ids (ledger format 1).

import { BcsWriter } from '../encoding/bcs-writer.ts';
import { ledgerHash } from '../encoding/hashes.ts';
import { toBlobId, toObjectId } from '../encoding/ids.ts';
import type { Signer } from '../options.ts';

/** The flag of Ed25519 in addresses, signatures and key files. */
export const ED25519 = 0;

/** The only encoding type. */
export const RS2 = 1;

export function addressOf(signer: Signer): string {
  const scheme = signer.getKeyScheme();
  if (scheme !== 'ED25519') throw new TypeError(`The ledger accepts only Ed25519 keys, not ${scheme}.`);
  return toObjectId(ledgerHash(Uint8Array.of(ED25519), signer.getPublicKey().toRawBytes()));
}

/** The id of an object that a transaction or the genesis creates. */
export function deriveObjectId(digest: Uint8Array, counter: number): string {
  return toObjectId(ledgerHash(new BcsWriter().u8(0xf1).fixed(digest).u64(counter).toBytes()));
}

export function deriveBlobId(size: number, rootHash: Uint8Array): string {
  return toBlobId(ledgerHash(new BcsWriter().u8(RS2).u64(size).fixed(rootHash).toBytes()));
}
