import assert from 'node:assert/strict';
import { test } from 'node:test';
import { itemAt } from '../src/arrays.ts';
import { parsePage, writePage } from '../src/collections/page.ts';
import { writeRoot } from '../src/collections/write-root.ts';
import { concat, utf8 } from '../src/encoding/bytes.ts';
import { EncryptionKey } from '../src/index.ts';
import { assertBytes, failure, flipped, sha256, textOf } from './support/checks.ts';
import { MemoryGateway } from './support/memory-gateway.ts';
import { Random } from './support/random.ts';

const random = new Random('reading');
const long = random.bytes(2500);

/** So many long paths that the pages are stored outside the root. */
const manyFiles = Object.fromEntries(Array.from({ length: 1200 }, (_, index) => [`${index % 3}/${index}/${'n'.repeat(200)}`, `${index}`]));

test('every range of a file is read from the chunks that it touches', async () => {
  const gateway = new MemoryGateway();
  const collection = await gateway.client().collections.open((await gateway.addCollection({ long, empty: '' }, 1000)).collectionId);
  for (const offset of [0, 1, 983, 984, 2499, 2500, 9000]) {
    for (const length of [0, 1, 984, 985, 9000]) {
      assertBytes(await collection.read('long', { offset, length }), long.subarray(offset, offset + length));
    }
  }
  assertBytes(concat(await Array.fromAsync(await collection.openRead('long', { offset: 7 }))), long.subarray(7));
  assertBytes(await collection.read('empty'), new Uint8Array());
  gateway.sentBytes = 0;
  await collection.read('long', { offset: 984, length: 984 });
  assert.equal(gateway.sentBytes, 984);
});

for (const encryption of [undefined, new EncryptionKey(random.bytes(32))]) {
  test(`neighboring ${encryption ? 'private' : 'public'} chunks are fetched together, up to 4 MiB at a time`, async () => {
    const [gateway, big] = [new MemoryGateway(22), new Random('neighbors').bytes(6_000_000)];
    const { collectionId } = await gateway.addCollection({ big }, 7_000_000, encryption);
    const collection = await gateway.client({ encryption }).collections.open(collectionId);
    gateway.requests = 0;
    assertBytes(await collection.read('big'), big);
    assert.equal(gateway.requests, 2);
    assertBytes(await collection.read('big', { offset: 1_500_000, length: 2_000_000 }), big.subarray(1_500_000, 3_500_000));
  });
}

test('a stream fetches chunks on demand, and stops when it is cancelled', async () => {
  const gateway = new MemoryGateway();
  const collection = await gateway.client().collections.open((await gateway.addCollection({ long }, 1000)).collectionId);
  gateway.sentBytes = 0;
  const reader = (await collection.openRead('long')).getReader();
  await reader.read();
  await reader.cancel();
  assert.equal(gateway.sentBytes, 984);

  const cancellation = new AbortController();
  const stream = await collection.openRead('long', { signal: cancellation.signal });
  cancellation.abort(new Error('enough'));
  await assert.rejects(Array.fromAsync(stream), /enough/);
  await failure(collection.openRead('missing'), 'NotFound', /has no file "missing"/);
});

test('finding a file reads one page, and a prefix only its pages', async () => {
  const gateway = new MemoryGateway();
  const { collectionId, root } = await gateway.addCollection(manyFiles);
  const collection = await gateway.client().collections.open(collectionId);
  const paths = Object.keys(manyFiles).sort();
  const path = itemAt(paths, 700);
  gateway.sentBytes = 0;
  assert.equal((await collection.find(path))?.sha256, sha256(manyFiles[path] ?? ''));
  assert.equal(gateway.sentBytes, root.pages.findLast((page) => page.firstPath <= path)?.content.length);

  const listed = async (prefix: string) => (await Array.fromAsync(collection.list({ prefix }))).map((file) => file.path);
  assert.deepEqual(await listed('1/'), paths.slice(400, 800));
  const forPrefix = gateway.sentBytes;
  assert.deepEqual(await listed(''), paths);
  assert.ok(gateway.sentBytes > forPrefix);
  for (const missing of ['!', '1/', `/${path}`, 'z']) assert.equal(await collection.find(missing), undefined);
  assert.deepEqual([await listed('!'), await listed('z')], [[], []]);
});

test('a lying gateway cannot change any byte of a root, such as a path', async () => {
  const gateway = new MemoryGateway();
  const { collectionId, bytes } = await gateway.addCollection({ 'index.html': 'hello', 'b/c': 'world' });
  const walrus = gateway.client();
  const other = (await gateway.addCollection({ 'index.html': 'other' })).bytes;
  const lies = [...bytes.keys()].map((index) => flipped(bytes, index));
  for (const lie of [...lies, bytes.subarray(0, -1), concat([bytes, Uint8Array.of(0)]), new Uint8Array(), new Uint8Array(400_000), other]) {
    gateway.blobs.set(collectionId, lie);
    await failure(walrus.collections.open(collectionId), 'VerificationFailed', /do not match blob/);
  }
  const trusting = await walrus.collections.open(collectionId, { trustGateway: true });
  assert.equal(textOf(await trusting.read('index.html')), 'other');
});

