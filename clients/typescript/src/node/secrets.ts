import type { ContentSource } from '../blobs/content.js';

const SAMPLE_LENGTH = 16 << 10;

// The base64 form of an account's or a node's flag and 32 bytes, or a key as Sui exports it.
const KEY_FILE = /^(?:[AB][A-P][A-Za-z0-9+/]{42}|suiprivkey1[a-z0-9]{59})$/;
const PRIVATE_PEM = /^-----BEGIN [A-Z ]*PRIVATE KEY-----\r?\n(?:[A-Za-z0-9+/]{40}|Proc-Type:)/m;

/** The same content, which fails to read if it is a key. Publishing reads every file before it stores any. */
export function refusingKeys(source: ContentSource, path: string): ContentSource {
  const read = async (offset: number, length: number) => {
    const bytes = await source.read(offset, length);
    const start = offset === 0 ? new TextDecoder().decode(bytes.subarray(0, SAMPLE_LENGTH)).trim() : '';
    if (!KEY_FILE.test(start) && !PRIVATE_PEM.test(start)) return bytes;
    throw new Error(`Anyone can read what is stored, and ${JSON.stringify(path)} holds a secret key. Ignore it, or set allowSecrets.`);
  };
  return { ...source, read };
}
