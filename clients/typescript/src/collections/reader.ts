import { itemAt, sum } from '../arrays.ts';
import { download } from '../blobs/download.ts';
import { type Bytes, concat } from '../encoding/bytes.ts';
import { sha256Of } from '../encoding/hashes.ts';
import { demand, parsing, WalrusError } from '../errors.ts';
import type { Gateway } from '../gateway/gateway.ts';
import type { Network } from '../network.ts';
import { collect } from '../streams.ts';
import type { CollectionCipher } from './cipher.ts';
import type { Chunk } from './manifest.ts';
import { type ManifestFile, parsePage } from './page.ts';
import { comparePaths } from './paths.ts';
import { findPage, parseBody, type Root, type SealedRoot } from './root.ts';

const CACHED_PAGES = 16;

/** Reads a collection's manifest and chunks through the routes for blobs, and checks each against the level above. */
export class ManifestReader {
  readonly collectionId: string;
  readonly root: Root;
  readonly #gateway: Gateway;
  readonly #cipher: CollectionCipher | undefined;
  readonly #pages = new Map<number, ManifestFile[]>();

  private constructor(gateway: Gateway, collectionId: string, root: Root, cipher?: CollectionCipher) {
    this.#gateway = gateway;
    this.#cipher = cipher;
    this.collectionId = collectionId;
    this.root = root;
  }

  /** Undefined if the root is private, and the client does not have its key. */
  static async unlock(network: Network, collectionId: string, root: Root | SealedRoot): Promise<ManifestReader | undefined> {
    if (!('sealed' in root)) return new ManifestReader(network.gateway, collectionId, root);
    const { encryption } = network.options;
    const cipher = encryption && new (await import('./cipher.ts')).CollectionCipher(encryption.export());
    const body = await cipher?.openRoot(root);
    if (!body) return undefined;
    const opened = parsing('InvalidCollection', `Collection ${collectionId}`, () => parseBody(body, root));
    return new ManifestReader(network.gateway, collectionId, opened, cipher);
  }

  async findFile(path: string, signal: AbortSignal | undefined): Promise<ManifestFile | undefined> {
    const index = findPage(this.root, path);
    return index < 0 ? undefined : (await this.#getPage(index, signal)).find((file) => file.path === path);
  }

  /** The files whose paths start with the prefix. Without a prefix, they must add up to the root's totals. */
  async *listFiles(prefix: string, signal: AbortSignal | undefined): AsyncGenerator<ManifestFile, void> {
    const { pages, fileCount, size } = this.root;
    const left = { files: fileCount, bytes: size };
    for (let index = Math.max(findPage(this.root, prefix), 0); index < pages.length; index++) {
      const { firstPath } = itemAt(pages, index);
      if (comparePaths(firstPath, prefix) > 0 && !firstPath.startsWith(prefix)) return;
      const files = await this.#getPage(index, signal);
      left.files -= files.length;
      left.bytes -= sum(files, (file) => file.size);
      this.check(() => demand(left.files >= 0 && left.bytes >= 0, 'its pages have more files or bytes than its root says'));
      yield* files.filter((file) => file.path.startsWith(prefix));
    }
    this.check(() => demand(prefix !== '' || left.files + left.bytes === 0, 'its pages have fewer files or bytes than its root says'));
  }

  /** Fetches chunks that follow each other in one blob with one request, and returns their plain bytes. */
  async readChunks(chunks: readonly Chunk[], signal: AbortSignal | undefined): Promise<Bytes> {
    const { blobId, offset: start } = itemAt(chunks, 0);
    const bytes = await collect(download(this.#gateway, blobId, { start, end: start + sum(chunks, (chunk) => chunk.length) }, signal));
    const plain = await Promise.all(chunks.map((chunk) => this.openChunk(chunk, bytes.subarray(chunk.offset - start))));
    return this.#cipher ? concat(plain) : bytes;
  }

  /** Checks the chunk with which these stored bytes start, and returns its plain bytes. */
  async openChunk({ blobId, offset, length, sha256 }: Chunk, bytes: Bytes): Promise<Bytes> {
    const stored = bytes.subarray(0, length);
    const plain = this.#cipher ? await this.#cipher.openChunk(stored, sha256) : stored;
    if (plain && stored.length === length && (await sha256Of(plain)) === sha256) return plain;
    const place = `Bytes ${offset} to ${offset + length} of blob ${blobId}`;
    throw new WalrusError('VerificationFailed', `${place} do not have the SHA-256 that collection ${this.collectionId} lists.`);
  }

  /** Names this collection in the error for a broken rule. */
  check<T>(parse: () => T): T {
    return parsing('InvalidCollection', `Collection ${this.collectionId}`, parse);
  }

  async #getPage(index: number, signal: AbortSignal | undefined): Promise<ManifestFile[]> {
    signal?.throwIfAborted();
    const files = this.#pages.get(index) ?? (await this.#readPage(index, signal));
    // A map keeps the order of insertion, so its first key was used least recently.
    this.#pages.delete(index);
    this.#pages.set(index, files);
    if (this.#pages.size > CACHED_PAGES) this.#pages.delete(itemAt([...this.#pages.keys()], 0));
    return files;
  }

  async #readPage(index: number, signal: AbortSignal | undefined): Promise<ManifestFile[]> {
    const { content } = itemAt(this.root.pages, index);
    const bytes = content instanceof Uint8Array ? content : await this.readChunks([content], signal);
    return this.check(() => parsePage(bytes, this.root, index));
  }
}
