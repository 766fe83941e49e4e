import { itemAt } from '../arrays.ts';
import { lastToEnd } from '../collections/copies.ts';
import { requireBlobId, requireObjectId } from '../encoding/ids.ts';
import { WalrusError } from '../errors.ts';
import { getBlobObject, getHoldings, type OwnedCopy } from '../ledger/queries.ts';
import type { Network } from '../network.ts';
import type { BlobRef } from '../options.ts';

export function requireRef(blob: BlobRef): BlobRef {
  if (typeof blob !== 'object') throw new TypeError('Expected the result of store(), or { blobId }.');
  return { blobId: requireBlobId(blob.blobId), objectId: blob.objectId === undefined ? undefined : requireObjectId(blob.objectId) };
}

/** The object that the caller names, or else the account's copy that ends last. */
export async function getOwnCopy(
  network: Network,
  blob: BlobRef,
  signal: AbortSignal | undefined,
): Promise<Omit<OwnedCopy, 'contentType'>> {
  const { blobId, objectId } = blob;
  if (objectId !== undefined) {
    const object = await getBlobObject(network.gateway, objectId, signal);
    if (object.blobId === blobId) return { objectId, endEpoch: object.storage.endEpoch, deletable: object.deletable };
    throw new WalrusError('Refused', `Object ${objectId} is a copy of blob ${object.blobId}, not of ${blobId}.`);
  }
  const copy = lastToEnd(itemAt(await getHoldings(network.gateway, [blobId], network.address, signal), 0).owned ?? []);
  if (!copy) throw new WalrusError('NotFound', `Account ${network.address} owns no copy of blob ${blobId}.`);
  return copy;
}
