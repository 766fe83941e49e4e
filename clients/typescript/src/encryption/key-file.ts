import { type Bytes, fromBase64, fromHex } from '../encoding/bytes.js';
import { KEY_SIZE } from './format.js';

const HEX = /^(?:0x)?([0-9a-fA-F]{64})$/;
// The last letter carries two bits of padding, which are zero.
const BASE64 = /^[\w+/-]{42}[AEIMQUYcgkosw048]=$/;

/** The key in a text that holds it in hex, or in Base64 with either alphabet. The command accepts the same forms. */
export function parseKeyText(text: string): Bytes | undefined {
  const joined = text.replace(/\s/g, '');
  const hex = HEX.exec(joined)?.[1];
  if (hex) return fromHex(hex);
  // Without padding, white space is not allowed, because the words of a passphrase could then pass for Base64.
  const padded = joined.endsWith('=') ? joined : `${text.trim()}=`;
  return BASE64.test(padded) ? fromBase64(padded.replaceAll('-', '+').replaceAll('_', '/')) : undefined;
}

/** The same for a file's content, which may also be the raw key. */
export function parseKeyFile(content: Uint8Array): Bytes | undefined {
  if (content.length === KEY_SIZE) return new Uint8Array(content);
  // A key's text is ASCII, so dropping zeros and byte order marks decodes UTF-8, UTF-16 and UTF-32.
  const ascii = content.filter((byte, index) => byte > 0 && (byte < 0x80 || index > 3));
  return parseKeyText(new TextDecoder().decode(ascii));
}
