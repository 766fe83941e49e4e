// The cryptography of private collections (collections 7). It loads on first use.

import { hkdf } from '@noble/hashes/hkdf.js';
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { type Bytes, concat, utf8 } from '../encoding/bytes.ts';
import { KEY_SIZE } from '../encryption/format.ts';
import type { SealedRoot } from './root.ts';

type Purpose = 'chunk' | 'salt' | 'root' | 'page' | 'pack';

// Each AES key depends on the one message that it encrypts, so the nonce can be fixed.
const GCM = { name: 'AES-GCM', iv: new Uint8Array(12) };

export function derive(key: Uint8Array, purpose: Purpose | 'cut', length: number): Uint8Array {
  return hkdf(sha256, key, undefined, utf8(`walrus-cloud/collection/2/${purpose}`), length);
}

/** Encrypts deterministically, so that an update stores only what has changed. */
export class CollectionCipher {
  readonly #key: Bytes;
  readonly #derived = new Map<Purpose, Uint8Array>();

  constructor(key: Bytes) {
    this.#key = key;
  }

  deriveCut(length: number): Uint8Array {
    return derive(this.#key, 'cut', length);
  }

  mac(purpose: Purpose, message: Uint8Array): Bytes {
    const key = this.#derived.get(purpose) ?? derive(this.#key, purpose, KEY_SIZE);
    this.#derived.set(purpose, key);
    return new Uint8Array(hmac(sha256, key, message));
  }

  /** `hash` must be the SHA-256 of these very bytes, which nobody else may be able to change. Otherwise a nonce is used twice. */
  sealChunk(plain: Bytes, hash: string): Promise<Bytes> {
    return seal(this.mac('chunk', Uint8Array.fromHex(hash)), plain);
  }

  /** Undefined if the tag is wrong. */
  openChunk(sealed: Bytes, hash: string): Promise<Bytes | undefined> {
    return open(this.mac('chunk', Uint8Array.fromHex(hash)), sealed);
  }

  async sealRoot(head: Bytes, body: Bytes): Promise<Bytes> {
    const salt = this.mac('salt', concat([head, body]));
    return concat([head, salt, await seal(this.mac('root', salt), body, head)]);
  }

  /** Returns the body, or undefined if the root was sealed with another key. */
  async openRoot({ head, salt, sealed }: SealedRoot): Promise<Bytes | undefined> {
    const body = await open(this.mac('root', salt), sealed, head);
    return body && this.mac('salt', concat([head, body])).toHex() === salt.toHex() ? body : undefined;
  }
}

async function seal(key: Bytes, plain: Bytes, additionalData = new Uint8Array()): Promise<Bytes> {
  const cipher = await crypto.subtle.importKey('raw', key, GCM.name, false, ['encrypt']);
  return new Uint8Array(await crypto.subtle.encrypt({ ...GCM, additionalData }, cipher, plain));
}

async function open(key: Bytes, sealed: Bytes, additionalData = new Uint8Array()): Promise<Bytes | undefined> {
  const cipher = await crypto.subtle.importKey('raw', key, GCM.name, false, ['decrypt']);
  try {
    return new Uint8Array(await crypto.subtle.decrypt({ ...GCM, additionalData }, cipher, sealed));
  } catch (error) {
    if (error instanceof DOMException && error.name === 'OperationError') return undefined;
    throw error;
  }
}
