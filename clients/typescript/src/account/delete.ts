import { isOfCollection } from '../collections/copies.js';
import { findBlobsOf, getBlobsOf } from '../collections/reader.js';
import { afterPayment, hasCode, WalrusError } from '../errors.js';
import { getHoldings, listOwned } from '../ledger/queries.js';
import type { Network } from '../network.js';
import type { BlobRef } from '../options.js';
import { getOwnCopy } from './own-copy.js';

interface Copy {
  readonly blobId: string;
  readonly objectId: string;
}

export async function deleteBlob(network: Network, blob: BlobRef, signal: AbortSignal | undefined): Promise<void> {
  const { objectId, deletable } = await getOwnCopy(network, blob, signal);
  if (!deletable) throw new WalrusError('Refused', `This copy of blob ${blob.blobId} is permanent.`, { reason: 'EBlobNotDeletable' });
  await deleteCopies(network, [{ blobId: blob.blobId, objectId }], signal);
}

/** The root goes last, so that an interrupted deletion can be repeated. */
export async function deleteCollection(network: Network, collectionId: string, signal: AbortSignal | undefined): Promise<void> {
  const { address } = network.requireSender();
  const blobIds = await getBlobsOf(network, collectionId, signal);
  const spared = await findBlobsOfOthers(network, address, collectionId, signal);
  const parts = blobIds.filter((blobId) => blobId !== collectionId && !spared.has(blobId));
  const deleted = (await deleteAll(network, parts, signal)) + (await deleteAll(network, [collectionId], signal));
  if (deleted === 0) throw new WalrusError('Refused', `Account ${address} owns no deletable copy of collection ${collectionId}.`);
}

async function findBlobsOfOthers(network: Network, owner: string, collectionId: string, signal: AbortSignal | undefined) {
  const others = new Set<string>();
  for await (const root of listOwned(network.gateway, 'collections', owner, signal)) others.add(root.blobId);
  others.delete(collectionId);
  const blobIds = new Set<string>();
  for (const other of others) {
    try {
      for (const blobId of (await findBlobsOf(network, other, signal)) ?? []) blobIds.add(blobId);
    } catch (error) {
      // Anybody can send the account a blob that only claims to be a root.
      if (!hasCode(error, 'InvalidCollection')) throw error;
    }
  }
  return blobIds;
}

/** A gateway names only some copies of a blob at a time, so this asks until it names no new ones. Returns their number. */
async function deleteAll(network: Network, blobIds: readonly string[], signal: AbortSignal | undefined): Promise<number> {
  const deleted = new Set<string>();
  for (;;) {
    const copies = (await getHoldings(network.gateway, blobIds, network.address, signal))
      .flatMap(({ blobId, owned = [] }) => owned.map((copy) => ({ ...copy, blobId })))
      .filter((copy) => copy.deletable && isOfCollection(copy) && !deleted.has(copy.objectId));
    if (copies.length === 0) return deleted.size;
    await deleteCopies(network, copies, signal);
    for (const copy of copies) deleted.add(copy.objectId);
  }
}

async function deleteCopies(network: Network, copies: readonly Copy[], signal: AbortSignal | undefined): Promise<void> {
  // Without the first proof, a gateway could have the account delete any of its objects.
  for (const { blobId, objectId } of copies) {
    await network.confirm(blobId, `held by object ${objectId}`, signal, (proven) => proven.deletable.has(objectId));
  }
  await network.requireSender().submitEach(copies, 1, (transaction, copy) => transaction.deleteBlob(copy.objectId), signal);
  for (const { blobId, objectId } of copies) {
    await afterPayment(() => network.confirm(blobId, 'deleted', signal, (proven) => !proven.deletable.has(objectId)));
  }
}
