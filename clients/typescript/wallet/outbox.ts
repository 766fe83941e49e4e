// A signed transaction is saved before it is sent, and stays saved until the ledger has answered. Only those same bytes are ever sent
// again, and the ledger applies them once. They are public, and contain no key.

import type { Bytes } from '../src/encoding/bytes.ts';
import * as json from '../src/encoding/json.ts';
import type { Gateway } from '../src/gateway/gateway.ts';
import { formatWal } from '../src/ledger/amounts.ts';
import { formatDigest } from '../src/ledger/delivery.ts';
import type { Action } from './actions.ts';
import { findReceipt, post, type Receipt } from './effects.ts';
import { type Outcome, recordOutcome, recordSending } from './history.ts';
import type { Quote } from './quote.ts';
import { explainReason, findLedgerReason, UNKNOWN_OUTCOME } from './words.ts';

const PREFIX = 'walrus-wallet-unanswered:';
const FIRST_PAUSE = 500;
const LONGEST_PAUSE = 30_000;

const entry = json.record({ bytes: json.text, done: json.text, isVote: json.flag, height: json.optional(json.count) });

type Entry = ReturnType<typeof entry>;

/** Saves a transaction, and sends it until it is answered. */
export function send(
  gateway: Gateway,
  signed: { digest: Uint8Array; bytes: Bytes },
  action: Action,
  { header, height }: Quote,
  onSilence: () => void,
): Promise<Outcome> {
  const name = PREFIX + signed.digest.toHex();
  const text = JSON.stringify({ bytes: signed.bytes.toBase64(), done: action.done, isVote: action.isVote ?? false, height });
  recordSending(formatDigest(signed.digest), header, action);
  localStorage.setItem(name, text);
  return deliver(gateway, name, text, onSilence);
}

/** Sends the transactions that earlier pages or other tabs have saved. Returns their outcomes, or undefined if there was none. */
export async function flush(gateway: Gateway, onSilence: () => void): Promise<string | undefined> {
  const saved = Object.entries<string>(localStorage).filter(([name]) => name.startsWith(PREFIX));
  const texts: string[] = [];
  for (const [name, text] of saved) texts.push((await deliver(gateway, name, text, onSilence)).text);
  return texts.length > 0 ? texts.join(' ') : undefined;
}

async function deliver(gateway: Gateway, name: string, text: string, onSilence: () => void): Promise<Outcome> {
  const saved = json.parse(text, entry);
  const digest = formatDigest(Uint8Array.fromHex(name.slice(PREFIX.length)));
  for (let pause = FIRST_PAUSE; ; pause = Math.min(2 * pause, LONGEST_PAUSE)) {
    const outcome = await tryToSettle(gateway, digest, saved);
    if (outcome) {
      localStorage.removeItem(name);
      recordOutcome(digest, outcome);
      return outcome;
    }
    onSilence();
    await new Promise((resolve) => setTimeout(resolve, pause));
  }
}

/** Only the ledger's own answer settles a transaction. Any other error may come from a proxy, after the ledger has applied it. */
async function tryToSettle(gateway: Gateway, digest: string, saved: Entry): Promise<Outcome | undefined> {
  try {
    return judge(await post(gateway, 'transactions', Uint8Array.fromBase64(saved.bytes)), saved);
  } catch (error) {
    const reason = findLedgerReason(error);
    return reason === undefined ? undefined : judgeRefusal(gateway, digest, saved, reason);
  }
}

/** The ledger also refuses a transaction that it has applied, once that has expired. Only the receipts tell the two apart. */
async function judgeRefusal(gateway: Gateway, digest: string, saved: Entry, reason: string): Promise<Outcome | undefined> {
  const refused = { isDone: false, text: explainReason(reason, saved.isVote) };
  if (reason !== 'EExpiredTransaction' && reason !== 'EWrongNonce') return refused;
  try {
    const found = await findReceipt(gateway, digest, (saved.height ?? 0) + 1);
    if (found === 'unknown') return { isDone: undefined, text: UNKNOWN_OUTCOME };
    return found === 'absent' ? refused : judge(found, saved);
  } catch {
    // The gateway has fallen silent again, so the next attempt asks anew.
    return undefined;
  }
}

function judge({ reason, cost, height }: Receipt, { done, isVote }: Entry): Outcome {
  if (reason === undefined) return { isDone: true, text: done, height };
  const spent = cost.other > 0n ? `Only the fee of ${formatWal(cost.other)} was spent.` : 'Nothing was spent.';
  return { isDone: false, text: `${explainReason(reason, isVote)} ${spent}`, height };
}
