import type { Bytes } from '../src/encoding/bytes.ts';
import * as json from '../src/encoding/json.ts';
import { WalrusError } from '../src/errors.ts';
import type { Gateway } from '../src/gateway/gateway.ts';

const fields = json.record({
  activation: json.optional(json.count),
  leaves: json.optional(json.count),
  payout: json.optional(json.amount),
});

const receiptFields = {
  height: json.count,
  reason: json.optional(json.text),
  cost: json.record({ storage: json.amount, write: json.amount, other: json.amount }),
};

const effects = json.record({ ...receiptFields, events: json.list(json.record({ fields })) });
const search = json.record({ receipt: json.optional(json.record(receiptFields)), oldest: json.count, hasOlder: json.flag });

/** What a transaction did, or would do. It was aborted if it has a reason. */
export type Effects = ReturnType<typeof effects>;

/** The part of the effects that the ledger keeps after a transaction has expired. */
export type Receipt = Omit<Effects, 'events'>;

/** Searches the blocks from a height up. The answer is `unknown` if the gateway cannot search them all. */
export async function findReceipt(gateway: Gateway, digest: string, from: number): Promise<Receipt | 'absent' | 'unknown'> {
  try {
    for (let before: number | undefined; ;) {
      const { receipt, oldest, hasOlder } = await gateway.get(`v1/ledger/transactions/${digest}`, { from, before }, search, undefined);
      if (receipt) return receipt;
      if (oldest <= from) return 'absent';
      if (!hasOlder || oldest >= (before ?? Infinity)) return 'unknown';
      before = oldest;
    }
  } catch (error) {
    if (error instanceof WalrusError && (!error.isTransient || error.reason === 'EVENTS_UNREADABLE')) return 'unknown';
    throw error;
  }
}

/** Makes one attempt to simulate or submit a transaction. */
export async function post(gateway: Gateway, route: 'simulate' | 'transactions', body: Bytes): Promise<Effects> {
  const headers = { 'Content-Type': 'application/octet-stream', Accept: 'application/json' };
  return (await gateway.send(`v1/ledger/${route}`, { method: 'POST', headers, body })).json(effects);
}

/** A field of the first event that has it. */
export function findField<K extends keyof ReturnType<typeof fields>>(
  { events }: Effects,
  name: K,
): ReturnType<typeof fields>[K] | undefined {
  return events.map((event) => event.fields[name]).find((value) => value !== undefined);
}
