// A signed transaction is saved before it is sent, and stays saved until the ledger has answered. Only those same bytes are ever sent
// again, and the ledger applies them once. They are public, and contain no key.

import type { Bytes } from '../src/encoding/bytes.ts';
import * as json from '../src/encoding/json.ts';
import type { Gateway } from '../src/gateway/gateway.ts';
import type { Action } from './actions.ts';
import { formatWal } from './amounts.ts';
import { type Effects, post } from './effects.ts';
import { explainReason, findLedgerReason } from './words.ts';

const PREFIX = 'walrus-wallet-unanswered:';
const FIRST_PAUSE = 500;
const LONGEST_PAUSE = 30_000;

const entry = json.record({ bytes: json.text, done: json.text, isVote: json.flag });

export interface Outcome {
  /** Undefined if the ledger can no longer tell. */
  readonly isDone: boolean | undefined;
  readonly text: string;
}

/** Saves a transaction, and sends it until it is answered. */
export function send(
  gateway: Gateway,
  signed: { digest: Uint8Array; bytes: Bytes },
  action: Action,
  onSilence: () => void,
): Promise<Outcome> {
  const name = PREFIX + signed.digest.toHex();
  const text = JSON.stringify({ bytes: signed.bytes.toBase64(), done: action.done, isVote: action.isVote ?? false });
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
  for (let pause = FIRST_PAUSE; ; pause = Math.min(2 * pause, LONGEST_PAUSE)) {
    const outcome = await tryToSend(gateway, saved);
    if (outcome) {
      localStorage.removeItem(name);
      return outcome;
    }
    onSilence();
    await new Promise((resolve) => setTimeout(resolve, pause));
  }
}

/** Only the ledger's own answer settles a transaction. Any other error may come from a proxy, after the ledger has applied it. */
async function tryToSend(gateway: Gateway, { bytes, done, isVote }: ReturnType<typeof entry>): Promise<Outcome | undefined> {
  try {
    return judge(await post(gateway, 'transactions', Uint8Array.fromBase64(bytes)), done, isVote);
  } catch (error) {
    const reason = findLedgerReason(error);
    if (reason === undefined) return undefined;
    return { isDone: reason === 'EExpiredTransaction' ? undefined : false, text: explainReason(reason, isVote) };
  }
}

function judge({ reason, cost }: Effects, done: string, isVote: boolean): Outcome {
  if (reason === undefined) return { isDone: true, text: done };
  const spent = cost.other > 0n ? `Only the fee of ${formatWal(cost.other)} was spent.` : 'Nothing was spent.';
  return { isDone: false, text: `${explainReason(reason, isVote)} ${spent}` };
}
