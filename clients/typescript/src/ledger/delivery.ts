import { BcsReader } from '../encoding/bcs-reader.ts';
import type { Bytes } from '../encoding/bytes.ts';
import { demand, parsing, WalrusError } from '../errors.ts';
import type { Gateway } from '../gateway/gateway.ts';
import { sleep } from '../gateway/retries.ts';
import type { Signer, WalrusClientOptions } from '../options.ts';
import type { Calendar } from './calendar.ts';
import { requireReserve } from './holders.ts';
import { addressOf } from './ids.ts';
import { findAccount, getInfo } from './queries.ts';
import { addSalt } from './salt.ts';
import type { Transaction, TransactionHeader } from './transaction.ts';

const MAX_SIGNINGS = 16;
const MAX_EFFECTS_BYTES = 4 << 20;
const BINARY = { 'Content-Type': 'application/octet-stream', Accept: 'application/octet-stream' };
const BASE58 = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz';

export interface LedgerConnection {
  readonly gateway: Gateway;
  readonly options: WalrusClientOptions;
  getState(signal: AbortSignal | undefined): Promise<{ readonly networkId: string; readonly calendar: Calendar }>;
}

/** Signs a transaction with the account's next nonce, and returns its outcome. It was aborted if that has a reason. */
export async function signAndSend(
  network: LedgerConnection,
  signer: Signer,
  transaction: Transaction,
  minHeight: number,
  signal: AbortSignal | undefined,
): Promise<{ digest: Uint8Array; height: number; reason: string | undefined }> {
  const { gateway, options } = network;
  const sender = addressOf(signer);
  for (let attempt = 1; ; attempt++) {
    const [{ networkId, calendar }, { fees }] = await Promise.all([network.getState(signal), getInfo(gateway, signal)]);
    const account = await findAccount(gateway, sender, minHeight, signal);
    if (!account?.balance) {
      const advice = 'On a development network, `walrus get-wal` supplies some.';
      throw new WalrusError('Refused', `Account ${sender} has no WAL. ${advice}`, { reason: 'EInsufficientBalance' });
    }
    // This balance belongs to the nonce, so no other transaction of the account can come in between.
    requireReserve(account.balance, transaction.staked, fees);
    const header = { networkId, sender, nonce: account.nonce, expiryEpoch: calendar.epoch + 1, maxFee: options.maxFee };
    const signed = await transaction.sign(addSalt(header, fees?.defaultMaxFee), signer);
    try {
      return { digest: signed.digest, ...(await deliver(network, signed, header, signal)) };
    } catch (error) {
      // A trusted gateway says that another process used the nonce. So the transaction is in no block, and can be signed again.
      const isOvertaken = error instanceof WalrusError && error.reason === 'EWrongNonce' && !error.mayHavePaid;
      if (!isOvertaken || attempt >= MAX_SIGNINGS) throw error;
    }
    // The pause is random, so that the losers do not meet again.
    await sleep(Math.random() * Math.min(20 << attempt, 500), signal);
  }
}

/** Retries repeat the same bytes, which the ledger applies once. */
async function deliver(
  { gateway, options }: LedgerConnection,
  { bytes: body, digest }: { bytes: Bytes; digest: Uint8Array },
  header: TransactionHeader,
  signal: AbortSignal | undefined,
): Promise<ReturnType<typeof readOutcome>> {
  // A refusal settles nothing after an unanswered attempt, which may have reached the ledger, or may still do so.
  let isInDoubt = false;
  try {
    return await gateway.retries(signal).run(async () => {
      signal?.throwIfAborted();
      try {
        const answer = await gateway.send('v1/ledger/transactions', { method: 'POST', headers: BINARY, body, signal });
        const effects = await answer.bytes(MAX_EFFECTS_BYTES);
        return parsing('VerificationFailed', "The gateway's response", () => readOutcome(effects, digest));
      } catch (error) {
        isInDoubt ||= !isRefusal(error);
        throw error;
      }
    });
  } catch (error) {
    if (isInDoubt) throw describeDoubt(formatDigest(digest), header, error);
    if (!(error instanceof WalrusError)) throw error;
    // An untrusted gateway may deny a transaction that it has ordered.
    error.mayHavePaid = error.reason === 'EWrongNonce' ? !options.trustGateway : options.trustedGenesis !== undefined;
    throw error;
  }
}

/** A transaction's digest in base58, in which each leading zero byte is a digit of its own. */
export function formatDigest(digest: Uint8Array): string {
  let text = '';
  for (let rest = BigInt(`0x${digest.toHex()}`); rest > 0n; rest /= 58n) text = BASE58.charAt(Number(rest % 58n)) + text;
  return '1'.repeat([...digest, 1].findIndex((byte) => byte !== 0)) + text;
}

/**
 * Whether the gateway says that this attempt had no effect. An answer without a reason may come from a proxy that has forwarded the
 * request. The effects of an expired transaction are forgotten.
 */
function isRefusal(error: unknown): boolean {
  if (!(error instanceof WalrusError) || !error.reason || error.reason === 'EExpiredTransaction') return false;
  const status = error.status ?? 0;
  return error.reason === 'LEDGER_JOURNAL_FULL' || (status >= 400 && status < 500 && status !== 408);
}

/** The cause is the last attempt's error, or the reason for a cancellation. */
function describeDoubt(digest: string, { nonce, expiryEpoch }: TransactionHeader, cause: unknown): WalrusError {
  const known = cause instanceof WalrusError ? cause : undefined;
  // A refusal says that the transaction has no effect, which is not known.
  const isDenial = isRefusal(cause) || known?.reason === 'EExpiredTransaction';
  const problem = isDenial || !(cause instanceof Error) ? '' : `${cause.message.replace(/\.$/, '')}. `;
  const message =
    `The outcome of transaction ${digest} is unknown. ${problem}It may have taken effect, or may still do so. ` +
    `An unchanged balance, or "not found" at /ledger/transactions/${digest} in the dashboard, proves nothing until ` +
    `the account's nonce is above ${nonce} or epoch ${expiryEpoch} has ended.`;
  const doubt = new WalrusError(known?.code ?? 'Unavailable', message, { cause, reason: 'OUTCOME_UNKNOWN' });
  doubt.mayHavePaid = true;
  return doubt;
}

function readOutcome(effects: Uint8Array, digest: Uint8Array): { height: number; reason: string | undefined } {
  const reader = new BcsReader(effects);
  demand(reader.hash() === digest.toHex(), 'it is about another transaction');
  return { height: reader.u53(), reason: reader.option(() => reader.string()) };
}
