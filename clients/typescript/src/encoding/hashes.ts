import { blake2b } from '@noble/hashes/blake2.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { type Bytes, concat } from './bytes.ts';

// Below this length, a call of Web Crypto costs more than it saves.
const NATIVE_LENGTH = 4096;

/** SHA-256 in hex. */
export async function sha256Of(bytes: Bytes): Promise<string> {
  // Pages that are served without TLS have no Web Crypto.
  const isNative = bytes.length >= NATIVE_LENGTH && 'subtle' in crypto;
  return (isNative ? new Uint8Array(await crypto.subtle.digest('SHA-256', bytes)) : sha256(bytes)).toHex();
}

/** BLAKE2b-256 of the parts in a row. */
export function ledgerHash(...parts: Uint8Array[]): Uint8Array {
  return blake2b(concat(parts), { dkLen: 32 });
}
