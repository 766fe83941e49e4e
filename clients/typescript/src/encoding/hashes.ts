import { blake2b } from '@noble/hashes/blake2.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { type Bytes, concat } from './bytes.ts';

const native = globalThis.process?.getBuiltinModule?.('node:crypto');

// Below this length, a call of Web Crypto costs more than it saves.
const WEB_CRYPTO_LENGTH = native ? 64 << 10 : 4096;
const MAX_BUFFERED = 8 << 20;

/** SHA-256 in hex. */
export async function sha256Of(bytes: Bytes): Promise<string> {
  // Pages that are served without TLS have no Web Crypto.
  if (bytes.length < WEB_CRYPTO_LENGTH || !('subtle' in crypto)) return sha256Sync(bytes);
  return new Uint8Array(await crypto.subtle.digest('SHA-256', bytes)).toHex();
}

/** SHA-256 in hex, on this thread. */
export function sha256Sync(bytes: Bytes): string {
  return native?.hash('sha256', bytes) ?? sha256(bytes).toHex();
}

export interface RunningHash {
  update(bytes: Bytes): unknown;
  /** In hex. */
  finish(): Promise<string>;
}

/** Starts the SHA-256 of so many bytes. Web Crypto is several times as fast as JavaScript, but needs all bytes at once. */
export function startSha256(size: number): RunningHash {
  if (!native && size <= MAX_BUFFERED) {
    const parts: Bytes[] = [];
    return { update: (bytes) => parts.push(bytes.slice()), finish: () => sha256Of(concat(parts)) };
  }
  const hash = native?.createHash('sha256') ?? sha256.create();
  return { update: (bytes) => hash.update(bytes), finish: async () => hash.digest().toHex() };
}

/** BLAKE2b-256 of the parts in a row. */
export function ledgerHash(...parts: Uint8Array[]): Uint8Array {
  return blake2b(concat(parts), { dkLen: 32 });
}
