import type { Bytes } from '../encoding/bytes.ts';
import { KEY_SIZE } from './format.ts';

const HEX = /^(?:0x)?([0-9a-fA-F]{64})$/;
// The last character before "=" ends in two zero bits, so only 16 characters are valid there.
const BASE64 = /^[\w+/-]{42}[AEIMQUYcgkosw048]=$/;

/** Parses a key in hex, Base64 or Base64url, or returns undefined. The `walrus` command accepts the same formats. */
export function parseKeyText(text: string): Bytes | undefined {
  const joined = text.replace(/\s/g, '');
  const hex = HEX.exec(joined)?.[1];
  if (hex) return Uint8Array.fromHex(hex);
  // Unpadded Base64 must not contain white space, so that a passphrase of several words is not mistaken for a key.
  const padded = joined.endsWith('=') ? joined : `${text.trim()}=`;
  return BASE64.test(padded) ? Uint8Array.fromBase64(padded.replaceAll('-', '+').replaceAll('_', '/')) : undefined;
}

/** Parses the content of a key file, which is either the raw key or text that `parseKeyText` accepts. */
export function parseKeyFile(content: Uint8Array): Bytes | undefined {
  if (content.length === KEY_SIZE) return new Uint8Array(content);
  // A key's text is ASCII, so removing zero bytes and the byte order mark is enough to decode UTF-8, UTF-16 and UTF-32.
  const ascii = content.filter((byte, index) => byte > 0 && (byte < 0x80 || index > 3));
  return parseKeyText(new TextDecoder().decode(ascii));
}
