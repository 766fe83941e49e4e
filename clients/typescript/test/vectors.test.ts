import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FILE_TYPES } from '../src/blobs/file-types.ts';
import { encodedLength, maxBlobSize, storageUnits } from '../src/blobs/geometry.ts';
import { compareBlobIds, fromBlobId, isBlobId, toBlobId } from '../src/encoding/ids.ts';
import { FormatError } from '../src/errors.ts';
import { deriveBlobId } from '../src/ledger/ids.ts';
import { apportion, shardCap } from '../src/proofs/apportion.ts';
import { requireQuorum, requireSignature } from '../src/proofs/committee.ts';
import { readText, readVectors } from './support/repository.ts';
import { type BlobCase, casesOf, checkBlobId, isSmall } from './support/vectors.ts';

test('blob ids follow from their content', async () => {
  for (const item of casesOf('blobs.json', isSmall)) await checkBlobId(item);
});

test('blob ids follow from their root hash', () => {
  for (const item of casesOf<BlobCase>('blobs.json'))
    assert.equal(deriveBlobId(item.size, Uint8Array.fromHex(item.root_hash)), item.blob_id);
});

test('blob ids have their text form, and the order of their bytes', () => {
  const cases = ['ids.json', 'blobs.json'].flatMap((name) => casesOf<{ blob_id: string; blob_id_hex: string }>(name));
  for (const { blob_id, blob_id_hex } of cases) {
    assert.ok(isBlobId(blob_id));
    assert.equal(toBlobId(Uint8Array.fromHex(blob_id_hex)), blob_id);
    assert.equal(fromBlobId(blob_id).toHex(), blob_id_hex);
  }
  const sorted = cases.map((item) => item.blob_id).sort(compareBlobIds);
  assert.deepEqual(
    sorted.map((id) => fromBlobId(id).toHex()),
    cases.map((item) => item.blob_id_hex).sort(),
  );
});

test('sizes follow from the number of shards', () => {
  type Case = { n_shards: number; max_blob_size: number; sizes: { size: number; encoded_length: number; storage_units: number }[] };
  for (const { n_shards, max_blob_size, sizes } of casesOf<Case>('params.json')) {
    assert.equal(maxBlobSize(n_shards), max_blob_size);
    for (const { size, encoded_length, storage_units } of sizes) {
      assert.equal(encodedLength(size, n_shards), encoded_length);
      assert.equal(storageUnits(BigInt(encoded_length)), BigInt(storage_units));
    }
  }
});

test('stakes get their shards', () => {
  type Case = {
    kind: string;
    given: { nShards: number; nNodes: number; stakes: string[] };
    expect: { shards?: number[]; maxShardsPerNode?: number };
  };
  for (const { given, expect } of casesOf<Case>('control-plane/apportionment.json', (item) => item.kind === 'apportion')) {
    const run = () => apportion(given.stakes.map(BigInt), given.nShards);
    if (expect.shards) assert.deepEqual(run(), expect.shards);
    else assert.throws(run, FormatError);
  }
  for (const { given, expect } of casesOf<Case>('control-plane/apportionment.json', (item) => item.kind === 'cap')) {
    assert.equal(shardCap(given.nNodes, given.nShards), expect.maxShardsPerNode);
  }
});

test('a quorum has more than two thirds of the shards', () => {
  type Case = { kind: string; given: { n: number }; expect: { minQuorum: number } };
  for (const { given, expect } of casesOf<Case>('control-plane/quorum.json', (item) => item.kind === 'thresholds')) {
    const signedBy = (weight: number) => requireQuorum([{ weight }, { weight: given.n - weight }], Uint8Array.of(1));
    assert.deepEqual(signedBy(expect.minQuorum), [{ weight: expect.minQuorum }]);
    assert.throws(() => signedBy(expect.minQuorum - 1), /not a quorum/);
  }
});

test('a bitmap names signers of the committee only', () => {
  type Case = { given: { level?: string; weights: number[]; signers: number[]; bitmapHex: string }; expect: { accepted?: boolean } };
  for (const { given, expect } of casesOf<Case>('control-plane/quorum.json', (item) => item.given.level === 'quorum')) {
    const members = given.weights.map((weight, index) => ({ weight, index }));
    const run = () => requireQuorum(members, Uint8Array.fromHex(given.bitmapHex)).map((member) => member.index);
    if (expect.accepted) assert.deepEqual(run(), given.signers);
    else assert.throws(run, FormatError);
  }
  assert.throws(() => requireQuorum([{ weight: 1 }], Uint8Array.of(0b11)), /not in the committee/);
});

test('signatures and certificates are checked', () => {
  type Signed = { public_key: string; message_hex: string; signature: string };
  type Certified = { member_public_keys: string[]; signers: number[]; message_hex: string; aggregate_signature: string };
  const { bls, certificates } = readVectors<{ bls: { sign: Signed[]; verify_negative: Signed[] }; certificates: Certified[] }>(
    'messages.json',
  );
  const check = (item: Signed) =>
    requireSignature([item.public_key], Uint8Array.fromHex(item.message_hex), Uint8Array.fromHex(item.signature));
  for (const item of bls.sign) check(item);
  for (const item of bls.verify_negative) assert.throws(() => check(item), FormatError);
  for (const { member_public_keys, signers, message_hex, aggregate_signature } of certificates) {
    const keys = member_public_keys.filter((_, index) => signers.includes(index));
    requireSignature(keys, Uint8Array.fromHex(message_hex), Uint8Array.fromHex(aggregate_signature));
    assert.throws(
      () => requireSignature(keys.slice(1), Uint8Array.fromHex(message_hex), Uint8Array.fromHex(aggregate_signature)),
      FormatError,
    );
  }
});

test('the types of extensions are those of the .NET client', () => {
  const rows = readText('src/Walrus.Client/Quilts/FileTypes.cs').matchAll(/\["\.(\w+)"\] = "([^"]+)"/g);
  assert.deepEqual(FILE_TYPES, new Map([...rows].map(([, extension, type]) => [extension, type])));
});
