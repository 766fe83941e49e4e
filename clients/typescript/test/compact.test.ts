import assert from 'node:assert/strict';
import { test } from 'node:test';
import { batches, itemAt } from '../src/arrays.ts';
import { matchesContent, parseCompactMetadata } from '../src/blobs/compact-metadata.ts';
import { inMemory } from '../src/blobs/content.ts';
import { compactGeometry } from '../src/blobs/geometry.ts';
import { type Bytes, concat } from '../src/encoding/bytes.ts';
import { ledgerHash } from '../src/encoding/hashes.ts';
import { fromBlobId, toBlobId } from '../src/encoding/ids.ts';
import { EncryptionKey } from '../src/index.ts';
import { assertBytes, failure, flipped } from './support/checks.ts';
import { MemoryGateway } from './support/memory-gateway.ts';
import { Random } from './support/random.ts';
import { readVectors } from './support/repository.ts';

const random = new Random('compact');
const ZEROS = new Uint8Array(32);
const leaf = (...parts: Uint8Array[]) => ledgerHash(Uint8Array.of(0), ...parts);

function rootOf(nodes: Uint8Array[]): Uint8Array {
  if (nodes.length === 1) return itemAt(nodes, 0);
  return rootOf(batches(nodes, 2).map(([left = ZEROS, right = ZEROS]) => ledgerHash(Uint8Array.of(1), left, right)));
}

/**
 * Returns the hashes for a compact blob's metadata: one root per column, then one hash per row. The column roots are just random bytes,
 * because reads check data only against the row hashes. Tests on a real network use real roots.
 */
function hashesOf(bytes: Bytes, shards: number): Uint8Array[] {
  const { rows, symbolSize, rowSize } = compactGeometry(bytes.length, shards);
  const padded = [...concat([bytes, new Uint8Array(rows * rowSize - bytes.length)])];
  const rowHashes = batches(padded, rowSize).map((row) => leaf(...batches(row, symbolSize).map((symbol) => leaf(Uint8Array.from(symbol)))));
  return [...Array.from({ length: shards }, () => random.bytes(32)), ...rowHashes];
}

function add(gateway: MemoryGateway, bytes: Bytes, hashes = hashesOf(bytes, gateway.shards)): string {
  const typeAndSize = Buffer.alloc(9, 64);
  typeAndSize.writeBigUInt64LE(BigInt(bytes.length), 1);
  const blobId = toBlobId(ledgerHash(typeAndSize, rootOf(hashes)));
  const vectors = [hashes.slice(0, gateway.shards), hashes.slice(gateway.shards)].flatMap((some) => [Uint8Array.of(some.length), ...some]);
  gateway.metadata.set(blobId, concat([fromBlobId(blobId), Uint8Array.of(0), typeAndSize, ...vectors]));
  gateway.blobs.set(blobId, bytes);
  return blobId;
}

for (const encoding of ['compact', 'balanced']) {
  test(`the geometry of ${encoding} blobs matches the vectors`, () => {
    type Case = { n_shards: number; size: number; rows: number; symbol_size: number };
    const { sizes, blobs } = readVectors<{ sizes: Case[]; blobs: Case[] }>(`${encoding}.json`);
    for (const vector of [...sizes, ...blobs]) {
      const { rows, symbolSize } = compactGeometry(vector.size, vector.n_shards, encoding === 'balanced');
      assert.deepEqual([rows, symbolSize], [vector.rows, vector.symbol_size]);
    }
  });
}

test('metadata with the right row hashes and the roots of other columns does not match the content', () => {
  const [gateway, bytes] = [new MemoryGateway(), random.bytes(30_000)];
  const blobId = add(gateway, bytes);
  const metadata = parseCompactMetadata(gateway.metadata.get(blobId) ?? ZEROS, blobId, gateway.shards);
  assert.ok(metadata);
  assert.equal(matchesContent(metadata, bytes), false);
});

test('a range of a compact blob fetches only its rows', async () => {
  const gateway = new MemoryGateway();
  const walrus = gateway.client();
  for (const bytes of [0, 1, 3066, 3067, 10_001].map((size) => random.bytes(size))) {
    const blobId = add(gateway, bytes);
    const { rowSize } = compactGeometry(bytes.length, gateway.shards);
    assertBytes(await walrus.read(blobId), bytes);
    for (const offset of [0, rowSize - 1, rowSize, bytes.length, 99_999]) {
      for (const length of [0, 1, 2, rowSize]) {
        gateway.sentBytes = 0;
        assertBytes(await walrus.read(blobId, { offset, length }), bytes.subarray(offset, offset + length));
        assert.ok(gateway.sentBytes <= Math.min(length, 2) * rowSize);
      }
    }
  }
});

