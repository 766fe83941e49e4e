import type { Bytes } from '../encoding/bytes.ts';
import { WalrusError } from '../errors.ts';
import type { Gateway } from '../gateway/gateway.ts';
import { findReportedEncoding } from '../ledger/queries.ts';
import type { Network } from '../network.ts';
import { collect, type Range, type StoredBlob, WHOLE } from '../streams.ts';
import { download } from './download.ts';
import { maxBlobSize } from './geometry.ts';

/**
 * Opens a blob for a read of about this range and, unless `isTrusted` is set, verifies it. A compact or balanced blob, or a range of at
 * most half of a full one, is verified row by row. Otherwise all of the blob is fetched first.
 */
export async function openBlob(
  network: Network,
  blobId: string,
  wanted: Range,
  isTrusted: boolean,
  signal: AbortSignal | undefined,
): Promise<StoredBlob> {
  if (isTrusted) return openUnchecked(network.gateway, blobId, signal);
  const { openRows } = await import('./rows.ts');
  const rows = await openRows(network.gateway, blobId, await network.getShards(signal), wanted, signal);
  if (rows) return rows;

  const bytes = await collect(download(network.gateway, blobId, WHOLE, signal), maxBlobSize(await network.getShards(signal)));
  await requireFullBlob(network, blobId, bytes, signal);
  return {
    async *read(range) {
      const wanted = bytes.subarray(range.start, range.end);
      if (wanted.length > 0) yield wanted;
    },
    findSize: () => Promise.resolve(bytes.length),
  };
}

/** A gateway gains nothing by lying about the shards: other bytes have another id with any number of them. */
export async function isFullBlob(network: Network, blobId: string, bytes: Bytes, signal: AbortSignal | undefined): Promise<boolean> {
  const fits = bytes.length <= maxBlobSize(await network.getShards(signal));
  return fits && (await network.computeBlobId(bytes, signal)) === blobId;
}

export function mismatchError(blobId: string): WalrusError {
  return new WalrusError('VerificationFailed', `The gateway sent bytes that do not match blob ${blobId}.`);
}

async function requireFullBlob(network: Network, blobId: string, bytes: Bytes, signal: AbortSignal | undefined): Promise<void> {
  if (await isFullBlob(network, blobId, bytes, signal)) return;
  const encoding = await findReportedEncoding(network.gateway, blobId, signal);
  if (encoding === 'full') throw mismatchError(blobId);
  const problem = `The gateway reports that blob ${blobId} is ${encoding}, but did not send its metadata.`;
  const advice = 'Use another gateway, or set trustGateway.';
  throw new WalrusError('VerificationFailed', `${problem} ${advice}`, { reason: 'UNSUPPORTED_ENCODING' });
}

function openUnchecked(gateway: Gateway, blobId: string, signal: AbortSignal | undefined): StoredBlob {
  return {
    read: (range) => download(gateway, blobId, range, signal),
    async findSize() {
      const request = { headers: { Range: 'bytes=0-0' }, signal };
      const response = await gateway.retries(signal).run(() => gateway.send(`v1/blobs/${blobId}`, request));
      response.discard();
      const size = /\/(\d{1,15})$/.exec(response.headers.get('Content-Range') ?? '')?.[1];
      return size === undefined ? undefined : Number(size);
    },
  };
}
