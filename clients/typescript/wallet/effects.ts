import type { Bytes } from '../src/encoding/bytes.ts';
import * as json from '../src/encoding/json.ts';
import type { Gateway } from '../src/gateway/gateway.ts';

const fields = json.record({
  activation: json.optional(json.count),
  leaves: json.optional(json.count),
  payout: json.optional(json.amount),
});

const effects = json.record({
  reason: json.optional(json.text),
  cost: json.record({ storage: json.amount, write: json.amount, other: json.amount }),
  events: json.list(json.record({ fields })),
});

/** What a transaction did, or would do. It was aborted if it has a reason. */
export type Effects = ReturnType<typeof effects>;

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
