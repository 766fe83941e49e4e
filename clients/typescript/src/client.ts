import { WalrusAccountClient } from './account/account-client.ts';
import type { Content } from './blobs/content.ts';
import { openBlob } from './blobs/read.ts';
import { type StoreOptions, storeBlob, type WalrusBlob } from './blobs/store.ts';
import { WalrusCollectionClient } from './collections/collection-client.ts';
import type { Bytes } from './encoding/bytes.ts';
import { requireBlobId } from './encoding/ids.ts';
import { findLifetime, type Lifetime } from './lifetime.ts';
import { Network } from './network.ts';
import type { CallOptions, ReadOptions, TrustOptions, WalrusClientOptions } from './options.ts';
import { WalrusSiteClient } from './sites/site-client.ts';
import { collect, openStream, rangeOf } from './streams.ts';

/** Stores and reads through a gateway, and checks what it sends. One client serves a whole program. */
export class WalrusClient {
  readonly collections: WalrusCollectionClient;
  readonly sites: WalrusSiteClient;
  readonly #network: Network;

  constructor(gateway: string | URL, options: WalrusClientOptions = {}) {
    if (options.encryption !== undefined && typeof options.encryption?.encrypt !== 'function') {
      throw new TypeError('The option encryption must be an EncryptionKey.');
    }
    this.#network = new Network(gateway, options);
    this.collections = new WalrusCollectionClient(this.#network);
    this.sites = new WalrusSiteClient(this.#network);
  }

  /** Extends, deletes and keeps the account's blobs. Throws if the options have no account. */
  get account(): WalrusAccountClient {
    return new WalrusAccountClient(this.#network);
  }

  /** The latest verified block of the ledger. Older proofs are refused. Zero without a trusted genesis. */
  get verifiedHeight(): number {
    return this.#network.verifiedHeight;
  }

  /** Stores a blob. Transient failures are retried under one idempotency key. */
  store(content: Content, options: StoreOptions = {}): Promise<WalrusBlob> {
    return storeBlob(this.#network, content, options);
  }

  /**
   * Reads a blob, or a range of it, into memory. To verify a range, it fetches the rows that the range touches, or all of a blob with
   * the full encoding if more than half is wanted.
   */
  async read(blobId: string, options: ReadOptions & TrustOptions = {}): Promise<Bytes> {
    return collect(this.#reader(blobId, options)(options.signal));
  }

  /**
   * Streams all or part of a blob. For more than half of a blob with the full encoding, the whole blob is downloaded first to verify its
   * id, unless the gateway is trusted.
   */
  async openRead(blobId: string, options: ReadOptions & TrustOptions = {}): Promise<ReadableStream<Bytes>> {
    return openStream(this.#reader(blobId, options), options.signal);
  }

  /** How long a blob lasts. Undefined if it does not exist. */
  async find(blobId: string, { signal }: CallOptions = {}): Promise<Lifetime | undefined> {
    return findLifetime(this.#network, [requireBlobId(blobId)], signal);
  }

  #reader(blobId: string, options: ReadOptions & TrustOptions) {
    const [id, range, isTrusted] = [requireBlobId(blobId), rangeOf(options), this.#network.trusts(options)];
    const network = this.#network;
    const { encryption } = network.options;
    return async function* (signal: AbortSignal | undefined) {
      // Verify the blob id even for encrypted content, because a gateway could send another blob that was encrypted with the same key.
      const blob = await openBlob(network, id, range, isTrusted, signal);
      yield* encryption ? encryption.decrypt(blob, range) : blob.read(range);
    };
  }
}
