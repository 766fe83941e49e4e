import { deleteCollection } from '../account/delete.ts';
import { type Expiry, type ExtendOptions, extendCollection } from '../account/extend.ts';
import { type Keeping, type KeepOptions, keep, planKeeping } from '../account/keep.ts';
import { findLifetime, type Lifetime } from '../lifetime.ts';
import type { Network } from '../network.ts';
import type { BlobRef, CallOptions, TrustOptions } from '../options.ts';
import type { WalrusCollection } from './collection.ts';
import { type CollectionFiles, inputsOf } from './files.ts';
import type { PublishedCollection } from './publish.ts';
import type { PublishOptions } from './publish-options.ts';
import { findBlobsOf, getBlobsOf, readRoot } from './read-root.ts';

/** Publishes files under one id, and reads, extends, keeps and deletes them. The last three need an account. */
export class WalrusCollectionClient {
  readonly #network: Network;

  /** @internal */
  constructor(network: Network) {
    this.#network = network;
  }

  /**
   * Stores files of any number and size. Repeating an interrupted call pays for nothing twice.
   * If the client has the option `encryption`, the collection is private: its names and its content are encrypted.
   */
  async publish(files: CollectionFiles, options: PublishOptions = {}): Promise<PublishedCollection> {
    const inputs = inputsOf(files);
    const { publish } = await import('./publish.ts');
    return publish(this.#network, inputs, options);
  }

  /** Fetches a collection's root, and checks it against the id unless the gateway is trusted. Only this call needs a private one's key. */
  async open(collectionId: string, options: CallOptions & TrustOptions = {}): Promise<WalrusCollection> {
    const reading = readRoot(this.#network, collectionId, this.#network.trusts(options), options.signal);
    const [root, { openCollection }] = await Promise.all([reading, import('./collection.ts')]);
    return openCollection(this.#network, collectionId, root);
  }

  /**
   * How long its shortest blob lasts. Undefined if the collection does not exist, or a part of it has expired.
   * It fails with `Unavailable` if too few nodes list a blob, or the gateway stays too busy to ask them.
   * That check reads no data, so it misses damage on their disks, and no proof covers it.
   */
  async find(collectionId: string, { signal }: CallOptions = {}): Promise<Lifetime | undefined> {
    const blobIds = await findBlobsOf(this.#network, collectionId, signal);
    return blobIds && findLifetime(this.#network, blobIds, signal, { probe: true, required: true });
  }

  /** Pays for more epochs after the end of its shortest blob, or for those that it lacks to last until a time. */
  extend(collectionId: string, options: ExtendOptions): Promise<Expiry> {
    return extendCollection(this.#network, collectionId, options);
  }

  /** Shares and funds a permanent collection, so that every gateway renews it. Neither its blobs nor the funds can be taken back. */
  async keep(collectionId: string, options: KeepOptions): Promise<Keeping> {
    return keep(this.#network, await this.#getRefs(collectionId, options), options);
  }

  /** What {@link keep} would cost now, in FROST. */
  async getKeepCost(collectionId: string, options: Omit<KeepOptions, 'maxCost'>): Promise<bigint> {
    return (await planKeeping(this.#network, await this.#getRefs(collectionId, options), options)).cost;
  }

  /** Deletes the account's copies of its blobs, except those that the account's other collections list. Warns of what survives. */
  delete(collectionId: string, { signal }: CallOptions = {}): Promise<void> {
    return deleteCollection(this.#network, collectionId, signal);
  }

  async #getRefs(collectionId: string, { signal }: CallOptions): Promise<BlobRef[]> {
    return (await getBlobsOf(this.#network, collectionId, signal)).map((blobId) => ({ blobId }));
  }
}
