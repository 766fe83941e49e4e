// An exception for each binary file would cost more than reading and hashing it.
const nodeBuffer = globalThis.process?.getBuiltinModule?.('node:buffer');

/**
 * Reads the files of a site as the gateway does, and is the only reader that guesses an encoding. The search for secrets uses it too,
 * because anyone who downloads a file can guess. Windows-1252 comes last.
 */
export function decodePublished(bytes: Uint8Array): string {
  const encoding = detect(bytes);
  if (encoding.startsWith('utf-32')) return decodeUtf32(bytes, encoding === 'utf-32le');
  if (encoding !== 'utf-8') return new TextDecoder(encoding).decode(bytes);
  const text = decodeUtf8(bytes, true);
  return text ?? new TextDecoder('windows-1252').decode(startsWith(bytes, 0xef, 0xbb, 0xbf) ? bytes.subarray(3) : bytes);
}

/** Unless the bytes are a whole file, their last character may be incomplete. */
export function isUtf8(bytes: Uint8Array, isWhole: boolean): boolean {
  return decodeUtf8(bytes, isWhole) !== undefined;
}

function decodeUtf8(bytes: Uint8Array, isWhole: boolean): string | undefined {
  if (nodeBuffer && isWhole && !nodeBuffer.isUtf8(bytes)) return undefined;
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes, { stream: !isWhole });
  } catch (error) {
    if (error instanceof TypeError) return undefined;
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
