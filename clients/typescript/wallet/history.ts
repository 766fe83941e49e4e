// The transactions that this browser has sent, with their outcomes. All tabs share them. They contain no key.

import * as json from '../src/encoding/json.ts';
import type { TransactionHeader } from '../src/ledger/transaction.ts';
import type { Action } from './actions.ts';

const PREFIX = 'walrus-wallet-sent:';
const CHANGE = 'walrus-wallet-sent';
const KEPT_PER_ACCOUNT = 10;

export interface Outcome {
  /** Undefined if the ledger can no longer tell. */
  readonly isDone: boolean | undefined;
  readonly text: string;
  /** The block that has the transaction, if one is known to. */
  readonly height?: number | undefined;
}

const entry = json.record({
  digest: json.text,
  networkId: json.text,
  sender: json.text,
  time: json.count,
  title: json.text,
  command: json.text,
  outcome: json.optional(json.record({ isDone: json.optional(json.flag), text: json.text, height: json.optional(json.count) })),
});

/** A transaction that was sent. It has no outcome until the ledger has answered. */
export type Sent = Omit<ReturnType<typeof entry>, 'outcome'> & { readonly outcome: Outcome | undefined };

/** An account's transactions, newest first. */
export function listSent(networkId: string, sender: string): Sent[] {
  return Object.entries<string>(localStorage)
    .filter(([name]) => name.startsWith(PREFIX))
    .map(([, text]) => json.parse(text, entry))
    .filter((sent) => sent.networkId === networkId && sent.sender === sender)
    .sort((a, b) => b.time - a.time);
}

/** Returns a function that tells whether another tab has taken the same action since this call. */
export function watchForTwin({ networkId, sender }: TransactionHeader, { command }: Action): () => boolean {
  const listDone = () => listSent(networkId, sender).filter((sent) => sent.command === command.join(' ') && sent.outcome?.isDone);
  const earlier = new Set(listDone().map((sent) => sent.digest));
  return () => listDone().some((sent) => !earlier.has(sent.digest));
}

export function recordSending(digest: string, { networkId, sender }: TransactionHeader, { title, command }: Action): void {
  for (const old of listSent(networkId, sender).slice(KEPT_PER_ACCOUNT - 1)) localStorage.removeItem(PREFIX + old.digest);
  save({ digest, networkId, sender, time: Date.now(), title, command: command.join(' '), outcome: undefined });
}

export function recordOutcome(digest: string, outcome: Outcome): void {
  const text = localStorage.getItem(PREFIX + digest);
  if (text !== null) save({ ...json.parse(text, entry), outcome });
}

/** Calls back when this tab or another one has recorded something. */
export function watchHistory(onChange: () => void): void {
  addEventListener('storage', onChange);
  addEventListener(CHANGE, onChange);
}

function save(sent: Sent): void {
  localStorage.setItem(PREFIX + sent.digest, JSON.stringify(sent));
  dispatchEvent(new Event(CHANGE));
}
