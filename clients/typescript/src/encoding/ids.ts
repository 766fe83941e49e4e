import type { Bytes } from './bytes.ts';

// The last character carries two bits of padding, which must be zero.
const BLOB_ID = /^[\w-]{42}[AEIMQUYcgkosw048]$/;
const OBJECT_ID = /^0x[0-9a-f]{64}$/;

/** For a request whose blob does not matter. */
export const ANY_BLOB = 'A'.repeat(43);

export function isBlobId(text: string): boolean {
  return BLOB_ID.test(text);
}

export function isObjectId(text: string): boolean {
  return OBJECT_ID.test(text);
}

export function requireBlobId(text: string): string {
  if (!isBlobId(text)) throw new TypeError(`Invalid id ${JSON.stringify(text)}: a blob or collection id has 43 characters of base64url.`);
  return text;
}

/** Returns the id in full length and in lowercase. */
export function requireObjectId(text: string): string {
  if (!/^0x[0-9a-fA-F]{1,64}$/.test(text)) {
    throw new TypeError(`Invalid id ${JSON.stringify(text)}: an object or site id is 0x and up to 64 hexadecimal digits.`);
  }
  return `0x${text.slice(2).toLowerCase().padStart(64, '0')}`;
}

export function toBlobId(bytes: Uint8Array): string {
  return bytes.toBase64({ alphabet: 'base64url', omitPadding: true });
}

export function fromBlobId(id: string): Bytes {
  return Uint8Array.fromBase64(id, { alphabet: 'base64url' });
}

export function toObjectId(bytes: Uint8Array): string {
  return `0x${bytes.toHex()}`;
}

export function fromObjectId(id: string): Uint8Array {
  return Uint8Array.fromHex(id.slice(2));
}

const BASE64URL = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';

/** Orders blob ids by their bytes, which is not the order of their text. */
export function compareBlobIds(a: string, b: string): number {
  let index = 0;
  while (index < a.length && a[index] === b[index]) index++;
  return BASE64URL.indexOf(a.charAt(index)) - BASE64URL.indexOf(b.charAt(index));
}