test('even a trusted gateway cannot change any byte of a chunk', async () => {
  const gateway = new MemoryGateway();
  const { collectionId, root } = await gateway.addCollection({ file: long.subarray(0, 450) }, 400);
  const collection = await gateway.client({ trustGateway: true }).collections.open(collectionId);
  assert.equal(root.blobs.size, 2);
  for (const blobId of root.blobs.keys()) {
    const bytes = gateway.blobs.get(blobId) ?? assert.fail();
    for (const lie of [...[...bytes.keys()].map((index) => flipped(bytes, index)), bytes.subarray(0, -1), new Uint8Array()]) {
      gateway.blobs.set(blobId, lie);
      await failure(collection.read('file', { offset: 383, length: 2 }), 'VerificationFailed', /do not have the SHA-256/);
    }
    gateway.blobs.set(blobId, bytes);
  }
});

test('a lying gateway cannot change a stored page', async () => {
  const gateway = new MemoryGateway();
  const { collectionId, root } = await gateway.addCollection(manyFiles);
  const collection = await gateway.client().collections.open(collectionId);
  for (const { firstPath, content } of root.pages) {
    assert.ok(!(content instanceof Uint8Array));
    const bytes = gateway.blobs.get(content.blobId) ?? assert.fail();
    gateway.blobs.set(content.blobId, flipped(bytes, content.offset + random.below(content.length)));
    await failure(collection.find(firstPath), 'VerificationFailed');
    gateway.blobs.set(content.blobId, bytes);
    assert.equal((await collection.find(firstPath))?.path, firstPath);
  }
});

test('a lying gateway cannot change a blob, even outside the range that is read', async () => {
  const gateway = new MemoryGateway();
  const bytes = long.subarray(0, 100);
  const blobId = await gateway.add(bytes);
  const walrus = gateway.client();
  assertBytes(await walrus.read(blobId, { offset: 90, length: 20 }), bytes.subarray(90));
  for (const lie of [...[...bytes.keys()].map((index) => flipped(bytes, index)), concat([bytes, Uint8Array.of(0)])]) {
    gateway.blobs.set(blobId, lie);
    await failure(walrus.openRead(blobId, { length: 1 }), 'VerificationFailed');
  }
  gateway.blobs.set(blobId, new Uint8Array(400_000));
  await failure(walrus.read(blobId), 'VerificationFailed', /more than 393204 bytes/);
});

test('without its metadata, a compact blob is refused by name unless the gateway is trusted', async () => {
  const gateway = new MemoryGateway();
  const blobId = await gateway.add(utf8('any other id'));
  gateway.blobs.set(blobId, long);
  gateway.compact.add(blobId);
  await failure(gateway.client().read(blobId), 'VerificationFailed', /is compact, but did not send its metadata/);
  assertBytes(await gateway.client().read(blobId, { trustGateway: true }), long);
});

test('a publisher cannot understate totals, or give a file a false hash', async () => {
  const gateway = new MemoryGateway();
  const { root } = await gateway.addCollection({ a: 'a', long }, 1000);
  const open = async (changes: object) => gateway.client().collections.open(await gateway.add(writeRoot({ ...root, ...changes })));
  await failure((await open({ fileCount: 1 })).list().next(), 'InvalidCollection', /more files or bytes/);
  await failure((await open({ size: 2500 })).list().next(), 'InvalidCollection', /more files or bytes/);
  await failure(Array.fromAsync((await open({ fileCount: 3 })).list()), 'InvalidCollection', /fewer files or bytes/);
  await failure(Array.fromAsync((await open({ size: 2502 })).list()), 'InvalidCollection', /fewer files or bytes/);

  const { content } = itemAt(root.pages, 0);
  assert.ok(content instanceof Uint8Array);
  const files = parsePage(content, root, 0).map((file) => (file.path === 'long' ? { ...file, sha256: sha256('other') } : file));
  const forged = await open({ pages: [{ firstPath: 'a', content: writePage(files) }] });
  await failure(forged.read('long'), 'InvalidCollection', /"long" does not have its SHA-256/);
});

test('a blob that is no collection is named as such', async () => {
  const gateway = new MemoryGateway();
  await failure(gateway.client().collections.open(await gateway.add(utf8('hello'))), 'InvalidCollection', /not the root of a collection/);
});
