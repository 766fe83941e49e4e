import { ED25519 } from '../ledger/ids.ts';

const SUI_PREFIX = 'suiprivkey';
const BECH32_LETTERS = 'qpzry9x8gf2tvdw0s3jn54khce6mua7l';
const BECH32_GENERATOR = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];
const CHECKSUM_LETTERS = 6;

/** The secret seed in a key file's text. An error never quotes the text. */
export function parseSeed(keyFile: string): Uint8Array {
  const text = keyFile.trim();
  const bytes = /^[A-Za-z0-9+/]{44}$/.test(text) ? Uint8Array.fromBase64(text) : fromSuiKey(text.toLowerCase());
  if (bytes[0] !== ED25519) throw new TypeError('Invalid key: the ledger accepts only Ed25519 keys.');
  return bytes.subarray(1);
}

/** Sui writes a scheme's flag and the seed in Bech32 (BIP 173). */
function fromSuiKey(text: string): Uint8Array {
  const letters = new RegExp(`^${SUI_PREFIX}1([${BECH32_LETTERS}]{59})$`).exec(text)?.[1];
  if (letters === undefined) throw new TypeError('Invalid key: expected suiprivkey1…, or the base64 form of a zero byte and 32 bytes.');
  const words = Array.from(letters, (letter) => BECH32_LETTERS.indexOf(letter));
  const prefix = Array.from(SUI_PREFIX, (letter) => letter.charCodeAt(0));
  if (checksumOf([...prefix.map((code) => code >> 5), 0, ...prefix.map((code) => code & 31), ...words]) !== 1) {
    throw new TypeError('Invalid key: its checksum is wrong, so it may have a typo.');
  }
  const bits = words.slice(0, -CHECKSUM_LETTERS).reduce((all, word) => all + word.toString(2).padStart(5, '0'), '');
  return Uint8Array.from(bits.match(/.{8}/g) ?? [], (byte) => Number.parseInt(byte, 2));
}

function checksumOf(words: readonly number[]): number {
  return words.reduce(
    (checksum, word) =>
      BECH32_GENERATOR.reduce(
        (next, term, bit) => ((checksum >> (25 + bit)) & 1 ? next ^ term : next),
        ((checksum & 0x1ffffff) << 5) ^ word,
      ),
    1,
  );
}
