import type { Gateway } from '../src/gateway/gateway.ts';
import { formatWal } from '../src/ledger/amounts.ts';
import { requireReserve } from '../src/ledger/holders.ts';
import { findAccount, getInfo } from '../src/ledger/queries.ts';
import { addSalt, LEAST_VARIED_FEE } from '../src/ledger/salt.ts';
import type { TransactionHeader } from '../src/ledger/transaction.ts';
import type { Action } from './actions.ts';
import { type Effects, post } from './effects.ts';
import { explainReason, NO_WAL, Refusal } from './words.ts';

/** What an action would do and cost. Its header fixes the nonce, so one quote can never be applied twice. */
export interface Quote {
  readonly header: TransactionHeader;
  /** The transaction can only be in a block after this one. */
  readonly height: number;
  readonly effect: string;
  readonly costs: readonly (readonly [name: string, value: string])[];
}

/** Has the gateway simulate the action, which needs no signature. */
export async function getQuote(gateway: Gateway, sender: string, action: Action): Promise<Quote> {
  const { networkId, epoch, fees, head } = await getInfo(gateway, undefined);
  const account = await findAccount(gateway, sender, 0, undefined);
  if (!account?.balance) throw new Refusal(`${NO_WAL} It needs some even for a transaction without a fee.`);
  const header = { networkId, sender, nonce: account.nonce, expiryEpoch: epoch + 1 };
  const { staked } = action.transaction;
  const estimate = await simulate(gateway, action, header);
  requireReserve(account.balance, staked, fees);

  // Fees move with every block, so the signature allows some rise. A network without fees refuses a limit.
  const doubled = 2n * (estimate.cost.other - staked);
  const limit = doubled > LEAST_VARIED_FEE ? doubled : LEAST_VARIED_FEE;
  const salted = addSalt({ ...header, maxFee: doubled > 0n ? limit : undefined }, fees?.defaultMaxFee);
  const { maxFee } = salted;
  // The limit makes the transaction longer, which adds to its fee.
  const effects = maxFee === undefined ? estimate : await simulate(gateway, action, salted);
  const storage = effects.cost.storage + effects.cost.write;
  const costs: Quote['costs'] = [
    ...(storage > 0n ? [["Storage, at today's price", formatWal(storage)] as const] : []),
    ['Fee', maxFee === undefined ? 'none' : `${formatWal(effects.cost.other - staked)}, and at most ${formatWal(maxFee)}`],
  ];
  return { header: salted, height: head.height ?? 0, effect: action.describe(effects), costs };
}

async function simulate(gateway: Gateway, action: Action, header: TransactionHeader): Promise<Effects> {
  const effects = await gateway.retries(undefined).run(() => post(gateway, 'simulate', action.transaction.toBytes(header)));
  if (effects.reason !== undefined) throw new Refusal(explainReason(effects.reason, action.isVote ?? false));
  return effects;
}
