import type { Hex } from 'viem';

export interface Transaction {
  /** Without it, the transaction deploys a contract. */
  to?: Hex;
  data: Hex;
  value?: bigint;
}

export interface Outcome {
  succeeded: boolean;
  /** The answer, or the error. */
  output: Hex;
  /** Of the whole transaction. */
  gas: bigint;
  created: Hex | undefined;
}

/** An EVM under the rules of osaka. */
export interface Chain {
  /** Runs a transaction in a block of this Unix time. Times may go back. */
  send(transaction: Transaction, time: number): Promise<Outcome>;
  stop(): Promise<void>;
}

export const SENDER = '0x00000000000000000000000000000000000a11ce';
export const BALANCE = 10n ** 24n;
/** The most that a transaction may use (EIP-7825). */
export const GAS_LIMIT = 1n << 24n;
