// The Reed-Solomon code that expands a primary sliver of a full blob (data plane 4). The official encoder accepts only whole blobs.

import { batches, itemAt } from '../arrays.ts';

const ORDER = 65_535;
const POLYNOMIAL = 0x1002d;
const CANTOR_BASIS = [
  0x0001, 0xacca, 0x3c0e, 0x163e, 0xc582, 0xed2e, 0x914c, 0x4012, 0x6c98, 0x10d8, 0x6a72, 0xb900, 0xfdb8, 0xfb34, 0xff38, 0x991e,
];
const BLOCK_SIZE = 64;

interface Field {
  readonly logarithms: Uint16Array;
  /** Two periods long, so that a sum of two logarithms needs no remainder. */
  readonly powers: Uint16Array;
}

let field: Field | undefined;

/** Computes `count` recovery symbols. A primary sliver has more than twice as many source symbols, so its code has the high rate. */
export function recoverySymbols(sources: readonly Uint8Array[], count: number): Uint8Array[] {
  const chunkSize = 2 ** Math.ceil(Math.log2(count));
  const newChunk = () => Array.from({ length: chunkSize }, () => new Uint16Array(itemAt(sources, 0).length / 2));
  const [sum, chunk] = [newChunk(), newChunk()];
  for (const [index, symbols] of batches(sources, chunkSize).entries()) {
    for (const [position, elements] of chunk.entries()) unpack(symbols[position], elements);
    interpolate(chunk, (index + 1) * chunkSize);
    for (const [position, elements] of chunk.entries()) add(itemAt(sum, position), elements);
  }
  evaluate(sum);
  return sum.slice(0, count).map(pack);
}

/** The inverse transform of a chunk that begins at position `delta`. */
function interpolate(chunk: readonly Uint16Array[], delta: number): void {
  for (let distance = 1; distance < chunk.length; distance *= 2) {
    for (const [low, high, factor] of butterflies(chunk, distance, delta)) {
      add(high, low);
      addProduct(low, high, factor);
    }
  }
}

function evaluate(chunk: readonly Uint16Array[]): void {
  for (let distance = chunk.length / 2; distance >= 1; distance /= 2) {
    for (const [low, high, factor] of butterflies(chunk, distance, 0)) {
      addProduct(low, high, factor);
      add(high, low);
    }
  }
}

function* butterflies(chunk: readonly Uint16Array[], distance: number, delta: number): Generator<[Uint16Array, Uint16Array, number]> {
  for (let group = 0; group < chunk.length; group += 2 * distance) {
    for (let low = group; low < group + distance; low++) {
      yield [itemAt(chunk, low), itemAt(chunk, low + distance), (group + delta) / distance];
    }
  }
}

function add(target: Uint16Array, source: Uint16Array): void {
  for (let index = 0; index < target.length; index++) target[index] = (target[index] as number) ^ (source[index] as number);
}

function addProduct(target: Uint16Array, source: Uint16Array, factor: number): void {
  if (factor === 0) return;
  field ??= createField();
  const { logarithms, powers } = field;
  const exponent = itemAt(logarithms, factor);
  for (let index = 0; index < target.length; index++) {
    const value = source[index] as number;
    if (value !== 0) target[index] = (target[index] as number) ^ (powers[(logarithms[value] as number) + exponent] as number);
  }
}

/** Each block of a symbol has the low bytes of its elements, and then their high bytes. A missing symbol counts as zeros. */
function unpack(symbol: Uint8Array | undefined, elements: Uint16Array): void {
  elements.fill(0);
  for (let block = 0, index = 0; symbol && block < symbol.length; block += BLOCK_SIZE) {
    const half = Math.min(BLOCK_SIZE, symbol.length - block) / 2;
    for (let low = block; low < block + half; low++) elements[index++] = (symbol[low] as number) | ((symbol[low + half] as number) << 8);
  }
}

function pack(elements: Uint16Array): Uint8Array {
  const symbol = new Uint8Array(2 * elements.length);
  for (let block = 0, index = 0; block < symbol.length; block += BLOCK_SIZE) {
    const half = Math.min(BLOCK_SIZE, symbol.length - block) / 2;
    for (let low = block; low < block + half; low++) {
      const value = elements[index++] as number;
      symbol[low] = value;
      symbol[low + half] = value >> 8;
    }
  }
  return symbol;
}

function createField(): Field {
  const polynomialLogarithms = new Uint16Array(ORDER + 1);
  for (let exponent = 0, power = 1; exponent < ORDER; exponent++) {
    polynomialLogarithms[power] = exponent;
    power = (power << 1) ^ (power >> 15 ? POLYNOMIAL : 0);
  }
  const [polynomials, logarithms, powers] = [new Uint16Array(ORDER + 1), new Uint16Array(ORDER + 1), new Uint16Array(2 * ORDER)];
  for (let value = 1; value <= ORDER; value++) {
    const bit = 31 - Math.clz32(value);
    const polynomial = (polynomials[value ^ (1 << bit)] as number) ^ (CANTOR_BASIS[bit] as number);
    const exponent = polynomialLogarithms[polynomial] as number;
    polynomials[value] = polynomial;
    logarithms[value] = exponent;
    powers[exponent] = value;
  }
  return { logarithms, powers: powers.copyWithin(ORDER, 0, ORDER) };
}
