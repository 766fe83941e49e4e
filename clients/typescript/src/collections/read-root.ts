import { download } from '../blobs/download.ts';
import { isFullBlob, mismatchError } from '../blobs/read.ts';
import { requireBlobId } from '../encoding/ids.ts';
import { hasCode, parsing, WalrusError } from '../errors.ts';
import type { Network } from '../network.ts';
import { collect } from '../streams.ts';
import { MAX_ROOT_SIZE, parseRoot, type Root, type SealedRoot } from './root.ts';

/** The status of a blob on a blocklist. */
export const BLOCKED = 451;

/** Fetches a root, and checks it against its id unless the gateway is trusted. It needs no key. */
export async function readRoot(
  network: Network,
  collectionId: string,
  isTrusted: boolean,
  signal: AbortSignal | undefined,
): Promise<Root | SealedRoot> {
  const bytes = await collect(download(network.gateway, requireBlobId(collectionId), { start: 0, end: MAX_ROOT_SIZE + 1 }, signal));
  // A longer blob has been cut, and is no root whatever its id.
  if (!isTrusted && bytes.length <= MAX_ROOT_SIZE && !(await isFullBlob(network, collectionId, bytes, signal))) {
    if (!(await network.findCompactBlob(collectionId, signal))) throw mismatchError(collectionId);
    throw new WalrusError('InvalidCollection', `Blob ${collectionId} is compact or balanced, so it is not the root of a collection.`);
  }
  return parsing('InvalidCollection', `Collection ${collectionId}`, () => parseRoot(bytes));
}

/** Every blob that a collection needs, with the root last. */
export async function getBlobsOf(network: Network, collectionId: string, signal: AbortSignal | undefined): Promise<string[]> {
  const root = await readRoot(network, collectionId, network.trusts({}), signal);
  return [...root.blobs.keys(), collectionId];
}

/** The same, or undefined if the root does not exist. */
export async function findBlobsOf(network: Network, collectionId: string, signal: AbortSignal | undefined): Promise<string[] | undefined> {
  try {
    return await getBlobsOf(network, collectionId, signal);
  } catch (error) {
    if (!hasCode(error, 'NotFound')) throw error;
    await network.confirm(collectionId, 'missing', signal, (proven) => proven.status !== 'certified');
    return undefined;
  }
}
