// Which copies of its blobs a collection can rely on (collections 2).

import { afterPayment, WalrusError } from '../errors.ts';
import { getHoldings, type Holding, type OwnedCopy } from '../ledger/queries.ts';
import type { Network } from '../network.ts';

export const ROOT_TYPE = 'application/vnd.walrus.collection';
export const PART_TYPE = 'application/vnd.walrus.collection-part';

/** What a collection demands of each of its blobs. */
export interface Term {
  readonly endEpoch: number;
  readonly permanent: boolean;
  readonly hasAccount: boolean;
}

export function isOfCollection(copy: OwnedCopy): boolean {
  return copy.contentType === ROOT_TYPE || copy.contentType === PART_TYPE;
}

export function lastToEnd(copies: readonly OwnedCopy[]): OwnedCopy | undefined {
  return copies.toSorted((a, b) => b.endEpoch - a.endEpoch)[0];
}

/** The account's copy that would be extended. */
export function findOwnCopy(holding: Holding, permanent: boolean): OwnedCopy | undefined {
  return lastToEnd((holding.owned ?? []).filter((copy) => isOfCollection(copy) && !(permanent && copy.deletable)));
}

/** The end of the copies that the collection relies on, if nothing is extended. 0 if there are none. */
export function assuredEnd(holding: Holding, { permanent, hasAccount }: Omit<Term, 'endEpoch'>): number {
  const anyCopy = hasAccount || permanent ? undefined : holding.endEpoch;
  const ends = [findOwnCopy(holding, permanent)?.endEpoch, holding.permanentEndEpoch, holding.kept?.fundedUntilEpoch, anyCopy];
  return Math.max(...ends.map((end) => end ?? 0));
}

export function isUsable(holding: Holding, term: Term): boolean {
  return findOwnCopy(holding, term.permanent) !== undefined || assuredEnd(holding, term) >= term.endEpoch;
}

/**
 * Returns the ledger's information about each blob, and asks the gateway to check that the nodes still store it. A restored ledger may list
 * blobs that the nodes have deleted.
 */
export function probeHoldings(network: Network, blobIds: readonly string[], signal: AbortSignal | undefined): Promise<Holding[]> {
  return getHoldings(network.gateway, blobIds, network.address, signal, { probe: true });
}

export function selectUsable(holdings: readonly Holding[], term: Term): Set<string> {
  return new Set(holdings.filter((holding) => !holding.unreadable && isUsable(holding, term)).map((holding) => holding.blobId));
}

export async function findUsable(
  network: Network,
  blobIds: readonly string[],
  term: Term,
  signal: AbortSignal | undefined,
): Promise<Set<string>> {
  return selectUsable(await probeHoldings(network, blobIds, signal), term);
}

/** Extends the account's copies that end before the term does. With a genesis, the ledger must then prove the term. */
export async function meetTerm(network: Network, holdings: readonly Holding[], term: Term, signal: AbortSignal | undefined): Promise<void> {
  const short = holdings.filter((holding) => assuredEnd(holding, term) < term.endEpoch).map((holding) => requireOwnCopy(holding, term));
  await network.sender?.submitEach(
    short,
    1,
    (transaction, copy) => transaction.extendBlob(copy.objectId, term.endEpoch - copy.endEpoch),
    signal,
  );
  await afterPayment(async () => {
    for (const { blobId, kept } of holdings) {
      await network.confirm(blobId, `stored until epoch ${term.endEpoch}`, signal, (proven) => {
        // No proof covers funds, so for a kept blob it can only show that there is a permanent copy.
        if (kept && kept.fundedUntilEpoch >= term.endEpoch && proven.permanentEndEpoch !== undefined) return true;
        return ((term.permanent ? proven.permanentEndEpoch : proven.endEpoch) ?? 0) >= term.endEpoch;
      });
    }
  });
}

function requireOwnCopy(holding: Holding, term: Term): OwnedCopy {
  const copy = findOwnCopy(holding, term.permanent);
  if (copy) return copy;
  const problem = `Blob ${holding.blobId} ends before epoch ${term.endEpoch}, and this client owns no copy that it could extend.`;
  throw new WalrusError('Refused', `${problem} Publish the files again.`);
}
