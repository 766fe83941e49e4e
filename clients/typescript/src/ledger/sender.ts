import { WalrusError } from '../errors.ts';
import type { Signer } from '../options.ts';
import type { LedgerConnection } from './delivery.ts';
import { addressOf } from './ids.ts';
import { findAccount } from './queries.ts';
import { divideAmongTransactions, Transaction } from './transaction.ts';

// Clients that share a signer take turns, because each transaction needs the next nonce.
const turns = new WeakMap<Signer, Promise<unknown>>();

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
    const transactions = divideAmongTransactions(items, commandsEach).map((batch) => {
      const transaction = new Transaction();
      for (const item of batch) add(transaction, item);
      return transaction;
    });
    await this.submitAll(transactions, signal);
  }

  /** Submits transactions in order, until one fails. */
  async submitAll(transactions: readonly Transaction[], signal: AbortSignal | undefined): Promise<void> {
    for (const [index, transaction] of transactions.entries()) {
      try {
        await this.submit(transaction, signal);
      } catch (error) {
        if (error instanceof WalrusError) error.mayHavePaid ||= index > 0;
        throw error;
      }
    }
  }

  async #signAndSend(transaction: Transaction, signal: AbortSignal | undefined): Promise<Uint8Array> {
    // Programs that only store and read never sign, so they do not load this.
    const { signAndSend } = await import('./delivery.ts');
    const { digest, height, reason } = await signAndSend(this.#network, this.#signer, transaction, this.#height, signal);
    this.#height = Math.max(this.#height, height);
    if (reason === undefined) return digest;
    const aborted = new WalrusError('Refused', `The ledger aborted the transaction: ${reason}.`, { reason });
    // An aborted transaction pays its fee.
    aborted.mayHavePaid = true;
    throw aborted;
  }
}
