// Funds belong to a collection, not to a site. So a move can shorten a site's life (collections 4).

import { least } from '../arrays.ts';
import { getBlobsOf } from '../collections/read-root.ts';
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

/** Refuses a next collection with which the site would end earlier, unless it may be shortened. It pays for nothing. */
export async function checkShortening(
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
  const isKept = current.every((holding) => holding.kept);
  const shortening = { previousEndEpoch, previousEnd: calendar.startOf(previousEndEpoch), endEpoch, end: calendar.startOf(endEpoch) };
  if (!allowShorter) throw new WalrusError('Refused', describeRefusal(site, next.collectionId, shortening, isKept));
  return isKept ? shortening : undefined;
}

function describeRefusal(site: WalrusSite, collectionId: string, { previousEnd, end }: SiteShortening, isKept: boolean): string {
  const until = previousEnd.toISOString();
  const life = `Site ${site.name ?? site.siteId} ${isKept ? 'is kept' : 'lasts'} until ${until}`;
  const [method, option] = isKept ? ['keep', 'until'] : ['extend', 'expiresOn'];
  const call = `collections.${method}('${collectionId}', { ${option}: new Date('${until}') })`;
  const copy = isKept ? 'Publish it with permanent: true and' : "Publish it yourself if it is another account's, and";
  return `${life}, but the new collection expires on ${end.toISOString()}. ${copy} call ${call} first, or set allowShorter.`;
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
