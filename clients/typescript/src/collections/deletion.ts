import * as json from '../encoding/json.ts';
import { hasCode, LaterVersionError, WalrusError } from '../errors.ts';
import { getHoldings } from '../ledger/queries.ts';
import type { Network } from '../network.ts';
import type { ManifestFile } from './page.ts';
import { BLOCKED, readRoot } from './read-root.ts';
import { ManifestReader } from './reader.ts';
import type { Root, SealedRoot } from './root.ts';

const MAX_NAMED = 10;

const blockedCollection = json.record({ blobs: json.list(json.blobId) });

/** A collection's packs. A blocked collection has no manifest, and neither has a private one without its key. */
interface Contents {
  readonly id: string;
  readonly packs: readonly string[];
  readonly manifest?: ManifestReader | undefined;
}

/** Decides which packs of a collection to delete, and reports what stays readable. */
export class CollectionDeletion {
  readonly #network: Network;
  readonly #id: string;
  readonly #signal: AbortSignal | undefined;
  /** The account's other collections that list any of its packs. */
  readonly #sharers: Contents[] = [];
  readonly #files: ManifestFile[] = [];
  #packs = new Set<string>();

  constructor(network: Network, id: string, signal: AbortSignal | undefined) {
    this.#network = network;
    this.#id = id;
    this.#signal = signal;
  }

  /** Returns the packs that none of the other collections lists. It changes nothing. */
  async plan(others: Iterable<string>): Promise<string[]> {
    const { packs, manifest } = await this.#open(this.#id);
    this.#packs = new Set(packs);
    for (const id of packs.length > 0 ? others : []) {
      const other = await this.#openOther(id);
      if (other?.packs.some((pack) => this.#packs.has(pack))) this.#sharers.push(other);
    }
    const spared = new Set(this.#sharers.flatMap((sharer) => sharer.packs));
    if (manifest) await this.#readFiles(manifest, spared);
    return [...this.#packs].filter((pack) => !spared.has(pack));
  }

  async reportSurvivors(): Promise<void> {
    const blobIds = [...this.#packs, this.#id];
    const holdings = await getHoldings(this.#network.gateway, blobIds, undefined, this.#signal).catch((error: unknown) => {
      if (!(error instanceof WalrusError)) throw error;
      this.#network.warn(`The collection is deleted, but what stays readable is unknown. ${error.message}`);
      return [];
    });
    const surviving = holdings.filter((blob) => blob.endEpoch !== undefined).map((blob) => blob.blobId);
    if (surviving.length === 0) return;
    const paths = this.#filesIn(new Set(surviving)).map((file) => file.path);
    const sharers = this.#sharers.map((sharer) => sharer.id);
    const what = paths.length === 0 ? `the blobs ${nameSome(surviving)}` : nameSome(paths);
    const why = sharers.length === 0 ? 'Other copies of the blobs exist.' : `Packs are shared with ${nameSome(sharers)}.`;
    this.#network.warn(`Still readable, in whole or in part: ${what}. ${why}`);
  }

  #filesIn(packs: ReadonlySet<string>): ManifestFile[] {
    return this.#files.filter((file) => file.chunks.some((chunk) => packs.has(chunk.blobId)));
  }

  async #open(id: string): Promise<Contents> {
    try {
      const root = await readRoot(this.#network, id, this.#network.trusts({}), this.#signal);
      return { id, packs: [...root.blobs.keys()], manifest: await this.#unlock(id, root) };
    } catch (error) {
      if (error instanceof WalrusError && error.status === BLOCKED) return { id, packs: await this.#listBlockedPacks(id) };
      throw error;
    }
  }

  /** The manifest only serves the report. A root whose encrypted part is invalid still protects the packs that it lists. */
  async #unlock(id: string, root: Root | SealedRoot): Promise<ManifestReader | undefined> {
    try {
      return await ManifestReader.unlock(this.#network, id, root);
    } catch (error) {
      if (!hasCode(error, 'InvalidCollection')) throw error;
      this.#network.warn(`The report of files that stay readable may be incomplete. ${error.message}`);
      return undefined;
    }
  }

  /** A gateway lists them unless the storage nodes block the root too. */
  async #listBlockedPacks(id: string): Promise<string[]> {
    try {
      const { blobs } = await this.#network.gateway.get(`v1/blocked-collections/${id}`, {}, blockedCollection, this.#signal);
      return blobs.filter((blobId) => blobId !== id);
    } catch (error) {
      if (!hasCode(error, 'Refused') && !hasCode(error, 'NotFound')) throw error;
      // Only a block by the whole network shows that no gateway can still serve the other collection.
      if (id !== this.#id && error.status !== BLOCKED) {
        const problem = `Nothing was deleted: collection ${id} may share blobs with it. It is blocked, and its packs are unknown.`;
        throw new WalrusError('Refused', `${problem} Delete it first, or use another gateway.`);
      }
      const effect = id === this.#id ? 'They stay until they expire.' : `It loses any that it shares with ${this.#id}.`;
      this.#network.warn(`Collection ${id} is blocked, and its packs are unknown. ${effect}`);
      return [];
    }
  }

  async #openOther(id: string): Promise<Contents | undefined> {
    try {
      return await this.#open(id);
    } catch (error) {
      // Anybody can send the account a blob that only claims to be a root.
      if (hasCode(error, 'InvalidCollection') && !(error.cause instanceof LaterVersionError)) return undefined;
      if (!hasCode(error, 'NotFound')) throw error;
      await this.#network.confirm(id, 'missing', this.#signal, (proven) => proven.status !== 'certified');
      return undefined;
    }
  }

  /** The pages may be gone afterwards. They only serve the report, so a failure does not stop the deletion. */
  async #readFiles(manifest: ManifestReader, spared: ReadonlySet<string>): Promise<void> {
    try {
      for await (const file of manifest.listFiles('', this.#signal)) this.#files.push(file);
      const leftovers: string[] = [];
      for (const file of this.#filesIn(spared)) if (!(await this.#mayBeListedElsewhere(file))) leftovers.push(file.path);
      if (leftovers.length === 0) return;
      this.#network.warn(`Shared packs still hold bytes of removed, renamed or changed files: ${nameSome(leftovers)}.`);
    } catch (error) {
      if (!(error instanceof WalrusError)) throw error;
      this.#network.warn(`The report of files that stay readable may be incomplete. ${error.message}`);
    }
  }

  async #mayBeListedElsewhere(file: ManifestFile): Promise<boolean> {
    for (const { manifest } of this.#sharers) {
      if (!manifest || (await manifest.findFile(file.path, this.#signal))?.sha256 === file.sha256) return true;
    }
    return false;
  }
}

function nameSome(items: readonly string[]): string {
  return items.slice(0, MAX_NAMED).join(', ') + (items.length > MAX_NAMED ? ` and ${items.length - MAX_NAMED} more` : '');
}
