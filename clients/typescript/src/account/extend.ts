import { itemAt, least } from '../arrays.ts';
import { assuredEnd, findOwnCopy, meetTerm } from '../collections/copies.ts';
import { getBlobsOf } from '../collections/read-root.ts';
import { afterPayment, WalrusError } from '../errors.ts';
import type { Calendar } from '../ledger/calendar.ts';
import { getHoldings } from '../ledger/queries.ts';
import { Transaction } from '../ledger/transaction.ts';
import type { Network } from '../network.ts';
import type { BlobRef, CallOptions, LifetimeOptions } from '../options.ts';
import { getOwnCopy } from './own-copy.ts';

export interface ExtendOptions extends CallOptions, LifetimeOptions {}

export interface Expiry {
  /** It expires when this epoch begins. */
  readonly endEpoch: number;
  /** The network keeps it at least until this time. */
  readonly expiresOn: Date;
}

export async function extendBlob(network: Network, blob: BlobRef, options: ExtendOptions): Promise<Expiry> {
  const { signal } = options;
  const { calendar } = await network.getState(signal);
  const { objectId, deletable, endEpoch: current } = await getOwnCopy(network, blob, signal);
  const expiry = expiryAfter(current, calendar, options);
  if (expiry.endEpoch > current) {
    const transaction = new Transaction();
    transaction.extendBlob(objectId, expiry.endEpoch - current);
    await network.requireSender().submit(transaction, signal);
  }
  await afterPayment(() =>
    network.confirm(blob.blobId, 'extended', signal, (proven) => {
      return ((deletable ? proven.deletable.get(objectId) : proven.permanentEndEpoch) ?? 0) >= expiry.endEpoch;
    }),
  );
  return expiry;
}

export async function extendCollection(network: Network, collectionId: string, options: ExtendOptions): Promise<Expiry> {
  const { signal } = options;
  const { address } = network.requireSender();
  const { calendar } = await network.getState(signal);
  const holdings = await getHoldings(network.gateway, await getBlobsOf(network, collectionId, signal), address, signal);
  // The root comes last, and says whether the collection is permanent.
  const kind = { hasAccount: true, permanent: findOwnCopy(itemAt(holdings, holdings.length - 1), true) !== undefined };
  const lacking = holdings.find((holding) => assuredEnd(holding, kind) === 0);
  if (lacking) throw new WalrusError('Refused', `Account ${address} owns no copy of the collection's blob ${lacking.blobId}.`);
  const expiry = expiryAfter(least(holdings.map((holding) => assuredEnd(holding, kind))), calendar, options);
  await meetTerm(network, holdings, { ...kind, endEpoch: expiry.endEpoch }, signal);
  return expiry;
}

function expiryAfter(current: number, calendar: Calendar, options: LifetimeOptions): Expiry {
  const wanted = calendar.endAfter(current, options);
  if (wanted === undefined) throw new TypeError('Set epochs or expiresOn.');
  const endEpoch = Math.max(wanted, current);
  return { endEpoch, expiresOn: calendar.startOf(endEpoch) };
}
