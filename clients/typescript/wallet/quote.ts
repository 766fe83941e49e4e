import type { Gateway } from '../src/gateway/gateway.ts';
import { reserveOf } from '../src/ledger/holders.ts';
import { findAccount, getInfo } from '../src/ledger/queries.ts';
import { addSalt, LEAST_VARIED_FEE } from '../src/ledger/salt.ts';
import type { TransactionHeader } from '../src/ledger/transaction.ts';
import type { Action } from './actions.ts';
import { formatWal, toWalNumber } from './amounts.ts';
import { post } from './effects.ts';
import { explainReason, NO_WAL, Refusal } from './words.ts';

/** What an action would do and cost. Its header fixes the nonce, so one quote can never be applied twice. */
export interface Quote {
  readonly header: TransactionHeader;
  readonly effect: string;
  readonly costs: readonly (readonly [name: string, value: string])[];
}

/** Has the gateway simulate the action, which needs no signature. */
export async function getQuote(gateway: Gateway, sender: string, action: Action): Promise<Quote> {
  const { networkId, epoch, fees } = await getInfo(gateway, undefined);
  const account = await findAccount(gateway, sender, 0, undefined);
  if (!account?.balance) throw new Refusal(`${NO_WAL} It needs some even for a transaction without a fee.`);
  const header = { networkId, sender, nonce: account.nonce, expiryEpoch: epoch + 1 };
  const effects = await gateway.retries(undefined).run(() => post(gateway, 'simulate', action.transaction.toBytes(header)));
  if (effects.reason !== undefined) throw new Refusal(explainReason(effects.reason, action.isVote ?? false));
  if (action.amount !== undefined) requireReserve(account.balance, action.amount, reserveOf(fees));

  const storage = effects.cost.storage + effects.cost.write;
  const fee = effects.cost.other - (action.amount ?? 0n);
  // Fees move with every block, so the signature allows some rise. A network without fees refuses a limit.
  const limit = 2n * fee > LEAST_VARIED_FEE ? 2n * fee : LEAST_VARIED_FEE;
  const salted = addSalt({ ...header, maxFee: fee > 0n ? limit : undefined }, fees?.defaultMaxFee);
  const { maxFee } = salted;
  const costs: Quote['costs'] = [
    ...(storage > 0n ? [["Storage, at today's price", formatWal(storage)] as const] : []),
    ['Fee', maxFee === undefined ? 'none' : `${formatWal(fee)}, and at most ${formatWal(maxFee)}`],
  ];
  return { header: salted, effect: action.describe(effects), costs };
}

function requireReserve(balance: bigint, amount: bigint, reserve: bigint): void {
  if (amount + reserve <= balance) return;
  const most = toWalNumber(balance > reserve ? balance - reserve : 0n);
  throw new Refusal(`The wallet must keep ${toWalNumber(reserve)} WAL to be able to withdraw. You can stake at most ${most} WAL.`);
}
