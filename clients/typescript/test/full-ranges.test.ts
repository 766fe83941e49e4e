import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BlobEncoder } from '@mysten/walrus-wasm';
import { inMemory } from '../src/blobs/content.ts';
import { fullGeometry } from '../src/blobs/geometry.ts';
import { type Bytes, concat } from '../src/encoding/bytes.ts';
import { fromBlobId } from '../src/encoding/ids.ts';
import { EncryptionKey } from '../src/index.ts';
import { assertBytes, failure, flipped } from './support/checks.ts';
import { MemoryGateway } from './support/memory-gateway.ts';
import { Random } from './support/random.ts';
import { type BlobCase, casesOf, generate } from './support/vectors.ts';

const random = new Random('full ranges');

type Digest = { Digest: number[] };
type Encoded = [{ metadata: { V1: { hashes: { primary_hash: Digest; secondary_hash: Digest }[] } } }];

/** Adds a blob with the metadata that the official encoder computes. */
async function add(gateway: MemoryGateway, bytes: Bytes): Promise<string> {
  const { shards } = gateway;
  const blobId = await gateway.add(bytes);
  const { symbolSize, rowSize } = fullGeometry(bytes.length, shards);
  const columnSize = (2 * (rowSize / symbolSize) - shards) * symbolSize;
  const slivers = (size: number) => Array.from({ length: shards }, () => new Uint8Array(uleb(size).length + size + 4));
  using encoder = new BlobEncoder(shards);
  const [{ metadata }] = encoder.encode(bytes, slivers(rowSize), slivers(columnSize)) as Encoded;
  const pairs = metadata.V1.hashes.map((pair) => Uint8Array.from([1, ...pair.primary_hash.Digest, 1, ...pair.secondary_hash.Digest]));
  const typeAndSize = Buffer.alloc(9, 1);
  typeAndSize.writeBigUInt64LE(BigInt(bytes.length), 1);
  gateway.metadata.set(blobId, concat([fromBlobId(blobId), Uint8Array.of(0), typeAndSize, uleb(shards), ...pairs]));
  return blobId;
}

function uleb(value: number): Bytes {
  return value < 128 ? Uint8Array.of(value) : concat([Uint8Array.of(value | 128), uleb(value >> 7)]);
}

// The sizes give symbols of 2 bytes, of whole blocks of 64 bytes, and of blocks with a remainder.
for (const [shards, size] of [
  [4, 12],
  [4, 384],
  [6, 9001],
  [7, 1000],
  [10, 100_000],
  [13, 5760],
  [22, 70_001],
  [100, 160_000],
  [301, 100_000],
] as const) {
  test(`a range of a full blob of ${size} bytes on ${shards} shards fetches only its slivers`, async () => {
    const [gateway, bytes] = [new MemoryGateway(shards), random.bytes(size)];
    const blobId = await add(gateway, bytes);
    const { rowSize } = fullGeometry(size, shards);
    for (const [offset, length, slivers] of [
      [0, 1, 1],
      [rowSize - 1, 2, 2],
      [rowSize, 3, 1],
      [size - 1, 99, 1],
      [size, 1, 0],
      [1, 0, 0],
    ] as const) {
      gateway.sentBytes = 0;
      assertBytes(await gateway.client().read(blobId, { offset, length }), bytes.subarray(offset, offset + length));
      assert.ok(gateway.sentBytes <= slivers * rowSize, `${gateway.sentBytes} bytes for ${length} at ${offset}`);
    }
  });
}

test('every byte of the blobs in the vectors can be read with the metadata that a gateway sends', async () => {
  for (const item of casesOf<BlobCase & { metadata_bcs_hex: string }>('blobs-full.json')) {
    const [gateway, bytes] = [new MemoryGateway(item.n_shards), Uint8Array.from(generate(item.generator, item.size))];
    gateway.blobs.set(item.blob_id, bytes);
    gateway.metadata.set(item.blob_id, concat([fromBlobId(item.blob_id), Uint8Array.fromHex(item.metadata_bcs_hex)]));
    const length = Math.max(Math.floor(item.size / 2), 1);
    for (let offset = 0; offset <= item.size; offset += length) {
      assertBytes(await gateway.client().read(item.blob_id, { offset, length }), bytes.subarray(offset, offset + length));
    }
  }
});

