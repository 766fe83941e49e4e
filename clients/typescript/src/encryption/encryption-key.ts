import type { Source } from '../blobs/content.js';
import { type Bytes, randomBytes, toHex } from '../encoding/bytes.js';
import type { Range } from '../streams.js';
import { decrypt, type StoredBlob } from './decrypt.js';
import { encrypt } from './encrypt.js';
import { derive, KEY_SIZE } from './format.js';

/** A secret that encrypts blobs with AES-256-GCM before they leave the client. The .NET client and the command use the same format. */
export class EncryptionKey {
  readonly #key: Bytes;

  /** Creates a key from 32 random bytes. Do not use a password. */
  constructor(key: Uint8Array) {
    if (!(key instanceof Uint8Array)) throw new TypeError(`A key must be a Uint8Array of ${KEY_SIZE} random bytes.`);
    if (key.length !== KEY_SIZE) throw new RangeError(`A key has ${KEY_SIZE} bytes, not ${key.length}.`);
    if (!('subtle' in crypto)) throw new TypeError('Encryption needs Web Crypto, which browsers offer only over HTTPS and on localhost.');
    this.#key = new Uint8Array(key);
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
    return toHex(await derive(this.#key, new Uint8Array(), 'journal'));
  }
}
