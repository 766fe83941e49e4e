import type { Bytes } from '../encoding/bytes.ts';
import { parsing, WalrusError } from '../errors.ts';
import type { Gateway } from '../gateway/gateway.ts';
import type { Range } from '../streams.ts';
import { type CompactMetadata, matchesContent, matchesRow, maxMetadataSize, parseCompactMetadata } from './compact-metadata.ts';
import { download } from './download.ts';

/** A compact or balanced blob whose metadata has been checked against its id. */
export class CompactBlob {
  readonly #gateway: Gateway;
  readonly #blobId: string;
  readonly #metadata: CompactMetadata;

  private constructor(gateway: Gateway, blobId: string, metadata: CompactMetadata) {
    this.#gateway = gateway;
    this.#blobId = blobId;
    this.#metadata = metadata;
  }

  /**
   * Fetches and verifies a blob's metadata. Returns undefined if the gateway has no metadata, or reports that the blob has the full
   * encoding. The caller must then verify the blob in another way.
   */
  static async find(gateway: Gateway, blobId: string, shards: number, signal: AbortSignal | undefined): Promise<CompactBlob | undefined> {
    const response = await fetchMetadata(gateway, blobId, maxMetadataSize(shards), signal);
    if (!response) return undefined;
    const metadata = parsing('VerificationFailed', `The metadata of blob ${blobId}`, () => parseCompactMetadata(response, blobId, shards));
    return metadata && new CompactBlob(gateway, blobId, metadata);
  }

  get size(): number {
    return this.#metadata.size;
  }

  hasContent(bytes: Uint8Array): boolean {
    return matchesContent(this.#metadata, bytes);
  }

  /** Streams a range. It fetches only the rows that the range touches, and checks each before passing on any of its bytes. */
  async *read(range: Range, signal: AbortSignal | undefined): AsyncGenerator<Bytes, void> {
    const { size, rowSize } = this.#metadata;
    const end = Math.min(range.end, size);
    if (range.start >= end) return;
    let position = range.start - (range.start % rowSize);
    const rows = { start: position, end: Math.min(Math.ceil(end / rowSize) * rowSize, size) };
    for await (const row of regroup(download(this.#gateway, this.#blobId, rows, signal), rowSize)) {
      const isWhole = row.length === Math.min(rowSize, size - position);
      if (!isWhole || !matchesRow(this.#metadata, position / rowSize, row)) break;
      yield row.subarray(Math.max(range.start - position, 0), end - position);
      position += row.length;
    }
    if (position < rows.end) {
      throw new WalrusError(
        'VerificationFailed',
        `The gateway sent bytes that do not match blob ${this.#blobId}, from offset ${position}.`,
      );
    }
  }
}

async function fetchMetadata(gateway: Gateway, blobId: string, limit: number, signal: AbortSignal | undefined) {
  try {
    return await gateway.retries(signal).run(async () => (await gateway.send(`v1/blobs/${blobId}/metadata`, { signal })).bytes(limit));
  } catch (error) {
    // Treat a permanent HTTP error as "no metadata", because a proxy may hide this route. If the blob is missing or blocked, the read
    // that follows reports that.
    if (error instanceof WalrusError && error.status !== undefined && !error.isTransient) return undefined;
    throw error;
  }
}

/** Cuts a stream into parts of one size. The last part may be shorter. */
async function* regroup(parts: AsyncIterable<Bytes>, size: number): AsyncGenerator<Bytes, void> {
  let group = new Uint8Array(size);
  let filled = 0;
  for await (const part of parts) {
    for (let offset = 0; offset < part.length;) {
      const piece = part.subarray(offset, offset + size - filled);
      group.set(piece, filled);
      filled += piece.length;
      offset += piece.length;
      if (filled < size) continue;
      yield group;
      group = new Uint8Array(size);
      filled = 0;
    }
  }
  if (filled > 0) yield group.subarray(0, filled);
}
