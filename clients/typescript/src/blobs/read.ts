import type { Bytes } from '../encoding/bytes.js';
import { WalrusError } from '../errors.js';
import { isReportedCompact } from '../ledger/queries.js';
import type { Network } from '../network.js';
import { collect, type Range, WHOLE } from '../streams.js';
import { download } from './download.js';
import { maxBlobSize } from './geometry.js';

/** Only a whole blob can be checked against its id, so no byte is passed on before the last has arrived. */
export async function* readBlob(
  network: Network,
  blobId: string,
  range: Range,
  isTrusted: boolean,
  signal: AbortSignal | undefined,
): AsyncGenerator<Bytes, void> {
  if (isTrusted) {
    yield* download(network.gateway, blobId, range, signal);
    return;
  }
  const bytes = await collect(download(network.gateway, blobId, WHOLE, signal), maxBlobSize(await network.getShards(signal)));
  await requireBlob(network, blobId, bytes, signal);
  const wanted = bytes.subarray(range.start, range.end);
  if (wanted.length > 0) yield wanted;
}

/** A gateway gains nothing by lying about the shards: other bytes have another id with any number of them. */
export async function requireBlob(network: Network, blobId: string, bytes: Bytes, signal: AbortSignal | undefined): Promise<void> {
  const fits = bytes.length <= maxBlobSize(await network.getShards(signal));
  if (fits && (await network.computeBlobId(bytes, signal)) === blobId) return;
  if (await isReportedCompact(network.gateway, blobId, signal)) {
    const problem = `The gateway reports that blob ${blobId} is compact, and this client can verify only full (RS2) blobs.`;
    const advice = 'Verify it with `walrus read --genesis` or the .NET client, or set trustGateway to read it without verification.';
    throw new WalrusError('VerificationFailed', `${problem} ${advice}`, { reason: 'UNSUPPORTED_ENCODING' });
  }
  throw new WalrusError('VerificationFailed', `The gateway sent bytes that do not match blob ${blobId}.`);
}
