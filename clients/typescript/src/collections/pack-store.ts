import { itemAt, mapConcurrently, sum } from '../arrays.ts';
import { inMemory } from '../blobs/content.ts';
import { randomKey, uploadChecked } from '../blobs/store.ts';
import { isBlobId } from '../encoding/ids.ts';
import { WalrusError } from '../errors.ts';
import type { Network } from '../network.ts';
import type { BlobEncoding, CallOptions, Journal } from '../options.ts';
import { findUsable, type Term } from './copies.ts';
import type { Pack } from './packs.ts';

const PACKS_AT_ONCE = 3;

/** The journal's key for the collection that was last published with it. */
export const LAST_PUBLISHED = 'collection';

/** The key for the last collection's encoding. The client saves the encoding locally, because the collection may expire. */
export const LAST_ENCODING = 'encoding';

export interface PackOrder extends CallOptions {
  readonly epochs: number;
  readonly term: Term;
  readonly journal: Journal | undefined;
  readonly isTrusted: boolean;
  readonly onProgress: (bytes: number, totalBytes: number) => void;
}

/** Returns a pack's key. The key depends on the encoding, because the same bytes have a different blob id in each encoding. */
function keyOf({ digest }: Pack, encoding: BlobEncoding): string {
  return encoding === 'full' ? digest : `${encoding}/${digest}`;
}

/** Stores the blobs of one collection, and pays for none twice. */
export class PackStore {
  readonly #network: Network;
  readonly #order: PackOrder;
  #totalBytes = 0;
  #sentBytes = 0;

  constructor(network: Network, order: PackOrder) {
    this.#network = network;
    this.#order = order;
  }

  get sentBytes(): number {
    return this.#sentBytes;
  }

  /** Returns the blob ids in the order of the packs. */
  async store(packs: readonly Pack[], encoding: BlobEncoding, headers: Record<string, string>): Promise<string[]> {
    const { journal, term, signal } = this.#order;
    const noted = await mapConcurrently(packs, PACKS_AT_ONCE, async (pack) => (await journal?.get(keyOf(pack, encoding))) ?? '');
    const usable = await findUsable(this.#network, noted.filter(isBlobId), term, signal);
    const jobs = packs.map((pack, index) => ({ pack, blobId: itemAt(noted, index) }));
    this.#totalBytes += sum(jobs, ({ pack, blobId }) => (usable.has(blobId) ? 0 : pack.size));
    return mapConcurrently(jobs, PACKS_AT_ONCE, async ({ pack, blobId }) =>
      usable.has(blobId) ? blobId : this.#upload(pack, encoding, headers),
    );
  }

  async #upload(pack: Pack, encoding: BlobEncoding, headers: Record<string, string>): Promise<string> {
    const { epochs, term, journal, isTrusted, signal } = this.#order;
    const owner = this.#network.address;
    const source = inMemory(await pack.read());
    const upload = (idempotencyKey: string) =>
      uploadChecked(this.#network, source, encoding, isTrusted, {
        // The owner needs an object of its own to extend or keep, even where a permanent copy exists.
        query: { epochs, permanent: term.permanent, force: owner !== undefined, send_object_to: owner },
        headers,
        idempotencyKey,
        signal,
        onProgress: this.#track(),
      });

    const kind = term.permanent ? 'permanent' : 'deletable';
    const { blobId, isNew } = await upload(`collection/${owner ?? 'gateway'}/${kind}/${keyOf(pack, encoding)}`);
    if (!isNew && !(await findUsable(this.#network, [blobId], term, signal)).has(blobId)) {
      this.#totalBytes += pack.size;
      if ((await upload(randomKey())).blobId !== blobId)
        throw new WalrusError('VerificationFailed', 'The gateway gave two ids to one blob.');
    }
    await journal?.set(keyOf(pack, encoding), blobId);
    return blobId;
  }

  /** Adds the progress of one upload to that of all. */
  #track(): (bytes: number) => void {
    let counted = 0;
    return (bytes) => {
      this.#sentBytes += bytes - counted;
      counted = bytes;
      this.#order.onProgress(this.#sentBytes, this.#totalBytes);
    };
  }
}
