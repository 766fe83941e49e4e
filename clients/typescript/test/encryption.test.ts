import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inMemory } from '../src/blobs/content.ts';
import type { Bytes } from '../src/encoding/bytes.ts';
import { CHUNK_SIZE, HEADER_SIZE, offsetOf, SEALED_SIZE } from '../src/encryption/format.ts';
import { EncryptionKey } from '../src/index.ts';
import { assertBytes, failure, flipped, sha256 } from './support/checks.ts';
import { MemoryGateway } from './support/memory-gateway.ts';
import { readVectors } from './support/repository.ts';

const vectors = readVectors<{ key: string; idempotencyKey: string; cases: { length: number; sha256: string }[] }>('encryption.json');
const encryption = new EncryptionKey(Uint8Array.fromHex(vectors.key));
const contentOf = (length: number) => Uint8Array.from({ length }, (_, index) => index % 251);
const sourceOf = (content: Bytes) => encryption.encrypt(inMemory(content), vectors.idempotencyKey, undefined);

async function encrypted(content: Bytes): Promise<Bytes> {
  const source = await sourceOf(content);
  return source.read(0, source.size);
}

test('encryption matches the vectors', async () => {
  for (const vector of vectors.cases) assert.equal(sha256(await encrypted(contentOf(vector.length))), vector.sha256);
});

test('any part of a blob can be encrypted separately', async () => {
  const source = await sourceOf(contentOf(17 * CHUNK_SIZE + 5));
  const whole = await source.read(0, source.size);
  const cuts = [0, 3, HEADER_SIZE, offsetOf(1) - 1, offsetOf(1), offsetOf(17) + 1, source.size];
  for (const start of cuts) {
    for (const end of cuts.filter((cut) => cut >= start)) assertBytes(await source.read(start, end - start), whole.subarray(start, end));
  }
});

test('content that changes after its salt was computed is not encrypted', async () => {
  const content = contentOf(100_000);
  const source = await sourceOf(content);
  content.fill(0, 99_999);
  await assert.rejects(source.read(0, source.size), /changed while/);
});

test('ranges decrypt at every chunk boundary, and beyond the end', async () => {
  const gateway = new MemoryGateway();
  const walrus = gateway.client({ encryption, trustGateway: true });
  for (const content of [0, 1, CHUNK_SIZE, 2 * CHUNK_SIZE + 1].map(contentOf)) {
    const blobId = await gateway.add(await encrypted(content));
    assertBytes(await walrus.read(blobId), content);
    for (const offset of [0, CHUNK_SIZE - 1, CHUNK_SIZE, content.length, 9 * CHUNK_SIZE]) {
      assertBytes(await walrus.read(blobId, { offset, trustGateway: false }), content.subarray(offset));
      for (const length of [0, 2, CHUNK_SIZE])
        assertBytes(await walrus.read(blobId, { offset, length }), content.subarray(offset, offset + length));
    }
  }
});

test('a range from a trusted gateway fetches only the header and its own chunks', async () => {
  const gateway = new MemoryGateway();
  const blobId = await gateway.add(await encrypted(contentOf(300_000)));
  await gateway.client({ encryption, trustGateway: true }).read(blobId, { offset: 140_000, length: 10 });
  assert.equal(gateway.sentBytes, HEADER_SIZE + SEALED_SIZE + 1);
});

test('a wrong key, a changed byte, a truncated blob and plain content are rejected', async () => {
  const gateway = new MemoryGateway();
  const bytes = await encrypted(contentOf(200_000));
  const truncated = [0, 10, HEADER_SIZE, offsetOf(1), offsetOf(1) + 5, bytes.length - 1].map((length) => bytes.slice(0, length));
  const changed = [0, 10, 100_000, bytes.length - 1].map((index) => flipped(bytes, index));
  for (const trustGateway of [false, true]) {
    const stranger = gateway.client({ encryption: EncryptionKey.generate(), trustGateway });
    await failure(stranger.openRead(await gateway.add(bytes)), 'DecryptionFailed', /key is wrong/);
    const walrus = gateway.client({ encryption, trustGateway });
    for (const bad of [...changed, ...truncated, contentOf(100)]) await failure(walrus.read(await gateway.add(bad)), 'DecryptionFailed');
    for (const bad of truncated) await failure(walrus.read(await gateway.add(bad), { offset: 199_000 }), 'DecryptionFailed', /truncated/);
  }
});

test('a gateway cannot substitute another blob that has the same key', async () => {
  const gateway = new MemoryGateway();
  const blobId = await gateway.add(await encrypted(contentOf(1)));
  gateway.blobs.set(blobId, await encrypted(contentOf(2)));
  await failure(gateway.client({ encryption }).read(blobId), 'VerificationFailed');
});

test("a key can be the content of the command's key file", () => {
  const { key, valid, invalid } = readVectors<{ key_files: { key: string; valid: string[]; invalid: string[] } }>(
    'encryption.json',
  ).key_files;
  const formsOf = (text: string) => [text, Buffer.from(text), Buffer.from(`\ufeff${text}`), Buffer.from(`\ufeff${text}`, 'utf16le')];
  for (const content of valid.flatMap(formsOf)) assert.deepEqual(new EncryptionKey(content).export(), Uint8Array.fromHex(key));
  for (const content of invalid.flatMap(formsOf)) assert.throws(() => new EncryptionKey(content), /hex or Base64/);
});

test('invalid keys are rejected, and a client that encrypts does not publish', async () => {
  const gateway = new MemoryGateway();
  assert.throws(() => new EncryptionKey(new Uint8Array(16)), /32 bytes, not 16/);
  assert.throws(() => new EncryptionKey('p'.repeat(32) as never), /Uint8Array/);
  for (const bad of [null, '', encryption.export()]) assert.throws(() => gateway.client({ encryption: bad as never }), /EncryptionKey/);
  await assert.rejects(gateway.client({ encryption }).collections.publish([], { public: true }), /cannot publish with public/);
});
