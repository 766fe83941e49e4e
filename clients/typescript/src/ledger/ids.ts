// How the ledger derives its ids (ledger format 1).

import { BcsWriter } from '../encoding/bcs-writer.ts';
import { ledgerHash } from '../encoding/hashes.ts';
import { toBlobId, toObjectId } from '../encoding/ids.ts';
import type { Signer } from '../options.ts';

/** The flag of Ed25519 in addresses, signatures and key files. */
export const ED25519 = 0;

/** The only encoding type. */
export const RS2 = 1;

const BASE58 = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz';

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

/** A transaction's digest in base58, in which each leading zero byte is a digit of its own. */
export function formatDigest(digest: Uint8Array): string {
  let text = '';
  for (let rest = BigInt(`0x${digest.toHex()}`); rest > 0n; rest /= 58n) text = BASE58.charAt(Number(rest % 58n)) + text;
  return '1'.repeat([...digest, 1].findIndex((byte) => byte !== 0)) + text;
}
