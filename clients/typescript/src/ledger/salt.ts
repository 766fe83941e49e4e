import type { TransactionHeader } from './transaction.ts';

/** A highest fee from this amount up has enough values to serve as a salt. */
export const LEAST_VARIED_FEE = 1_000_000n;

/**
 * Makes a transaction differ from that of another process with the same commands and nonce (ledger format 2). Equal bytes would be
 * applied once, and both senders would take that one outcome for their own. Only a network that charges fees has a default highest fee.
 */
export function addSalt(header: TransactionHeader, defaultMaxFee: bigint | undefined): TransactionHeader {
  const salt = new Uint8Array(32);
  crypto.getRandomValues(salt.subarray(0, 16));
  const limit = header.maxFee ?? defaultMaxFee ?? 0n;
  if (defaultMaxFee === undefined || limit < LEAST_VARIED_FEE) return { ...header, salt };
  // Varying the highest fee keeps a renewal in its lane, which one more command would not.
  return { ...header, maxFee: limit - (new DataView(salt.buffer).getBigUint64(0) % (limit / 100n)) };
}
