import type { Source } from '../blobs/content.ts';
import { type Bytes, randomBytes } from '../encoding/bytes.ts';
import type { Range, StoredBlob } from '../streams.ts';
import { decrypt } from './decrypt.ts';
import { encrypt } from './encrypt.ts';
import { derive, KEY_SIZE } from './format.ts';
import { parseKeyFile, parseKeyText } from './key-file.ts';

function parseKey(key: Uint8Array | string): Bytes {
  if (key instanceof Uint8Array) {
    const parsed = parseKeyFile(key);
    if (!parsed) throw new RangeError(`A key has ${KEY_SIZE} bytes, not ${key.length}. They may be in hex or Base64.`);
    return parsed;
  }
  const parsed = typeof key === 'string' && parseKeyText(key);
  if (!parsed) throw new TypeError(`A key must be ${KEY_SIZE} random bytes: a Uint8Array, or their hex or Base64.`);
  return parsed;
}

/** A secret that encrypts blobs with AES-256-GCM before they leave the client. The .NET client and the command use the same format. */
export class EncryptionKey {
  readonly #key: Bytes;

  /** Creates a key from 32 random bytes, or from the content of a key file that holds them in hex or Base64. Do not use a password. */
  constructor(key: Uint8Array | string) {
    if (!('subtle' in crypto)) throw new TypeError('Encryption needs Web Crypto, which browsers offer only over HTTPS and on localhost.');
    this.#key = parseKey(key);
  }

  /** Generates a random key. Save its bytes, because the content cannot be decrypted without them. */
  static generate(): EncryptionKey {
    return new EncryptionKey(randomBytes(KEY_SIZE));
  }

  /** Returns a copy of the key's bytes. */
  export(): Bytes {
    return this.#key.slice();
  }

  /** @internal */
  encrypt(content: Source, idempotencyKey: string, signal: AbortSignal | undefined): Promise<Source> {
    return encrypt(this.#key, content, idempotencyKey, signal);
  }

  /** @internal */
  decrypt(blob: StoredBlob, range: Range): AsyncGenerator<Bytes, void> {
    return decrypt(this.#key, blob, range);
  }

  /** @internal Distinguishes this key's uploads in a journal, and keeps the journal from revealing a hash of the plaintext. */
  async getJournalSecret(): Promise<string> {
    return (await derive(this.#key, new Uint8Array(), 'journal')).toHex();
  }
}
