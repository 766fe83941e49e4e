// Funds belong to a collection, not to a site. So a move can shorten a kept site's life (collections 4).

import { least } from '../arrays.ts';
import { getBlobsOf } from '../collections/reader.ts';
import { WalrusError } from '../errors.ts';
import { getHoldings, type Holding } from '../ledger/queries.ts';
import type { Network } from '../network.ts';
import type { WalrusSite } from './site.ts';

/** A kept site ends earlier than before its move. To restore its date, keep the new collection until `previousEnd`. */
export interface SiteShortening {
  /** The epoch until which the site was kept, at today's price. */
  readonly previousEndEpoch: number;
  readonly previousEnd: Date;
  /** The site now expires when this epoch begins. */
  readonly endEpoch: number;
  readonly end: Date;
}

export interface MovedSite extends WalrusSite {
  /** Present only if the new collection ends before the date until which the site was kept. */
  readonly shortened?: SiteShortening;
}

/** Compares a site's collection with the blobs of the next one. */
export async function findShortening(
  network: Network,
  site: WalrusSite,
  nextBlobs: readonly string[],
  signal: AbortSignal | undefined,
): Promise<SiteShortening | undefined> {
  let previousEndEpoch = await findKeptEnd(network, site.collectionId, signal);
  // After an update that was not funded, the previous version has the date.
  if (site.previousCollectionId) previousEndEpoch ??= await findKeptEnd(network, site.previousCollectionId, signal);
  if (previousEndEpoch === undefined) return undefined;
  const { calendar } = await network.getState(signal);
  const next = await getHoldings(network.gateway, nextBlobs, undefined, signal);
  const endEpoch = Math.max(endOf(next), calendar.epoch);
  if (endEpoch >= previousEndEpoch) return undefined;
  return { previousEndEpoch, previousEnd: calendar.startOf(previousEndEpoch), endEpoch, end: calendar.startOf(endEpoch) };
}

export function describeShortening(site: WalrusSite, { previousEnd, end }: SiteShortening): string {
  const until = previousEnd.toISOString();
  const dates = `Site ${site.name ?? site.siteId} was kept until ${until}, but now expires on ${end.toISOString()}.`;
  const call = `collections.keep('${site.collectionId}', { until: new Date('${until}') })`;
  return `${dates} To keep this version as long, call ${call}. It must have been published with permanent: true.`;
}

/** Undefined unless every blob of the collection is kept. */
async function findKeptEnd(network: Network, collectionId: string, signal: AbortSignal | undefined): Promise<number | undefined> {
  const [root] = await getHoldings(network.gateway, [collectionId], undefined, signal);
  if (!root?.kept) return undefined;
  const blobIds = await getBlobsOf(network, collectionId, signal).catch((error: unknown) => {
    // A blocked or damaged version must not stop its site from moving to another, so its root stands for it.
    if (error instanceof WalrusError) return [collectionId];
    throw error;
  });
  const holdings = await getHoldings(network.gateway, blobIds, undefined, signal);
  return holdings.every((holding) => holding.kept) ? endOf(holdings) : undefined;
}

/** The end of the shortest blob, after the renewals that its funds pay for. */
function endOf(holdings: readonly Holding[]): number {
  return least(holdings.map(({ endEpoch, kept }) => Math.max(endEpoch ?? 0, kept?.fundedUntilEpoch ?? 0)));
}
