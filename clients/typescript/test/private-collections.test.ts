import assert from 'node:assert/strict';
import { test } from 'node:test';
import { itemAt } from '../src/arrays.ts';
import { CollectionCipher } from '../src/collections/cipher.ts';
import { inputsOf } from '../src/collections/files.ts';
import { hashFiles } from '../src/collections/hashing.ts';
import { EncryptionKey } from '../src/index.ts';
import { assertBytes, failure, flipped, textOf } from './support/checks.ts';
import { MemoryGateway } from './support/memory-gateway.ts';
import { Random } from './support/random.ts';

const random = new Random('private collections');
const encryption = new EncryptionKey(random.bytes(32));

test('every range of a private file is decrypted', async () => {
  const [gateway, long] = [new MemoryGateway(), random.bytes(2500)];
  const { collectionId } = await gateway.addCollection({ long }, 1000, encryption);
  const collection = await gateway.client({ encryption }).collections.open(collectionId);
  for (const offset of [0, 1, 983, 984, 1000, 2499, 2500, 9000]) {
    for (const length of [0, 1, 984, 985, 9000]) {
      assertBytes(await collection.read('long', { offset, length }), long.subarray(offset, offset + length));
    }
  }
});

test('a missing key and a wrong one each get a plain sentence, and a key also opens public collections', async () => {
  const gateway = new MemoryGateway();
  const { collectionId } = await gateway.addCollection({ a: 'secret' }, 1000, encryption);
  const other = gateway.client({ encryption: EncryptionKey.generate() });
  await failure(gateway.client().collections.open(collectionId), 'DecryptionFailed', /is private\. Reading it needs its encryption key\.$/);
  await failure(other.collections.open(collectionId), 'DecryptionFailed', /was encrypted with another key\.$/);
  const open = await other.collections.open((await gateway.addCollection({ a: 'plain' })).collectionId);
  assert.deepEqual([open.isPrivate, textOf(await open.read('a'))], [false, 'plain']);
});

test('even a trusted gateway cannot change any byte of a private root or chunk', async () => {
  const gateway = new MemoryGateway();
  const { collectionId, root } = await gateway.addCollection({ a: 'secret' }, 1000, encryption);
  const walrus = gateway.client({ encryption, trustGateway: true });
  const read = async () => (await walrus.collections.open(collectionId)).read('a');
  for (const blobId of [...root.blobs.keys(), collectionId]) {
    const bytes = gateway.blobs.get(blobId) ?? assert.fail();
    for (const lie of [...[...bytes.keys()].map((index) => flipped(bytes, index)), bytes.subarray(0, -1), bytes.subarray(0, 3)]) {
      gateway.blobs.set(blobId, lie);
      await assert.rejects(read(), { code: blobId === collectionId ? /DecryptionFailed|InvalidCollection/ : 'VerificationFailed' });
    }
    gateway.blobs.set(blobId, bytes);
  }
  assert.equal(textOf(await read()), 'secret');
});

test('content that changes after its check is not encrypted under the key of the old content', async () => {
  const content = random.bytes(5000);
  const hashed = await hashFiles(inputsOf({ content }), 1 << 20, { cipher: new CollectionCipher(encryption.export()) });
  const piece = itemAt(itemAt(hashed, 0).pieces, 0);
  const expected = await piece.read();
  const reading = piece.read();
  // Web Crypto has copied the bytes for their check by then, but cannot have answered.
  for (let turn = 0; turn < 10; turn++) await Promise.resolve();
  content.fill(0);
  assertBytes(await reading, expected);
  await assert.rejects(piece.read(), /File "content" changed/);
});
