import { encodedLength } from '../blobs/geometry.ts';
import { getBlobsOf } from '../collections/read-root.ts';
import { randomBytes } from '../encoding/bytes.ts';
import { requireObjectId } from '../encoding/ids.ts';
import { afterPayment, WalrusError } from '../errors.ts';
import { deriveBlobId, deriveObjectId } from '../ledger/ids.ts';
import { getBlobObject, getUrl, listOwned } from '../ledger/queries.ts';
import { Transaction } from '../ledger/transaction.ts';
import type { Network } from '../network.ts';
import type { CallOptions } from '../options.ts';
import type { MovedSite, MoveOptions } from './shortening.ts';
import { isSiteName, readPointer, type SitePointer, type WalrusSite, writePointer } from './site.ts';

export interface CreateSiteOptions extends CallOptions {
  /** The owner's name for it: 1 to 63 lowercase letters, digits and inner hyphens. */
  readonly name?: string | undefined;
}

/** Gives collections a stable name. All but `get` need an account. No proof covers sites: they are the gateway's word. */
export class WalrusSiteClient {
  readonly #network: Network;

  /** @internal */
  constructor(network: Network) {
    this.#network = network;
  }

  async create(collectionId: string, { name, signal }: CreateSiteOptions = {}): Promise<WalrusSite> {
    const sender = this.#network.requireSender();
    if (name !== undefined && !isSiteName(name)) {
      throw new TypeError(`Invalid name ${JSON.stringify(name)}: a site's name has 1 to 63 lowercase letters, digits and inner hyphens.`);
    }
    await this.#requireCollection(collectionId, signal);
    const { shards, calendar } = await this.#network.getState(signal);
    const pointer = { collectionId, previousCollectionId: undefined, name };
    const rootHash = randomBytes(32);
    const transaction = new Transaction();
    const reservation = transaction.reserveSpace(encodedLength(0, shards), 1);
    const site = transaction.registerBlob(reservation, deriveBlobId(0, rootHash), rootHash, 0, true);
    writePointer(transaction, site, pointer, calendar.now);
    const siteId = deriveObjectId(await sender.submit(transaction, signal), site);
    return afterPayment(() => this.#describe(siteId, pointer, signal));
  }

  async get(siteId: string, { signal }: CallOptions = {}): Promise<WalrusSite> {
    const id = requireObjectId(siteId);
    const pointer = readPointer((await getBlobObject(this.#network.gateway, id, signal)).attributes);
    if (!pointer) throw new WalrusError('NotFound', `Object ${id} is not a site.`);
    return this.#describe(id, pointer, signal);
  }

  /** Lists the account's sites. */
  async *list({ signal }: CallOptions = {}): AsyncGenerator<WalrusSite, void> {
    for await (const { id, attributes } of listOwned(this.#network.gateway, 'sites', this.#network.requireSender().address, signal)) {
      const pointer = readPointer(attributes);
      if (pointer) yield await this.#describe(id, pointer, signal);
    }
  }

  /**
   * Points a site at another collection, in one transaction. A move to its own collection changes nothing.
   * Without `allowShorter`, it fails if the site would end earlier. It never extends or funds the collection.
   */
  async move(siteId: string, collectionId: string, options: MoveOptions = {}): Promise<MovedSite> {
    return this.#move(await this.get(siteId, options), collectionId, options);
  }

  /** Moves a site to its previous collection. A second rollback undoes the first. */
  async rollBack(siteId: string, options: MoveOptions = {}): Promise<MovedSite> {
    const site = await this.get(siteId, options);
    if (site.previousCollectionId === undefined) throw new WalrusError('Refused', `Site ${site.siteId} has never moved.`);
    return this.#move(site, site.previousCollectionId, options);
  }

  /** Ends a site for good. Its collections stay. */
  async delete(siteId: string, options: CallOptions = {}): Promise<void> {
    const transaction = new Transaction();
    transaction.burnBlob((await this.get(siteId, options)).siteId);
    await this.#network.requireSender().submit(transaction, options.signal);
  }

  async #move(site: WalrusSite, collectionId: string, options: MoveOptions): Promise<MovedSite> {
    const { signal } = options;
    const sender = this.#network.requireSender();
    const blobIds = await this.#requireCollection(collectionId, signal);
    if (collectionId === site.collectionId) return site;
    const { checkShortening } = await import('./shortening.ts');
    const shortened = await checkShortening(this.#network, site, { collectionId, blobIds }, options);
    const moved = { ...site, collectionId, previousCollectionId: site.collectionId };
    const transaction = new Transaction();
    writePointer(transaction, site.siteId, { ...moved, name: undefined }, (await this.#network.getState(signal)).calendar.now);
    await sender.submit(transaction, signal);
    return shortened ? { ...moved, shortened } : moved;
  }

  /** Returns its blobs. A site that points at a mistyped or expired id would show nothing. */
  #requireCollection(collectionId: string, signal: AbortSignal | undefined): Promise<string[]> {
    return getBlobsOf(this.#network, collectionId, signal);
  }

  async #describe(siteId: string, pointer: SitePointer, signal: AbortSignal | undefined): Promise<WalrusSite> {
    return { siteId, ...pointer, url: await getUrl(this.#network.gateway, siteId, signal) };
  }
}
