// node scripts/compact-vectors.js [balanced]: prints tests/vectors/compact.json or balanced.json. It follows docs/spec/compact.md and
// shares no code with the encoder. It multiplies by the code's generator matrix, whereas the encoder uses fast transforms.
import { createHash } from 'node:crypto';
import { blake2b } from '@noble/hashes/blake2.js';

const IS_BALANCED = process.argv[2] === 'balanced';
const TYPE = IS_BALANCED ? 65 : 64;
const MAX_SYMBOL_SIZE = 1022;
const PICKS = 12;
const ORDER = 65_535;
const CANTOR_BASIS = '0001 ACCA 3C0E 163E C582 ED2E 914C 4012 6C98 10D8 6A72 B900 FDB8 FB34 FF38 991E';

const times = (count, make) => Array.from({ length: count }, (_, index) => make(index));
const join = (...parts) => Buffer.concat(parts.map((part) => Buffer.from(part)));
const hash = (...parts) => Buffer.from(blake2b(join(...parts), { dkLen: 32 }));
const hex = (bytes) => bytes.toString('hex');
const sha256 = (bytes) => createHash('sha256').update(bytes).digest('hex');
const littleEndian = (value, length) => times(length, (index) => Math.floor(value / 256 ** index) % 256);
const uleb = (value) => (value < 128 ? [value] : [128 | (value % 128), ...uleb(value >> 7)]);

function buildField() {
  const polynomialLog = [];
  for (let power = 0, state = 1; power < ORDER; power++) {
    polynomialLog[state] = power;
    state = state & 0x8000 ? (state << 1) ^ 0x1002d : state << 1;
  }
  let polynomials = [0];
  for (const element of CANTOR_BASIS.split(' ')) {
    polynomials = polynomials.concat(polynomials.map((value) => value ^ Number.parseInt(element, 16)));
  }
  const log = Uint16Array.from(polynomials, (polynomial) => polynomialLog[polynomial]);
  const exp = new Uint16Array(ORDER);
  for (let value = 1; value <= ORDER; value++) exp[log[value]] = value;
  return { log, exp };
}

const { log, exp } = buildField();

function measure(shards, size) {
  const faulty = Math.floor((shards - 1) / 3);
  const sources = IS_BALANCED ? Math.max(Math.floor((31 * shards) / 64), shards - 2 * faulty) : shards - faulty;
  const rows = Math.ceil(Math.max(size, 1) / (sources * MAX_SYMBOL_SIZE));
  const symbolSize = 2 * Math.ceil(Math.max(size, 1) / (2 * rows * sources));
  const encodedSize = shards * rows * symbolSize + Math.min(shards, 16) * 32 * (shards + rows + 1);
  return { sources, rows, symbolSize, encodedSize };
}

function addMultiple(sum, symbol, factorLog) {
  for (let block = 0; block < symbol.length; block += 64) {
    const half = Math.min(64, symbol.length - block) / 2;
    for (let low = block; low < block + half; low++) {
      const value = symbol[low] | (symbol[low + half] << 8);
      const product = value === 0 ? 0 : exp[(log[value] + factorLog) % ORDER];
      sum[low] ^= product & 255;
      sum[low + half] ^= product >> 8;
    }
  }
}

function extend(symbols, shards) {
  const recoveries = shards - symbols.length;
  const [sourceBits, recoveryBits] = [symbols.length, recoveries].map((count) => Math.ceil(Math.log2(count)));
  const isHighRate = sourceBits > recoveryBits || (sourceBits === recoveryBits && symbols.length <= recoveries);
  const bits = isHighRate ? recoveryBits : sourceBits;
  const parity = times(recoveries, (recovery) => {
    const sum = Buffer.alloc(symbols[0].length);
    for (const [source, symbol] of symbols.entries()) {
      const [position, other] = isHighRate ? [2 ** bits + source, recovery] : [2 ** bits + recovery, source];
      addMultiple(sum, symbol, log[position >> bits] - log[position ^ other] + ORDER);
    }
    return sum;
  });
  return [...symbols, ...parity];
}

function parentsOf(nodes) {
  return times(Math.ceil(nodes.length / 2), (index) => hash([1], nodes[2 * index], nodes[2 * index + 1] ?? Buffer.alloc(32)));
}

function rootOf(nodes) {
  return nodes.length === 1 ? nodes[0] : rootOf(parentsOf(nodes));
}

function pathOf(nodes, index) {
  if (nodes.length === 1) return [];
  const sibling = nodes[index ^ 1];
  return [sibling ? join([1], sibling) : [0], ...pathOf(parentsOf(nodes), index >> 1)];
}

function generate(size) {
  let state = size + 1;
  return Buffer.alloc(size).map(() => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return state;
  });
}

