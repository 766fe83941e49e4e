// Sizes that follow from a network's number of shards (data plane 1, 2 and 9).

export const MIN_SHARDS = 4;
export const MAX_SHARDS = 1000;

const MAX_SYMBOL_SIZE = 65_534;
const MAX_COMPACT_SYMBOL_SIZE = 1022;

function sourceSymbols(shards: number): [primary: number, secondary: number] {
  const faulty = Math.floor((shards - 1) / 3);
  return [shards - 2 * faulty, shards - faulty];
}

export function maxBlobSize(shards: number): number {
  const [primary, secondary] = sourceSymbols(shards);
  return primary * secondary * MAX_SYMBOL_SIZE;
}

/** The space that a blob takes on all nodes together. */
export function encodedLength(size: number, shards: number): number {
  const [primary, secondary] = sourceSymbols(shards);
  return shards * ((primary + secondary) * fullGeometry(size, shards).symbolSize + 64 * shards + 32);
}

/** Returns the sizes of a full blob's symbols and rows. Its rows are its first primary slivers. */
export function fullGeometry(size: number, shards: number) {
  const [primary, secondary] = sourceSymbols(shards);
  const symbolSize = 2 * Math.ceil(Math.max(size, 1) / (2 * primary * secondary));
  return { symbolSize, rowSize: secondary * symbolSize };
}

/** Returns the number of rows in a compact or balanced blob, and the sizes of its symbols and rows (specification: compact 1.1). */
export function compactGeometry(size: number, shards: number, isBalanced = false) {
  const [primary, secondary] = sourceSymbols(shards);
  const sourceColumns = isBalanced ? Math.max(Math.floor((31 * shards) / 64), primary) : secondary;
  const rows = Math.ceil(Math.max(size, 1) / (MAX_COMPACT_SYMBOL_SIZE * sourceColumns));
  const symbolSize = 2 * Math.ceil(Math.max(size, 1) / (2 * rows * sourceColumns));
  return { rows, symbolSize, rowSize: sourceColumns * symbolSize };
}

/** Storage is priced by started mebibytes. */
export function storageUnits(length: bigint): bigint {
  return (length + (1n << 20n) - 1n) >> 20n;
}
