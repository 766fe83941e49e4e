import type { Bytes } from '../encoding/bytes.ts';
import { startSha256 } from '../encoding/hashes.ts';
import { demand, WalrusError } from '../errors.ts';
import type { Network } from '../network.ts';
import type { CallOptions, ReadOptions } from '../options.ts';
import { collect, openStream, type Range, rangeOf } from '../streams.ts';
import { contentDigestOf } from './content-digest.ts';
import { type Chunk, MAX_CHUNK_SIZE, overheadOf } from './manifest.ts';
import type { CollectionEntry, ManifestFile } from './page.ts';
import { ManifestReader } from './reader.ts';
import type { Root, SealedRoot } from './root.ts';

export interface ListOptions extends CallOptions {
  /** Lists only the paths that start with this, such as `img/`. */
  readonly prefix?: string | undefined;
}

/** A collection that is open for reading. No byte is passed on before its chunk has been checked. */
export class WalrusCollection {
  readonly collectionId: string;
  /** Whether it is encrypted. A client with a key opens public collections too. */
  readonly isPrivate: boolean;
  readonly fileCount: number;
  /** The bytes of all files. */
  readonly size: number;
  readonly #manifest: ManifestReader;

  /** @internal */
  constructor(manifest: ManifestReader) {
    this.collectionId = manifest.collectionId;
    this.isPrivate = manifest.root.isPrivate;
    this.fileCount = manifest.root.fileCount;
    this.size = manifest.root.size;
    this.#manifest = manifest;
  }

  /** Lists files in the order of their paths' bytes. */
  async *list({ prefix = '', signal }: ListOptions = {}): AsyncGenerator<CollectionEntry, void> {
    for await (const file of this.#manifest.listFiles(prefix, signal)) yield infoOf(file);
  }

  /** Undefined if there is no such file. Paths are compared exactly, and have no leading slash. */
  async find(path: string, { signal }: CallOptions = {}): Promise<CollectionEntry | undefined> {
    const file = await this.#manifest.findFile(path, signal);
    return file && infoOf(file);
  }

  /** A SHA-256 in hex over its paths and their hashes. Unlike the id, it depends on no earlier version, encoding or key. */
  getContentDigest({ signal }: CallOptions = {}): Promise<string> {
    return contentDigestOf(this.#manifest.listFiles('', signal));
  }

  /** Reads a file, or a range of it, into memory. */
  async read(path: string, options: ReadOptions = {}): Promise<Bytes> {
    return collect(this.#read(path, rangeOf(options), options.signal));
  }

  /** Streams a file, or a range of it. */
  async openRead(path: string, options: ReadOptions = {}): Promise<ReadableStream<Bytes>> {
    const range = rangeOf(options);
    return openStream((signal) => this.#read(path, range, signal), options.signal);
  }

  async *#read(path: string, { start, end }: Range, signal: AbortSignal | undefined): AsyncGenerator<Bytes, void> {
    const file = await this.#manifest.findFile(path, signal);
    if (!file) throw new WalrusError('NotFound', `Collection ${this.collectionId} has no file ${JSON.stringify(path)}.`);
    // The only chunk of a file has the file's hash.
    const whole = start === 0 && end >= file.size && file.chunks.length > 1 ? startSha256(file.size) : undefined;
    for (const { position, chunks } of runsOf(file, { start, end }, overheadOf(this))) {
      const bytes = await this.#manifest.readChunks(chunks, signal);
      whole?.update(bytes);
      if (whole && position + bytes.length === file.size) {
        const hash = await whole.finish();
        this.#manifest.check(() => demand(hash === file.sha256, `${JSON.stringify(path)} does not have its SHA-256`));
      }
      yield bytes.subarray(Math.max(start - position, 0), end - position);
    }
  }
}

/** @internal */
export async function openCollection(network: Network, collectionId: string, root: Root | SealedRoot): Promise<WalrusCollection> {
  const manifest = await ManifestReader.unlock(network, collectionId, root);
  if (manifest) return new WalrusCollection(manifest);
  const problem = network.options.encryption ? 'was encrypted with another key' : 'is private. Reading it needs its encryption key';
  throw new WalrusError('DecryptionFailed', `Collection ${collectionId} ${problem}.`);
}

/** Chunks that follow each other in a blob. */
interface Run {
  /** Where the first one starts in the file. */
  readonly position: number;
  readonly chunks: Chunk[];
}

/** Groups the chunks that a range touches into requests of at most 4 MiB. */
function runsOf(file: ManifestFile, { start, end }: Range, overhead: number): Run[] {
  const runs: Run[] = [];
  let position = 0;
  for (const chunk of file.chunks) {
    const next = position + chunk.length - overhead;
    if (Math.max(start, position) < Math.min(end, next)) {
      const run = runs.at(-1);
      const last = run?.chunks.at(-1);
      const follows = last?.blobId === chunk.blobId && last.offset + last.length === chunk.offset;
      if (run && follows && next - run.position <= MAX_CHUNK_SIZE) run.chunks.push(chunk);
      else runs.push({ position, chunks: [chunk] });
    }
    position = next;
  }
  return runs;
}

function infoOf({ path, contentType, size, sha256 }: ManifestFile): CollectionEntry {
  return { path, contentType, size, sha256 };
}