test('a changed, shortened or shifted row is never passed on', async () => {
  const gateway = new MemoryGateway();
  // End the blob with zeros, to test that the reader checks a response's length. The reader pads each row with zeros before hashing it, so
  // the hash alone cannot reveal that trailing zeros are missing.
  const bytes = concat([random.bytes(9990), new Uint8Array(10)]);
  const blobId = add(gateway, bytes);
  const { rowSize } = compactGeometry(bytes.length, gateway.shards);
  const changed = [0, rowSize - 1, rowSize, bytes.length - 1].map((index) => flipped(bytes, index));
  for (const lie of [...changed, bytes.slice(0, -1), bytes.slice(0, rowSize), bytes.slice(rowSize), new Uint8Array()]) {
    gateway.blobs.set(blobId, lie);
    await failure(gateway.client().read(blobId), 'VerificationFailed', /do not match blob/);
  }
  gateway.blobs.set(blobId, flipped(bytes, rowSize + 5));
  await failure(gateway.client().openRead(blobId, { offset: rowSize, length: 1 }), 'VerificationFailed');
  assertBytes(await gateway.client().read(blobId, { length: rowSize }), bytes.subarray(0, rowSize));
});

test('no byte of the metadata can be changed, added or removed', async () => {
  const gateway = new MemoryGateway();
  const blobId = add(gateway, random.bytes(4000));
  const real = gateway.metadata.get(blobId) ?? assert.fail();
  const lies = [...real.keys()].map((index) => flipped(real, index));
  for (const lie of [...lies, real.slice(0, -1), concat([real, Uint8Array.of(0)]), new Uint8Array(100_000)]) {
    gateway.metadata.set(blobId, lie);
    await failure(gateway.client().read(blobId), 'VerificationFailed');
  }
});

test('a gateway that overstates the shards cannot shift the rows', async () => {
  // The lying gateway claims seven shards instead of six, so its metadata needs one more hash. It appends an all-zero hash, which does not
  // change the Merkle root.
  const [honest, lying] = [new MemoryGateway(6), new MemoryGateway(7)];
  const bytes = random.bytes(15_000);
  const hashes = hashesOf(bytes, 6);
  const shifted = concat([bytes.subarray(5000), new Uint8Array(5000)]);
  const blobId = add(honest, bytes, hashes);
  assert.equal(add(lying, shifted, [...hashes, ZEROS]), blobId);
  await failure(lying.client().read(blobId, { length: 10 }), 'VerificationFailed', /last row/);
});

test('a range of an encrypted compact blob is checked without fetching all of it', async () => {
  const gateway = new MemoryGateway(10);
  const encryption = EncryptionKey.generate();
  const content = random.bytes(300_000);
  const source = await encryption.encrypt(inMemory(content), 'key', undefined);
  const blobId = add(gateway, await source.read(0, source.size));
  assertBytes(await gateway.client({ encryption }).read(blobId, { offset: 140_000, length: 10 }), content.subarray(140_000, 140_010));
  assert.ok(gateway.sentBytes < 100_000);
});

test('a compact blob is not the root of a collection', async () => {
  const gateway = new MemoryGateway();
  const { bytes } = await gateway.addCollection({ a: 'a' });
  await failure(gateway.client().collections.open(add(gateway, bytes)), 'InvalidCollection', /is compact/);
});

test('an encoding that the network has not adopted and an unknown one are refused before anything is sent', async () => {
  const walrus = new MemoryGateway().client();
  await failure(walrus.store('a', { encoding: 'compact' }), 'Refused', /has adopted compact blobs/);
  await failure(walrus.collections.publish({ a: 'a' }, { encoding: 'compact' }), 'Refused', /has adopted compact blobs/);
  await assert.rejects(walrus.store('a', { encoding: 'Compact' as never }), /'full', 'balanced' or 'compact'/);
  await assert.rejects(walrus.collections.publish({ a: 'a' }, { encoding: 'RS2' as never }), /'full', 'balanced' or 'compact'/);
});
