import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concat, utf8 } from '../src/encoding/bytes.ts';
import { ledgerHash } from '../src/encoding/hashes.ts';
import { toBlobId } from '../src/encoding/ids.ts';
import { requireEvidence } from '../src/proofs/evidence.ts';
import { parseGenesis, verifyProof } from '../src/proofs.ts';
import { flipped } from './support/checks.ts';
import { Random } from './support/random.ts';
import { readText } from './support/repository.ts';

type Example = { networkId: string; blobId: string; height: number; epoch: number; certifiedUntil: number; genesis: string; proof: string };

const file = readText('docs/examples/availability-proof.json');
const example = JSON.parse(file) as Example;
const genesis = parseGenesis(file);
const proof = Uint8Array.fromBase64(example.proof);
const forged = { code: 'VerificationFailed' };

// Each hand-over starts with a header's version and the network's id.
const headerStart = Buffer.from(`01${example.networkId.slice(2)}`, 'hex');
const firstHandover = Buffer.from(proof).indexOf(headerStart, 2);
const secondHandover = Buffer.from(proof).lastIndexOf(headerStart);

// A certificate's signature, and the bitmap of one byte, come before the message of type 8.
const signatureAt = (start: number) => Buffer.from(proof).indexOf(Buffer.from('2f080003', 'hex'), start) - 2 - 96;

/** The positions in a part of the proof. Decoding a signature is slow, so one of its bytes stands for all. */
function positions(start: number, end: number): number[] {
  const signature = signatureAt(start);
  const all = Array.from({ length: end - start }, (_, index) => start + index);
  return [...all.filter((index) => index < signature || index >= signature + 96), signature + new Random('signature').below(96)];
}

test('a genesis is read as JSON and as bytes', () => {
  assert.equal(genesis.networkId, example.networkId);
  assert.deepEqual(parseGenesis(Uint8Array.fromBase64(example.genesis)), genesis);
  assert.deepEqual(parseGenesis(utf8(file)), genesis);
});

test('a damaged genesis is refused with the cause', () => {
  assert.throws(() => parseGenesis(Uint8Array.fromBase64(example.genesis).subarray(0, -1)), {
    name: 'TypeError',
    message: /ends too early/,
  });
  assert.throws(() => parseGenesis('{"genesis":"?"}'), /not base64/);
  assert.throws(() => parseGenesis('genesis.bin'), /not JSON/);
});

test('a proof leads from the genesis through two hand-overs', () => {
  const { availability, trust } = verifyProof(proof, example.blobId, genesis);
  const { status, endEpoch, height, epoch } = availability;
  assert.deepEqual([status, endEpoch, height, epoch], ['certified', example.certifiedUntil, example.height, example.epoch]);
  assert.equal(trust.committee.epoch, example.epoch);
  assert.deepEqual(verifyProof(proof, example.blobId, trust).availability, availability);
});

test('every changed byte of checkpoint and evidence is refused', () => {
  const { networkId, committee } = verifyProof(proof, example.blobId, genesis).trust;
  for (const index of positions(0, firstHandover)) {
    assert.throws(
      () => verifyProof(flipped(proof, index), example.blobId, { networkId, committee }),
      { name: 'WalrusError' },
      `byte ${index}`,
    );
  }
});

test('every changed byte of a hand-over is refused', () => {
  for (const index of positions(firstHandover, secondHandover)) {
    assert.throws(() => verifyProof(flipped(proof, index), example.blobId, genesis), forged, `byte ${index}`);
  }
  const index = secondHandover + new Random('hand-over').below(proof.length - secondHandover);
  assert.throws(() => verifyProof(flipped(proof, index), example.blobId, genesis), forged, `byte ${index}`);
});

test("another block's genuine signature is refused", () => {
  const swapped = Uint8Array.from(proof);
  swapped.set(proof.subarray(signatureAt(firstHandover), signatureAt(firstHandover) + 96), signatureAt(0));
  assert.throws(() => verifyProof(swapped, example.blobId, genesis), /not that of its signers/);
});

test('a hand-over to other members than its header names is refused', () => {
  assert.throws(() => verifyProof(flipped(proof, proof.length - 2), example.blobId, genesis), /hands over to another committee/);
});

test('a proof without one of its hand-overs is refused', () => {
  const withOnly = (handover: Uint8Array) => concat([proof.subarray(0, firstHandover - 1), Uint8Array.of(1), handover]);
  assert.throws(() => verifyProof(withOnly(proof.subarray(secondHandover)), example.blobId, genesis), /lacks the hand-over of epoch 1/);
  assert.throws(() => verifyProof(withOnly(proof.subarray(firstHandover, secondHandover)), example.blobId, genesis), /of epoch 2/);
});

test('a proof of another blob, network or an earlier epoch is refused', () => {
  assert.throws(() => verifyProof(proof, toBlobId(new Uint8Array(32)), genesis), /it is about blob/);
  assert.throws(() => verifyProof(proof, example.blobId, { ...genesis, networkId: `0x${'00'.repeat(32)}` }), /another network/);
  const later = { ...genesis, committee: { ...genesis.committee, epoch: example.epoch + 1 } };
  assert.throws(() => verifyProof(proof, example.blobId, later), { code: 'StaleState' });
});

test('absence is shown only by a leaf that stands where the key would', () => {
  const keyOf = (first: number) => new Uint8Array(32).fill(first);
  const sibling = keyOf(9);
  const check = (key: Uint8Array, other: Uint8Array) => {
    const leaf = { key: other, valueHash: keyOf(7) };
    const root = ledgerHash(Uint8Array.of(1), ledgerHash(Uint8Array.of(2), leaf.key, leaf.valueHash), sibling);
    requireEvidence({ key, value: undefined, siblings: [sibling], leaf }, root.toHex());
  };
  check(keyOf(0x01), keyOf(0x02));
  assert.throws(() => check(keyOf(0x01), keyOf(0x01)), /does not show that the blob is absent/);
  assert.throws(() => check(keyOf(0x01), keyOf(0x82)), /does not show that the blob is absent/);
});
