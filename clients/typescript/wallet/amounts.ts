import { FROST_PER_WAL } from '../src/ledger/holders.ts';

/** Smaller amounts are shown in FROST, as the command shows them. */
const SMALLEST_WAL = 10_000_000n;

/** An amount of WAL as a person types it, in FROST. Undefined if it is no amount that the ledger could hold. */
export function parseWal(text: string): bigint | undefined {
  const [, whole, fraction = ''] = /^(\d{1,10})(?:\.(\d{1,9}))?$/.exec(text.trim()) ?? [];
  return whole === undefined ? undefined : BigInt(whole + fraction.padEnd(9, '0'));
}

/** The exact number of WAL, as an option of the command takes it. */
export function toWalNumber(frost: bigint): string {
  const fraction = (frost % FROST_PER_WAL).toString().padStart(9, '0').replace(/0+$/, '');
  return `${frost / FROST_PER_WAL}${fraction && `.${fraction}`}`;
}

export function formatWal(frost: bigint): string {
  return frost < SMALLEST_WAL ? `${frost.toLocaleString('en-US')} FROST` : `${toWalNumber(frost)} WAL`;
}
