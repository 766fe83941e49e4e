import type { ContentSource } from '../blobs/content.ts';
import { decodePublished } from '../encoding/text.ts';
import { KEY_SIZE } from '../encryption/format.ts';
import { parseKeyFile } from '../encryption/key-file.ts';

const SAMPLE_LENGTH = 16 << 10;

// The base64 form of an account's or a node's flag and 32 bytes.
const KEY_FILE = /^[AB][A-P][A-Za-z0-9+/]{42}$/;
// The start of a Sui keystore, which is a JSON array of keys, or an exported key anywhere.
const SUI_KEY = /^\[\s*"A[A-Za-v][A-Za-z0-9+/]{42}"|suiprivkey1[a-z0-9]{59}/;
const PRIVATE_PEM = /^-----BEGIN [A-Z ]*PRIVATE KEY-----\r?\n(?:[A-Za-z0-9+/]{40}|Proc-Type:)/m;
const S3_SECRET = /^(?:export |set |\$env:)?AWS_SECRET_ACCESS_KEY ?= ?['"]?[^\s$<'"]{8}/m;

/** The same content, which fails to read if it is a key. Publishing reads every file before it stores any. */
export function refusingKeys(source: ContentSource, path: string): ContentSource {
  const read = async (offset: number, length: number) => {
    const bytes = await source.read(offset, length);
    if (offset > 0) return bytes;
    const start = bytes.subarray(0, SAMPLE_LENGTH);
    const isKey = start.length === source.size && isEncryptionKey(path, start);
    if (!isKey && !(await isSecret(source, path, decodePublished(start).trim()))) return bytes;
    throw new Error(`Anyone can read what is stored, and ${JSON.stringify(path)} holds a secret key. Ignore it, or set allowSecrets.`);
  };
  return { ...source, read };
}

/** Detects an encryption key. Only `*.key` files are checked, because a key looks the same as a hash. */
function isEncryptionKey(path: string, content: Uint8Array): boolean {
  if (!/\.key$/i.test(path)) return false;
  // parseKeyFile accepts any 32 bytes as a raw key. Rule out ordinary text of that length: a random key is almost never all printable.
  const isShortText = content.length === KEY_SIZE && /^[ -~\r\n]*$/.test(String.fromCharCode(...content));
  return !isShortText && parseKeyFile(content) !== undefined;
}

/** Detects a file such as `cluster.env`, but not a binary texture with that extension. A plain `.env` is left to the ignore rules. */
function hasVariables(path: string, text: string): boolean {
  return /[^/]\.env$/i.test(path) && !text.includes('\0');
}

async function isSecret(source: ContentSource, path: string, start: string): Promise<boolean> {
  if ([KEY_FILE, SUI_KEY, PRIVATE_PEM, S3_SECRET].some((secret) => secret.test(start)) || hasVariables(path, start)) return true;
  if (!start.startsWith('PK')) return false;
  // A ZIP archive ends with the names of its entries, and these two are the last of a backup.
  const length = Math.min(SAMPLE_LENGTH, source.size);
  const end = new TextDecoder().decode(await source.read(source.size - length, length));
  return end.includes('backup.json') && end.includes('SHA256SUMS');
}
