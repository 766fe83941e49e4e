// An encrypted blob is "WCE1", a salt, and chunks that each end with their AES-GCM tag. See docs/spec/encryption.md.
import { type Bytes, utf8 } from '../encoding/bytes.ts';

export const MAGIC = 'WCE1';
export const KEY_SIZE = 32;
export const HEADER_SIZE = 36;
export const CHUNK_SIZE = 65_536;
export const TAG_SIZE = 16;
export const SEALED_SIZE = CHUNK_SIZE + TAG_SIZE;

/** Empty content has one empty chunk. */
export function countChunks(size: number): number {
  return Math.max(1, Math.ceil(size / CHUNK_SIZE));
}

export function encryptedSize(size: number): number {
  return HEADER_SIZE + size + countChunks(size) * TAG_SIZE;
}

/** The position of a chunk in the encrypted blob. */
export function offsetOf(index: number): number {
  return HEADER_SIZE + index * SEALED_SIZE;
}

/** The index of the chunk at a position of the encrypted blob. The header counts as part of the first chunk. */
export function chunkAt(offset: number): number {
  return Math.max(0, Math.floor((offset - HEADER_SIZE) / SEALED_SIZE));
}

/** The nonce marks the last chunk, so that a blob cannot be truncated at a chunk boundary. */
export function parametersOf(index: number, isLast: boolean) {
  const iv = new Uint8Array(12);
  new DataView(iv.buffer).setBigUint64(3, BigInt(index));
  iv[11] = Number(isLast);
  return { name: 'AES-GCM', iv };
}

export async function derive(key: Bytes, salt: Bytes, purpose: 'salt' | 'content' | 'journal'): Promise<Bytes> {
  const secret = await crypto.subtle.importKey('raw', key, 'HKDF', false, ['deriveBits']);
  const info = utf8(`walrus-cloud/encryption/1/${purpose}`);
  return new Uint8Array(await crypto.subtle.deriveBits({ name: 'HKDF', hash: 'SHA-256', salt, info }, secret, 8 * KEY_SIZE));
}

export async function createCipher(key: Bytes, salt: Bytes): Promise<CryptoKey> {
  return crypto.subtle.importKey('raw', await derive(key, salt, 'content'), 'AES-GCM', false, ['encrypt', 'decrypt']);
}
