import { isOfCollection } from '../collections/copies.ts';
import { afterPayment, WalrusError } from '../errors.ts';
import { getHoldings, listOwned } from '../ledger/queries.ts';
import type { Network } from '../network.ts';
import type { BlobRef } from '../options.ts';
import { readPointer } from '../sites/site.ts';
import { getOwnCopy } from './own-copy.ts';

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
  const others = await listOthers(network, address, collectionId, signal);
  const { CollectionDeletion } = await import('../collections/deletion.ts');
  const deletion = new CollectionDeletion(network, collectionId, signal);
  const unshared = await deletion.plan(others);
  if ((await findDeletable(network, [collectionId], signal)).length === 0) {
    throw new WalrusError('Refused', `Account ${address} owns no deletable copy of collection ${collectionId}.`);
  }
  await deleteAll(network, unshared, signal);
  await deleteAll(network, [collectionId], signal);
  await deletion.reportSurvivors();
}

/** The other collections that the account owns, or that its sites show. */
export async function listOthers(
  network: Network,
  owner: string,
  collectionId: string,
  signal: AbortSignal | undefined,
): Promise<Set<string>> {
  const others = new Set<string>();
  for await (const { id, attributes } of listOwned(network.gateway, 'sites', owner, signal)) {
    const site = readPointer(attributes);
    if (site?.collectionId === collectionId) {
      throw new WalrusError('Refused', `The site ${site.name ?? id} shows collection ${collectionId}. Move or delete the site first.`);
    }
    if (site) others.add(site.collectionId);
  }
  for await (const root of listOwned(network.gateway, 'collections', owner, signal)) others.add(root.blobId);
  others.delete(collectionId);
  return others;
}

async function findDeletable(network: Network, blobIds: readonly string[], signal: AbortSignal | undefined): Promise<Copy[]> {
  return (await getHoldings(network.gateway, blobIds, network.address, signal))
    .flatMap(({ blobId, owned = [] }) => owned.map((copy) => ({ ...copy, blobId })))
    .filter((copy) => copy.deletable && isOfCollection(copy));
}

/** A gateway names only some copies of a blob at a time, so this asks until it names no new ones. */
async function deleteAll(network: Network, blobIds: readonly string[], signal: AbortSignal | undefined): Promise<void> {
  const deleted = new Set<string>();
  for (;;) {
    const copies = (await findDeletable(network, blobIds, signal)).filter((copy) => !deleted.has(copy.objectId));
    if (copies.length === 0) return;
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
