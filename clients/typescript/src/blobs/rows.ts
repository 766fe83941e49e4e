// Reads a blob row by row, and verifies each row against the blob's metadata.

import type { Bytes } from '../encoding/bytes.ts';
import { parsing, WalrusError } from '../errors.ts';
import type { Gateway } from '../gateway/gateway.ts';
import { type Range, type StoredBlob, WHOLE } from '../streams.ts';
import { matchesRow, maxMetadataSize, parseCompactMetadata } from './compact-metadata.ts';
import { download } from './download.ts';
import { matchesSliver, parseFullMetadata } from './full-metadata.ts';

interface Rows {
  readonly size: number;
  readonly rowSize: number;
  matches(index: number, bytes: Uint8Array): boolean;
}

/**
 * Opens a blob for a read of about this range. Returns undefined if the blob must be verified as a whole: the gateway has no metadata, or
 * it is a full blob of which most is wanted.
 */
export async function openRows(
  gateway: Gateway,
  blobId: string,
  shards: number,
  wanted: Range,
  signal: AbortSignal | undefined,
): Promise<StoredBlob | undefined> {
  const response = await fetchMetadata(gateway, blobId, shards, signal);
  const rows = response && parsing('VerificationFailed', `The metadata of blob ${blobId}`, () => rowsOf(response, blobId, shards, wanted));
  return rows && { read: (range) => readRows(gateway, blobId, rows, range, signal), findSize: () => Promise.resolve(rows.size) };
}

function rowsOf(response: Uint8Array, blobId: string, shards: number, wanted: Range): Rows | undefined {
  const compact = parseCompactMetadata(response, blobId, shards);
  if (compact) return { ...compact, matches: (index, bytes) => matchesRow(compact, index, bytes) };
  if (wanted.start === 0 && wanted.end === WHOLE.end) return undefined;

  // The official encoder is faster for each byte, and also proves that the blob was encoded consistently.
  const full = parseFullMetadata(response, blobId, shards);
  if (!full || Math.min(wanted.end, full.size) - wanted.start > full.size / 2) return undefined;
  return { ...full, matches: (index, bytes) => matchesSliver(full, index, bytes) };
}

/** Streams a range. It fetches only the rows that the range touches, and checks each before passing on any of its bytes. */
async function* readRows(
  gateway: Gateway,
  blobId: string,
  { size, rowSize, matches }: Rows,
  range: Range,
  signal: AbortSignal | undefined,
): AsyncGenerator<Bytes, void> {
  const end = Math.min(range.end, size);
  if (range.start >= end) return;
  let position = range.start - (range.start % rowSize);
  const fetched = { start: position, end: Math.min(Math.ceil(end / rowSize) * rowSize, size) };
  for await (const row of regroup(download(gateway, blobId, fetched, signal), rowSize)) {
    const isWhole = row.length === Math.min(rowSize, size - position);
    if (!isWhole || !matches(position / rowSize, row)) break;
    yield row.subarray(Math.max(range.start - position, 0), end - position);
    position += row.length;
  }
  if (position < fetched.end) {
    throw new WalrusError('VerificationFailed', `The gateway sent bytes that do not match blob ${blobId}, from offset ${position}.`);
  }
}

/** Returns the gateway's unchecked response, or undefined if it has no metadata. */
export async function fetchMetadata(gateway: Gateway, blobId: string, shards: number, signal: AbortSignal | undefined) {
  const limit = maxMetadataSize(shards);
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
