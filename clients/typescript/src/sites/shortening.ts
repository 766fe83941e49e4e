// Funds belong to a collection, not to a site. So a move must see to it that the site lasts as long as before (collections 4).

import { extendCollectionTo } from '../account/extend.ts';
import { least } from '../arrays.ts';
import { getBlobsOf } from '../collections/reader.ts';
import { WalrusError } from '../errors.ts';
import { getHoldings, type Holding } from '../ledger/queries.ts';
import type { Network } from '../network.ts';
import type { CallOptions } from '../options.ts';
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

export interface MoveOptions extends CallOptions {
  /** Lets the site expire earlier than it does now. */
  readonly allowShorter?: boolean | undefined;
}

export interface MovedSite extends WalrusSite {
  /** Present only if the new collection ends before the date until which the site was kept. */
  readonly shortened?: SiteShortening;
}

/**
 * Makes sure that a site lasts as long with its next collection, unless it may be shortened. It extends that collection, but never funds
 * it, because funds cannot be taken back.
 */
export async function preserveEnd(
  network: Network,
  site: WalrusSite,
  next: { readonly collectionId: string; readonly blobIds: readonly string[] },
  { allowShorter, signal }: MoveOptions,
): Promise<SiteShortening | undefined> {
  const current = await getCurrentHoldings(network, site.collectionId, signal);
  const previousEndEpoch = endOf(current);
  const { calendar } = await network.getState(signal);
  const endEpoch = Math.max(endOf(await getHoldings(network.gateway, next.blobIds, undefined, signal)), calendar.epoch);
  if (endEpoch >= previousEndEpoch) return undefined;
  if (!current.every((holding) => holding.kept)) {
    if (!allowShorter) await extendCollectionTo(network, next.collectionId, previousEndEpoch, signal);
    return undefined;
  }
  const shortening = { previousEndEpoch, previousEnd: calendar.startOf(previousEndEpoch), endEpoch, end: calendar.startOf(endEpoch) };
  if (!allowShorter) throw new WalrusError('Refused', describeRefusal(site, next.collectionId, shortening));
  return shortening;
}

function describeRefusal(site: WalrusSite, collectionId: string, { previousEnd, end }: SiteShortening): string {
  const until = previousEnd.toISOString();
  const dates = `Site ${site.name ?? site.siteId} is kept until ${until}, but the new collection expires on ${end.toISOString()}.`;
  const call = `collections.keep('${collectionId}', { until: new Date('${until}') })`;
  return `${dates} Publish it with permanent: true and call ${call} first, or set allowShorter.`;
}

async function getCurrentHoldings(network: Network, collectionId: string, signal: AbortSignal | undefined): Promise<Holding[]> {
  const blobIds = await getBlobsOf(network, collectionId, signal).catch((error: unknown) => {
    // A blocked, damaged or expired version must not stop its site from moving to another, so its root stands for it.
    if (error instanceof WalrusError) return [collectionId];
    throw error;
  });
  return getHoldings(network.gateway, blobIds, undefined, signal);
}

/** The end of the shortest blob, after the renewals that its funds pay for. */
function endOf(holdings: readonly Holding[]): number {
  return least(holdings.map(({ endEpoch, kept }) => Math.max(endEpoch ?? 0, kept?.fundedUntilEpoch ?? 0)));
}
