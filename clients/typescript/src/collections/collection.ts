import { sha256 } from '@noble/hashes/sha2.js';
import type { Bytes } from '../encoding/bytes.ts';
import { demand, WalrusError } from '../errors.ts';
import type { CallOptions, ReadOptions } from '../options.ts';
import { collect, openStream, type Range, rangeOf } from '../streams.ts';
import type { CollectionEntry, ManifestFile } from './page.ts';
import type { ManifestReader } from './reader.ts';

export interface ListOptions extends CallOptions {
  /** Lists only the paths that start with this, such as `img/`. */
  readonly prefix?: string | undefined;
}

/** A collection that is open for reading. No byte is passed on before its chunk has been checked. */
export class WalrusCollection {
  readonly collectionId: string;
  readonly fileCount: number;
  /** The bytes of all files. */
  readonly size: number;
  readonly #manifest: ManifestReader;

  /** @internal */
  constructor(manifest: ManifestReader) {
    this.collectionId = manifest.collectionId;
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
    const whole = start === 0 && end >= file.size && file.chunks.length > 1 ? sha256.create() : undefined;
    let position = 0;
    for (const chunk of file.chunks) {
      const [from, to] = [Math.max(start - position, 0), Math.min(end - position, chunk.length)];
      position += chunk.length;
      if (from >= to) continue;
      const bytes = await this.#manifest.readChunk(chunk, signal);
      whole?.update(bytes);
      if (whole && position === file.size) {
        this.#manifest.check(() => demand(whole.digest().toHex() === file.sha256, `${JSON.stringify(path)} does not have its SHA-256`));
      }
      yield bytes.subarray(from, to);
    }
  }
}

function infoOf({ path, contentType, size, sha256 }: ManifestFile): CollectionEntry {
  return { path, contentType, size, sha256 };
}
