// Text as editors and shells save it. The .NET client detects the same encodings.

/** Decodes UTF-8, UTF-16, or UTF-32 with a byte order mark. Invalid bytes become U+FFFD. */
export function decodeText(bytes: Uint8Array): string {
  const encoding = detect(bytes);
  return encoding.startsWith('utf-32') ? decodeUtf32(bytes, encoding === 'utf-32le') : new TextDecoder(encoding).decode(bytes);
}

/** The same, but a file that is not Unicode is read as Windows-1252. */
export function decodeAny(bytes: Uint8Array): string {
  if (isUnicode(bytes)) return decodeText(bytes);
  const unmarked = startsWith(bytes, 0xef, 0xbb, 0xbf) ? bytes.subarray(3) : bytes;
  return new TextDecoder('windows-1252').decode(unmarked);
}

export function isUnicode(bytes: Uint8Array): boolean {
  return detect(bytes) !== 'utf-8' || isUtf8(bytes, true);
}

/** Unless the bytes are a whole file, their last character may be incomplete. */
export function isUtf8(bytes: Uint8Array, isWhole: boolean): boolean {
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes, { stream: !isWhole });
    return true;
  } catch (error) {
    if (error instanceof TypeError) return false;
    throw error;
  }
}

/** UTF-16 without a mark is known by its first letter, which must be ASCII. */
function detect(bytes: Uint8Array): string {
  const isAscii = (byte = 0) => byte > 0 && byte < 0x80;
  if (startsWith(bytes, 0xff, 0xfe, 0, 0)) return 'utf-32le';
  if (startsWith(bytes, 0, 0, 0xfe, 0xff)) return 'utf-32be';
  if (startsWith(bytes, 0xff, 0xfe) || (isAscii(bytes[0]) && bytes[1] === 0)) return 'utf-16le';
  if (startsWith(bytes, 0xfe, 0xff) || (bytes[0] === 0 && isAscii(bytes[1]))) return 'utf-16be';
  return 'utf-8';
}

function startsWith(bytes: Uint8Array, ...start: number[]): boolean {
  return start.every((byte, index) => bytes[index] === byte);
}

function decodeUtf32(bytes: Uint8Array, isLittleEndian: boolean): string {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let text = '';
  for (let offset = 4; offset + 4 <= bytes.length; offset += 4) {
    const code = view.getUint32(offset, isLittleEndian);
    text += String.fromCodePoint(code <= 0x10ffff ? code : 0xfffd);
  }
  return text;
}
