import { mapConcurrently } from '../arrays.ts';
import { storageUnits } from '../blobs/geometry.ts';
import { lastToEnd } from '../collections/copies.ts';
import { afterPayment, WalrusError } from '../errors.ts';
import type { Calendar } from '../ledger/calendar.ts';
import { getBlobObject, getHoldings, getInfo, type Holding } from '../ledger/queries.ts';
import type { Transaction } from '../ledger/transaction.ts';
import type { Network } from '../network.ts';
import type { BlobRef, CallOptions } from '../options.ts';

const KEEP_ATTRIBUTE = 'walrus-keep';
const COMMANDS_PER_BLOB = 4;
const LOOKUPS_AT_ONCE = 8;

export interface KeepOptions extends CallOptions {
  /** The time until which the funds must last at today's price. */
  readonly until: Date;
  /** Refuses to spend more than this, in FROST, apart from the fees of transactions. */
  readonly maxCost?: bigint | undefined;
}

export interface Keeping {
  /** What it costs in FROST, apart from the fees of transactions. A billion FROST are one WAL. */
  readonly cost: bigint;
  /** The funds last at least until this epoch begins, if the price stays. */
  readonly fundedUntilEpoch: number;
  readonly keptUntil: Date;
}

/** What keeping does to one blob. */
interface Step {
  readonly blobId: string;
  readonly objectId: string;
  readonly isShared: boolean;
  readonly addedEpochs: number;
  readonly endEpoch: number;
  readonly funds: bigint;
  readonly cost: bigint;
}

interface Terms {
  readonly calendar: Calendar;
  readonly target: number;
  readonly unitPrice: bigint;
}

/** The funds for more epochs, with the fee of each renewal (collections 3). */
export function fundsFor(epochs: number, epochPrice: bigint, renewalFee: bigint, maxEpochs: number): bigint {
  const epochsPerRenewal = Math.max(1, maxEpochs - Math.ceil(maxEpochs / 4));
  return epochs > 0 ? BigInt(epochs) * epochPrice + BigInt(Math.ceil(epochs / epochsPerRenewal)) * renewalFee : 0n;
}

export async function planKeeping(
  network: Network,
  blobs: readonly BlobRef[],
  { until, signal }: KeepOptions,
): Promise<Keeping & { steps: Step[] }> {
  const { calendar } = await network.getState(signal);
  const terms = {
    calendar,
    target: calendar.endFor(until),
    unitPrice: (await getInfo(network.gateway, signal)).prices.storagePricePerUnit,
  };
  const named = new Map(blobs.map((blob) => [blob.blobId, blob.objectId]));
  const holdings = await getHoldings(network.gateway, [...named.keys()], network.requireSender().address, signal);
  const short = holdings.filter((holding) => (holding.kept?.fundedUntilEpoch ?? 0) < terms.target);
  const steps = await mapConcurrently(short, LOOKUPS_AT_ONCE, (holding) =>
    planStep(network, holding, named.get(holding.blobId), terms, signal),
  );
  const cost = steps.reduce((total, step) => total + step.cost, 0n);
  return { steps, cost, fundedUntilEpoch: terms.target, keptUntil: calendar.startOf(terms.target) };
}

export async function keep(network: Network, blobs: readonly BlobRef[], options: KeepOptions): Promise<Keeping> {
  const { maxCost, signal } = options;
  const sender = network.requireSender();
  const { steps, ...keeping } = await planKeeping(network, blobs, options);
  if (maxCost !== undefined && keeping.cost > maxCost) {
    throw new WalrusError('Refused', `Keeping costs ${keeping.cost} FROST, which is more than maxCost, ${maxCost}.`);
  }
  // A collection that is kept in part is of no use, and its funds cannot be taken back.
  const balance = await sender.getBalance(signal);
  if (balance < keeping.cost) {
    const message = `Keeping costs ${keeping.cost} FROST, but account ${sender.address} has ${balance}.`;
    throw new WalrusError('Refused', message, { reason: 'EInsufficientBalance' });
  }
  await sender.submitEach(steps, COMMANDS_PER_BLOB, (transaction, step) => addCommands(transaction, step, sender.address), signal);
  for (const { blobId, endEpoch } of steps) {
    await afterPayment(() => network.confirm(blobId, 'kept', signal, (proven) => (proven.permanentEndEpoch ?? 0) >= endEpoch));
  }
  return keeping;
}

/** A blob that is kept already only gets more funds. */
async function planStep(
  network: Network,
  { blobId, kept, owned = [], renewalFee }: Holding,
  named: string | undefined,
  { calendar, target, unitPrice }: Terms,
  signal: AbortSignal | undefined,
): Promise<Step> {
  const objectId = kept?.objectId ?? named ?? lastToEnd(owned.filter((copy) => !copy.deletable))?.objectId;
  const object = objectId === undefined ? undefined : await getBlobObject(network.gateway, objectId, signal);
  if (objectId === undefined || object?.blobId !== blobId || object.deletable) {
    const advice = 'Store or publish it with this account and permanent: true.';
    throw new WalrusError('Refused', `Keeping needs a permanent copy of blob ${blobId} that account ${network.address} owns. ${advice}`);
  }
  // A gateway may renew a kept blob at any moment, so its end and its funds must come from one answer.
  const currentEnd = kept?.endEpoch ?? object.storage.endEpoch;
  const endEpoch = kept ? currentEnd : Math.max(currentEnd, Math.min(target, calendar.epoch + calendar.maxEpochs));
  const addedEpochs = endEpoch - currentEnd;
  const epochPrice = unitPrice * storageUnits(object.storage.storageSize);
  const missing = fundsFor(target - endEpoch, epochPrice, renewalFee, calendar.maxEpochs) - (kept?.funds ?? 0n);
  const funds = missing > 0n ? missing : 0n;
  return { blobId, objectId, isShared: kept !== undefined, addedEpochs, endEpoch, funds, cost: funds + BigInt(addedEpochs) * epochPrice };
}

/** A shared blob has no owner, so the attribute records who kept it. */
function addCommands(transaction: Transaction, { objectId, isShared, addedEpochs, funds }: Step, account: string): void {
  if (addedEpochs > 0) transaction.extendBlob(objectId, addedEpochs);
  if (!isShared) transaction.setAttribute(objectId, KEEP_ATTRIBUTE, account);
  const shared = isShared ? objectId : transaction.shareBlob(objectId);
  if (funds > 0n) transaction.fundSharedBlob(shared, funds);
}
