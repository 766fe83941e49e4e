// Amounts as people read and type them. The command and the dashboard follow the same vectors, tests/vectors/amounts.json.

export const FROST_PER_WAL = 1_000_000_000n;

/** Smaller amounts are shown in FROST. */
const SMALLEST_WAL = 10_000_000n;

/** A comma must separate thousands, so that a decimal comma, as in 1,5 or 0,500, is refused. */
const AMOUNT = /^(\d+|[1-9]\d{0,2}(?:,\d{3})+)(?:(?:\.(\d{1,9}))? *(?:WAL)?| *(FROST))$/i;

/** Reads WAL, or FROST if the text says so, and returns FROST. Undefined if it is no amount that the ledger could hold. */
export function parseWal(text: string): bigint | undefined {
  const [, whole, fraction = '', isFrost] = AMOUNT.exec(text.trim()) ?? [];
  if (whole === undefined) return undefined;
  const frost = BigInt(whole.replaceAll(',', '') + (isFrost ? '' : fraction.padEnd(9, '0')));
  return frost < 2n ** 64n ? frost : undefined;
}

/** The exact amount with its unit, such as "2,100 FROST" or "1,000.5 WAL". */
export function formatWal(frost: bigint): string {
  if (frost > 0n && frost < SMALLEST_WAL) return `${frost.toLocaleString('en-US')} FROST`;
  const fraction = (frost % FROST_PER_WAL).toString().padStart(9, '0').replace(/0+$/, '');
  return `${(frost / FROST_PER_WAL).toLocaleString('en-US')}${fraction && `.${fraction}`} WAL`;
}

/** The amount as one word that no shell changes, for an option of the command. */
export function toWalArgument(frost: bigint): string {
  return formatWal(frost).replace(/,| WAL| /g, '');
}
