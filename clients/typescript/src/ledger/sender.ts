import { batches } from '../arrays.ts';
import { BcsReader } from '../encoding/bcs-reader.ts';
import type { Bytes } from '../encoding/bytes.ts';
import { demand, parsing, WalrusError } from '../errors.ts';
import type { Gateway } from '../gateway/gateway.ts';
import type { Signer, WalrusClientOptions } from '../options.ts';
import type { Calendar } from './calendar.ts';
import { addressOf, formatDigest } from './ids.ts';
import { findAccount, getInfo } from './queries.ts';
import { addSalt, MAX_COMMANDS, Transaction } from './transaction.ts';

const MAX_EFFECTS_BYTES = 4 << 20;
const BINARY = { 'Content-Type': 'application/octet-stream', Accept: 'application/octet-stream' };

// Clients that share a signer take turns, because each transaction needs the next nonce.
const turns = new WeakMap<Signer, Promise<unknown>>();

interface LedgerConnection {
  readonly gateway: Gateway;
  readonly options: WalrusClientOptions;
  getState(signal: AbortSignal | undefined): Promise<{ readonly networkId: string; readonly calendar: Calendar }>;
}

/** Signs an account's transactions, and has the gateway order them. */
export class Sender {
  readonly address: string;
  readonly #network: LedgerConnection;
  readonly #signer: Signer;
  #height = 0;

  constructor(network: LedgerConnection, signer: Signer) {
    this.address = addressOf(signer);
    this.#network = network;
    this.#signer = signer;
  }

  /** The height of the last block with one of its transactions. A read that asks for it sees their effects. */
  get height(): number {
    return this.#height;
  }

  async getBalance(signal: AbortSignal | undefined): Promise<bigint> {
    return (await findAccount(this.#network.gateway, this.address, this.#height, signal))?.balance ?? 0n;
  }

  /** Returns the transaction's digest once it has succeeded. */
  submit(transaction: Transaction, signal: AbortSignal | undefined): Promise<Uint8Array> {
    const previous = turns.get(this.#signer) ?? Promise.resolve();
    const turn = previous.then(() => this.#signAndSend(transaction, signal));
    turns.set(
      this.#signer,
      Promise.allSettled([turn]).then(() => undefined),
    );
    return turn;
  }

  /** Submits the commands of all items in order, in as few transactions as possible. An item adds at most `commandsEach`. */
  async submitEach<T>(
    items: readonly T[],
    commandsEach: number,
    add: (transaction: Transaction, item: T) => void,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    for (const [index, batch] of batches(items, Math.floor(MAX_COMMANDS / commandsEach)).entries()) {
      const transaction = new Transaction();
      for (const item of batch) add(transaction, item);
      try {
        await this.submit(transaction, signal);
      } catch (error) {
        if (error instanceof WalrusError) error.mayHavePaid ||= index > 0;
        throw error;
      }
    }
  }

  async #signAndSend(transaction: Transaction, signal: AbortSignal | undefined): Promise<Uint8Array> {
    const { gateway, options } = this.#network;
    for (let attempt = 1; ; attempt++) {
      const [{ networkId, calendar }, { fees }] = await Promise.all([this.#network.getState(signal), getInfo(gateway, signal)]);
      const account = await findAccount(gateway, this.address, this.#height, signal);
      if (!account?.balance) {
        const advice = 'On a development network, `walrus get-wal` supplies some.';
        throw new WalrusError('Refused', `Account ${this.address} has no WAL. ${advice}`, { reason: 'EInsufficientBalance' });
      }
      const header = { networkId, sender: this.address, nonce: account.nonce, expiryEpoch: calendar.epoch + 1, maxFee: options.maxFee };
      const { digest, bytes } = await transaction.sign(addSalt(header, fees?.defaultMaxFee), this.#signer);
      try {
        await this.#send(bytes, digest, signal);
        return digest;
      } catch (error) {
        // A trusted gateway says that another process used the nonce. So the transaction is in no block, and can be signed again.
        const isOvertaken = error instanceof WalrusError && error.reason === 'EWrongNonce' && !error.mayHavePaid;
        if (!isOvertaken || attempt >= gateway.maxAttempts) throw error;
      }
    }
  }

  /** Retries repeat the same bytes, which the ledger applies once. */
  async #send(body: Bytes, digest: Uint8Array, signal: AbortSignal | undefined): Promise<void> {
    const { gateway, options } = this.#network;
    // A refusal settles nothing after an unanswered attempt, which may have reached the ledger, or may still do so.
    let isInDoubt = false;
    try {
      const effects = await gateway.retries(signal).run(async () => {
        try {
          const answer = await gateway.send('v1/ledger/transactions', { method: 'POST', headers: BINARY, body, signal });
          return await answer.bytes(MAX_EFFECTS_BYTES);
        } catch (error) {
          isInDoubt ||= !isRefusal(error);
          throw error;
        }
      });
      isInDoubt = true;
      const { height, reason } = parsing('VerificationFailed', "The gateway's response", () => readOutcome(effects, digest));
      isInDoubt = false;
      this.#height = Math.max(this.#height, height);
      if (reason !== undefined) throw new WalrusError('Refused', `The ledger aborted the transaction: ${reason}.`, { reason });
    } catch (error) {
      if (!(error instanceof WalrusError)) throw error;
      const failure = isInDoubt ? describeDoubt(formatDigest(digest), error) : error;
      // An aborted transaction pays its fee, and an untrusted gateway may deny one that it has ordered.
      const isDistrusted = error.reason === 'EWrongNonce' ? !options.trustGateway : options.trustedGenesis !== undefined;
      failure.mayHavePaid = isInDoubt || isDistrusted || error.status === undefined;
      throw failure;
    }
  }
}

/** Whether an answer says that this attempt had no effect. The effects of an expired transaction are forgotten. */
function isRefusal(error: unknown): boolean {
  if (!(error instanceof WalrusError) || error.reason === 'EExpiredTransaction') return false;
  const status = error.status ?? 0;
  return error.reason === 'LEDGER_JOURNAL_FULL' || (status >= 400 && status < 500 && status !== 408);
}

function describeDoubt(digest: string, cause: WalrusError): WalrusError {
  const advice = `It may have taken effect, or may still do so. The dashboard then shows it at /ledger/transactions/${digest}.`;
  const message = `The outcome of transaction ${digest} is unknown. ${cause.message.replace(/\.$/, '')}. ${advice}`;
  return new WalrusError(cause.code, message, { cause, reason: 'OUTCOME_UNKNOWN' });
}

function readOutcome(effects: Uint8Array, digest: Uint8Array): { height: number; reason: string | undefined } {
  const reader = new BcsReader(effects);
  demand(reader.hash() === digest.toHex(), 'it is about another transaction');
  return { height: reader.u53(), reason: reader.option(() => reader.string()) };
}
