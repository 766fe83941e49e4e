import { ed25519 } from '@noble/curves/ed25519.js';
import { concat, randomBytes } from '../encoding/bytes.ts';
import { addressOf, ED25519 } from '../ledger/ids.ts';
import type { Signer } from '../options.ts';
import { parseSeed } from './key-file.ts';

const SEED_LENGTH = 32;

/** The Ed25519 key of an account. */
export class WalrusAccount implements Signer {
  readonly address: string;
  readonly #seed: Uint8Array;
  readonly #publicKey: Uint8Array;

  private constructor(seed: Uint8Array) {
    this.#seed = Uint8Array.from(seed);
    this.#publicKey = ed25519.getPublicKey(this.#seed);
    this.address = addressOf(this);
  }

  static generate(): WalrusAccount {
    return new WalrusAccount(randomBytes(SEED_LENGTH));
  }

  static fromSeed(seed: Uint8Array): WalrusAccount {
    if (seed.length !== SEED_LENGTH) throw new RangeError(`A seed has ${SEED_LENGTH} bytes, not ${seed.length}.`);
    return new WalrusAccount(seed);
  }

  /** Reads the text of a key file, as `walrus generate-wallet` writes it, or a `suiprivkey1…` string. */
  static parse(keyFile: string): WalrusAccount {
    return new WalrusAccount(parseSeed(keyFile));
  }

  /** The text of its key file. Whoever has it controls the account. */
  export(): string {
    return concat([Uint8Array.of(ED25519), this.#seed]).toBase64();
  }

  getKeyScheme(): string {
    return 'ED25519';
  }

  getPublicKey(): { toRawBytes(): Uint8Array } {
    return { toRawBytes: () => this.#publicKey.slice() };
  }

  sign(bytes: Uint8Array): Promise<Uint8Array> {
    return Promise.resolve(ed25519.sign(bytes, this.#seed));
  }
}
