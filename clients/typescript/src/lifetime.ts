import { least } from './arrays.ts';
import { WalrusError } from './errors.ts';
import { getHoldings } from './ledger/queries.ts';
import type { Network } from './network.ts';

/** How long the network keeps a blob. A collection lasts as long as its shortest blob. */
export interface Lifetime {
  /** It expires when this epoch begins, unless it is extended or renewed. */
  readonly endEpoch: number;
  readonly currentEpoch: number;
  /** It does not expire before this time. */
  readonly expiresOn: Date;
  /** False if an owner can delete it earlier. */
  readonly isPermanent: boolean;
  /** If it is kept: how long its funds last at today's price. No proof covers this. */
  readonly keptUntil: Date | undefined;
}

/** With `probe`, it fails if too few nodes list a blob that is paid for. */
export async function findLifetime(
  network: Network,
  blobIds: readonly string[],
  signal: AbortSignal | undefined,
  options: { probe?: true; required?: true } = {},
): Promise<Lifetime | undefined> {
  const { calendar } = await network.getState(signal);
  const holdings = await getHoldings(network.gateway, blobIds, undefined, signal, options);
  const copies: { endEpoch: number | undefined; permanentEndEpoch: number | undefined }[] = [];
  for (const holding of holdings) copies.push((await network.prove(holding.blobId, signal)) ?? holding);
  const endEpoch = least(copies.map((copy) => copy.endEpoch ?? 0));
  if (endEpoch <= calendar.epoch) return undefined;
  const lost = holdings.filter((holding) => holding.unreadable).length;
  if (lost > 0) throw new WalrusError('Unavailable', `It is paid for, but ${lost} of its ${blobIds.length} blobs cannot be read.`);
  const fundedUntil = least(holdings.map((holding) => holding.kept?.fundedUntilEpoch ?? 0));
  return {
    endEpoch,
    currentEpoch: calendar.epoch,
    expiresOn: calendar.startOf(endEpoch),
    isPermanent: copies.every((copy) => (copy.permanentEndEpoch ?? 0) >= endEpoch),
    keptUntil: fundedUntil > 0 ? calendar.startOf(fundedUntil) : undefined,
  };
}