test('a changed, shortened or shifted sliver is never passed on', async () => {
  const gateway = new MemoryGateway(10);
  // The reader pads a sliver with zeros, so only its length can show that these are missing.
  const bytes = concat([random.bytes(9990), new Uint8Array(10)]);
  const blobId = await add(gateway, bytes);
  const { rowSize } = fullGeometry(bytes.length, gateway.shards);
  const changed = [3 * rowSize, 9000, bytes.length - 1].map((index) => flipped(bytes, index));
  const shifted = concat([bytes.subarray(0, rowSize), bytes]);
  for (const lie of [...changed, bytes.slice(0, -1), bytes.slice(0, rowSize), shifted, new Uint8Array()]) {
    gateway.blobs.set(blobId, lie);
    await failure(gateway.client().openRead(blobId, { offset: 9000, length: 1 }), 'VerificationFailed', /from offset/);
  }
});

test("no byte of a full blob's metadata can be changed, added or removed to pass other bytes", async () => {
  const [gateway, bytes] = [new MemoryGateway(), random.bytes(400)];
  const [blobId, otherId] = [await add(gateway, bytes), await add(gateway, flipped(bytes, 0))];
  const [real, other] = [gateway.metadata.get(blobId) ?? assert.fail(), gateway.metadata.get(otherId) ?? assert.fail()];
  gateway.blobs.set(blobId, flipped(bytes, 0));
  const renamed = concat([fromBlobId(blobId), other.subarray(32)]);
  const lies = [...real.keys()].map((index) => flipped(real, index));
  for (const lie of [...lies, other, renamed, real.slice(0, -1), concat([real, Uint8Array.of(0)])]) {
    gateway.metadata.set(blobId, lie);
    await failure(gateway.client().read(blobId, { length: 1 }), 'VerificationFailed');
  }
});

test('a gateway that misstates the shards cannot shift the slivers', async () => {
  const [honest, lying, bytes] = [new MemoryGateway(7), new MemoryGateway(8), random.bytes(4000)];
  const blobId = await add(honest, bytes);
  const real = honest.metadata.get(blobId) ?? assert.fail();
  lying.blobs.set(blobId, bytes);
  for (const lie of [real, concat([real.with(42, 8), new Uint8Array(66).with(0, 1).with(33, 1)])]) {
    lying.metadata.set(blobId, lie);
    await failure(lying.client().read(blobId, { length: 1 }), 'VerificationFailed', /metadata/);
  }
});

test('a full blob is verified as a whole if most of it is wanted, or if its metadata is missing', async () => {
  const [gateway, bytes] = [new MemoryGateway(10), random.bytes(10_000)];
  const blobId = await add(gateway, bytes);
  gateway.blobs.set(blobId, flipped(bytes, 9999));
  assertBytes(await gateway.client().read(blobId, { length: 5000 }), bytes.subarray(0, 5000));
  await failure(gateway.client().read(blobId, { length: 5001 }), 'VerificationFailed');
  gateway.metadata.clear();
  await failure(gateway.client().read(blobId, { length: 1 }), 'VerificationFailed');
});

test('a range of an encrypted full blob fetches only the slivers of its header and its chunk', async () => {
  const [gateway, encryption, content] = [new MemoryGateway(31), EncryptionKey.generate(), random.bytes(1_000_000)];
  const source = await encryption.encrypt(inMemory(content), 'key', undefined);
  const blobId = await add(gateway, await source.read(0, source.size));
  assertBytes(await gateway.client({ encryption }).read(blobId, { offset: 540_000, length: 10 }), content.subarray(540_000, 540_010));
  assert.ok(gateway.sentBytes <= 3 * fullGeometry(source.size, gateway.shards).rowSize);
});
