import type { Hex } from 'viem';
import { computeBlobId, toText } from './blob-id.ts';
import type { ChainState, Collection, MintedDrop, OpenDrop } from './collection.ts';
import type { Gateway, OrderProgress, Quote } from './gateway.ts';
import type { Shelf } from './shelf.ts';
import { count, explain, titleOf } from './words.ts';

const MAX_PICTURES = 50;
const MAX_BYTES = 20_000_000;
const TYPES = ['image/avif', 'image/gif', 'image/jpeg', 'image/png', 'image/webp'];

export const DAYS_PER_YEAR = 365n;

/**
 * The way from files to tokens. The chain knows what is paid, the keeper what is uploaded, and the shelf has the files.
 * So the page itself remembers nothing, and continues after a reload.
 */
export class Checkout extends EventTarget {
  readonly shelf: Shelf;
  chain: ChainState | undefined;
  quote: Quote | undefined;
  progress: OrderProgress | undefined;
  /** What the user has started, while it runs. */
  activity = '';
  /** How that ended. */
  success = '';
  failure = '';
  /** Why the page cannot follow the chain or the keeper. */
  outage = '';

  readonly #collection: Collection;
  readonly #gateway: Gateway;
  readonly #shards: number;
  #queue = Promise.resolve();

  constructor(collection: Collection, gateway: Gateway, shelf: Shelf, shards: number) {
    super();
    this.#collection = collection;
    this.#gateway = gateway;
    this.shelf = shelf;
    this.#shards = shards;
  }

  /** The blobs that the keeper waits for, and that this browser does not have. */
  get lost(): Hex[] {
    return this.progress?.state === 'awaitingUpload' ? this.progress.missing.filter((blobId) => !this.shelf.find(blobId)) : [];
  }

  /** Reads the chain, and gives the keeper what it waits for. */
  follow(): Promise<void> {
    return this.#enqueue(() => this.#follow());
  }