function encode(shards, size) {
  const { sources, rows, symbolSize } = measure(shards, size);
  const padded = Buffer.concat([generate(size)], rows * sources * symbolSize);
  const symbols = times(rows * sources, (index) => padded.subarray(index * symbolSize, (index + 1) * symbolSize));
  const matrix = times(rows, (row) => extend(symbols.slice(row * sources, (row + 1) * sources), shards));
  const leaves = matrix.map((row) => row.map((symbol) => hash([0], symbol)));
  const columnRoots = times(shards, (column) => rootOf(leaves.map((row) => row[column])));
  const rowHashes = leaves.map((row) => hash([0], ...row.slice(0, sources)));
  return {
    id: hash([TYPE], littleEndian(size, 8), rootOf([...columnRoots, ...rowHashes])),
    metadata: join([0, TYPE], littleEndian(size, 8), uleb(shards), ...columnRoots, uleb(rows), ...rowHashes),
    columns: times(shards, (column) => matrix.map((row) => row[column])),
  };
}

function describeSizes(shards, size) {
  const { rows, symbolSize, encodedSize } = measure(shards, size);
  return { n_shards: shards, size, rows, symbol_size: symbolSize, encoded_size: encodedSize };
}

function describeBlob(shards, size) {
  const { id, metadata, columns } = encode(shards, size);
  return {
    ...describeSizes(shards, size),
    generator: { kind: 'xorshift32', seed: size + 1 },
    blob_id: id.toString('base64url'),
    metadata_sha256: sha256(metadata),
    columns_sha256: sha256(Buffer.concat(columns.flat())),
  };
}

function pick(seed, blobs, shard, index) {
  const draw = hash('wal-pos/2/pick', seed, littleEndian(shard, 2), [index]);
  const blob = blobs[Number(draw.readBigUInt64LE(0) % BigInt(blobs.length))];
  const shards = blob.columns.length;
  const rotation = Number(BigInt(`0x${hex(blob.id)}`) % BigInt(shards));
  const column = blob.columns[(shards + shard - rotation) % shards];
  const row = Number(draw.readBigUInt64LE(8) % BigInt(column.length));
  const leaves = column.map((symbol) => hash([0], symbol));
  const path = pathOf(leaves, row);
  return { symbol: join(uleb(column[row].length), column[row]), path: join(uleb(path.length), ...path) };
}

// Describes one shard's answer in a round that samples only compact blobs, so that the pairwise answers cover no values.
function describeChallenge(shards, sizes, shard) {
  const seed = hash(`seed ${shard}`);
  const blobs = sizes.map((size) => encode(shards, size)).sort((one, other) => Buffer.compare(one.id, other.id));
  const picks = times(PICKS, (index) => pick(seed, blobs, shard, index));
  const symbolsHash = hash('wal-pos/2/symbols', seed, littleEndian(shard, 2), ...picks.map(({ symbol }) => symbol));
  const pair = (other) => join(littleEndian(Math.min(shard, other), 2), littleEndian(Math.max(shard, other), 2));
  const answers = times(shards, (other) => hash('wal-pos/2/answer', seed, pair(other)));
  return {
    n_shards: shards,
    sizes,
    shard,
    seed: hex(seed),
    commitment: hex(hash('wal-pos/2/commitment', ...answers, symbolsHash)),
    response_sha256: sha256(join(...answers, symbolsHash, ...picks.flatMap(({ symbol, path }) => [symbol, path]))),
  };
}

const forSizes = (describe, sizesByShards) =>
  Object.entries(sizesByShards).flatMap(([shards, sizes]) => sizes.map((size) => describe(Number(shards), size)));

const compactSizes = {
  4: [0, 7, 393_204],
  7: [333, 46_000],
  10: [0, 1, 14, 15, 7154, 7155, 57_232, 57_233, 500_000],
  12: [20_000],
  100: [150_000],
  301: [0, 100_000, 205_422, 205_423, 1_000_000],
  1000: [1, 700_000],
};

// These cover both rates of the code, the lower limit of k, and both sides of a row's end.
const balancedSizes = {
  4: [0, 7, 393_204],
  5: [9000],
  6: [9000],
  7: [333, 46_000],
  9: [20_000],
  10: [0, 1, 8, 9, 4088, 4089, 32_704, 32_705, 500_000],
  12: [20_000],
  66: [100_000],
  100: [150_000],
  301: [0, 100_000, 148_190, 148_191, 1_000_000],
  1000: [1, 700_000],
};

const name = IS_BALANCED ? 'Balanced' : 'Compact';
const vectors = {
  description: `${name} blobs (docs/spec/compact.md), as printed by clients/typescript/scripts/compact-vectors.js.`,
  sizes: forSizes(describeSizes, { 10: [1_834_952], 301: [8_388_608, 1_330_405_734], 1000: [8_388_608, 14_599_533_452] }),
  blobs: forSizes(describeBlob, IS_BALANCED ? balancedSizes : compactSizes),
  challenges: [describeChallenge(10, [1, 7155, 57_233], 3), describeChallenge(301, [0, 100_000], 300)],
};
process.stdout.write(`${JSON.stringify(vectors, null, 1)}\n`);