  add(files: readonly File[]): Promise<void> {
    return this.#act('Reading the pictures…', async () => {
      const refusals = [];
      for (const [index, file] of files.entries()) {
        this.#announce(`Reading picture ${index + 1} of ${files.length}…`);
        const refusal = await this.#addOne(file).catch(explain);
        if (refusal) refusals.push(`${file.name} was left out. ${refusal}`);
      }
      if (refusals.length > 3) refusals.splice(3, refusals.length, `So were ${refusals.length - 3} more.`);
      if (refusals.length > 0) throw new Error(refusals.join('\n'));
    });
  }

  remove(blobId: Hex): Promise<void> {
    return this.#act('Removing the picture…', async () => {
      this.quote = undefined;
      await this.shelf.remove([blobId]);
    });
  }

  pay(years: bigint): Promise<void> {
    const shown = this.quote;
    return this.#act('Paying…', async () => {
      // Another tab may have paid, and a quote's dates grow old.
      this.chain = await this.#collection.read(this.chain);
      if (this.chain.open || this.shelf.pictures.some((picture) => this.#isMinted(picture.blobId))) return;
      const quote = await this.#requestQuote();
      if (!shown || priceOf(quote, years) > (priceOf(shown, years) * 105n) / 100n) {
        throw new Error('The price has risen, so nothing was paid. Check the new price, and pay again.');
      }
      const pictures = this.shelf.pictures.map(({ blobId, name }) => ({ blobId, name: titleOf(name) }));
      await this.#collection.pay(pictures, quote, endowmentOf(quote, years));
    });
  }

  mint(drop: OpenDrop): Promise<void> {
    return this.#act('Asking the storage nodes for a proof…', async () => {
      const blobIds = drop.pictures.map((picture) => picture.blobId);
      const proof = await this.#gateway.proof(blobIds);
      this.#announce('Minting…');
      await this.#collection.mint(drop, proof);
      await this.shelf.remove(blobIds);
      this.success = `Minted ${count(blobIds.length, 'token')}.`;
    });
  }

  refund(drop: OpenDrop): Promise<void> {
    return this.#act('Taking the money back…', async () => {
      await this.#collection.refund(drop);
      this.success = 'The money is back in your account.';
    });
  }

  addYear(drop: MintedDrop): Promise<void> {
    return this.#act('Adding a year…', async () => {
      await this.#collection.fund(drop, drop.ratePerDay * DAYS_PER_YEAR);
      this.success = 'The endowment lasts one more year.';
    });
  }

  /** Returns why the file is refused, if it is. */
  async #addOne(file: File): Promise<string | undefined> {
    if (!TYPES.includes(file.type) || file.size === 0) return 'It is not a PNG, JPEG, GIF, WebP or AVIF picture.';
    if (file.size > MAX_BYTES) return `It is larger than ${MAX_BYTES / 1e6} MB.`;
    const open = this.chain?.open;
    if (!open && this.shelf.pictures.length >= MAX_PICTURES) return `One payment covers ${MAX_PICTURES} pictures at most.`;
    // A copy, because the file on disk may change.
    const copy = new Blob([await file.arrayBuffer()], { type: file.type });
    const blobId = await computeBlobId(copy, this.#shards);
    if (open && !open.pictures.some((picture) => picture.blobId === blobId)) return 'It is not among the pictures that you paid for.';
    if (this.#isMinted(blobId)) return 'It is minted already.';
    this.quote = undefined;
    await this.shelf.add({ blobId, name: file.name, file: copy });
    return undefined;
  }

  #isMinted(blobId: Hex): boolean {
    if (this.chain?.open?.pictures.some((picture) => picture.blobId === blobId)) return false;
    return this.chain?.minted.some((drop) => drop.tokens.some((token) => token.image.endsWith(`/${toText(blobId)}`))) ?? false;
  }

  async #follow(): Promise<void> {
    try {
      const before = this.chain;
      this.chain = await this.#collection.read(before);
      const open = this.chain.open;
      if (open?.id !== before?.open?.id) this.progress = undefined;
      // Another tab may have minted, or this one before a reload.
      const minted = this.shelf.pictures.map((picture) => picture.blobId).filter((blobId) => this.#isMinted(blobId));
      if (minted.length > 0) await this.shelf.remove(minted);
      if (open) await this.#upload(open);
      else if (this.shelf.pictures.length === 0) this.quote = undefined;
      else if (!this.quote || this.chain !== before) await this.#requestQuote();
      this.outage = '';
    } catch (error) {
      this.outage = `${explain(error)} The page keeps trying.`;
    }
    this.#announce('');
  }

  async #upload(drop: OpenDrop): Promise<void> {
    if (drop.isStored) return;
    this.progress = await this.#gateway.progress(drop.order);
    for (const blobId of this.progress?.missing ?? []) {
      const picture = this.shelf.find(blobId);
      if (!picture || this.progress?.state !== 'awaitingUpload') continue;
      this.#announce('');
      this.progress = await this.#gateway.upload(drop.order, picture.file);
    }
  }

  async #requestQuote(): Promise<Quote> {
    this.quote = await this.#gateway.quote(this.shelf.pictures.map((picture) => picture.file.size));
    return this.quote;
  }

  #act(activity: string, action: () => Promise<void>): Promise<void> {
    this.success = this.failure = '';
    this.#announce(activity);
    return this.#enqueue(async () => {
      this.#announce(activity);
      await action().catch((error) => {
        this.failure = explain(error);
      });
      await this.#follow();
    });
  }

  /** One thing at a time, so that nothing is paid or uploaded twice. */
  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#queue = this.#queue.then(work);
    return this.#queue;
  }

  #announce(activity: string): void {
    this.activity = activity;
    this.dispatchEvent(new Event('change'));
  }
}

export function endowmentOf(quote: Quote, years: bigint): bigint {
  return quote.ratePerDay * DAYS_PER_YEAR * years;
}

export function priceOf(quote: Quote, years: bigint): bigint {
  return quote.amount + endowmentOf(quote, years);
}
