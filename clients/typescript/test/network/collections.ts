import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ROOT_TYPE } from '../../src/collections/copies.ts';
import { MAGIC } from '../../src/collections/root.ts';
import type { PublishProgress } from '../../src/index.ts';
import { assertBytes, failure, textOf } from '../support/checks.ts';
import { Random } from '../support/random.ts';
import type { TestServer } from '../support/server.ts';

const MIB = 1 << 20;
const random = new Random('collections');

export function collectionTests(server: TestServer): void {
  test('the gateway serves what was published, under any name', async () => {
    const walrus = server.client();
    const files = {
      'index.html': '<h1>Hi</h1>',
      'a b/100%#+?.txt': 'marks',
      '\u00e9': 'one',
      'e\u0301': 'two',
      '海象/🦭': '{}',
      empty: '',
    };
    const progress: PublishProgress[] = [];
    const published = await walrus.collections.publish(files, { name: 'demo', onProgress: (step) => progress.push(step) });
    assert.deepEqual([published.fileCount, published.size], [6, 24]);
    assert.match(published.url, /^http:\/\/.*\/$/);
    assert.deepEqual(
      progress.findLast((step) => step.phase === 'hashing'),
      { phase: 'hashing', bytes: 24, totalBytes: 24 },
    );
    assert.deepEqual(progress.at(-1), { phase: 'storing', bytes: published.sentBytes, totalBytes: published.sentBytes });

    const collection = await walrus.collections.open(published.collectionId);
    assert.equal((await Array.fromAsync(collection.list())).length, 6);
    for (const [path, text] of Object.entries(files)) {
      assert.equal(textOf(await collection.read(path)), text);
      assert.equal(
        await server.getText(`v1/collections/${collection.collectionId}/${path.split('/').map(encodeURIComponent).join('/')}`),
        text,
      );
    }
  });

  repeatTests(server);
  versionTests(server);
  lossTests(server);
}

function repeatTests(server: TestServer): void {
  test('an interrupted publication pays for nothing twice, and with a journal sends nothing twice', async () => {
    const walrus = await server.owner();
    const files = { a: random.bytes(5000) };
    const [journal, cancellation] = [new Map<string, string>(), new AbortController()];
    const stopAtRoot = ({ totalBytes }: PublishProgress) => totalBytes > 5000 && cancellation.abort();
    await assert.rejects(walrus.collections.publish(files, { journal, signal: cancellation.signal, onProgress: stopAtRoot }), {
      name: 'AbortError',
    });
    const resumed = await walrus.collections.publish(files, { journal });
    const repeated = await walrus.collections.publish(files);
    assert.deepEqual([repeated.collectionId, repeated.sentBytes], [resumed.collectionId, resumed.sentBytes + 5000]);
    assert.equal((await walrus.collections.publish(files, { journal })).sentBytes, 0);
    assert.equal(await server.countBlobs(walrus), 2);

    await walrus.collections.delete(resumed.collectionId);
    await walrus.collections.publish(files, { journal, previous: resumed.collectionId });
    assertBytes(await (await walrus.collections.open(resumed.collectionId)).read('a'), files.a);
  });

  test('without an account, a copy that ends too early is stored again', async () => {
    const walrus = server.client();
    const files = { a: random.bytes(10) };
    const first = await walrus.collections.publish(files, { epochs: 2 });
    await walrus.collections.publish(files, { epochs: 5 });
    assert.equal((await walrus.collections.find(first.collectionId))?.endEpoch, first.endEpoch + 3);
  });
}

function versionTests(server: TestServer): void {
  test('a new version sends what changed, extends what it shares, and outlives the deletion of the old', async () => {
    const walrus = await server.owner();
    const big = random.bytes(MIB);
    const first = await walrus.collections.publish({ big, note: 'one' }, { epochs: 2 });
    const second = await walrus.collections.publish(
      { big, note: 'two' },
      { epochs: 6, allowLeftovers: true, previous: first.collectionId },
    );
    assert.ok(second.sentBytes < 1000, `${second.sentBytes} bytes`);
    assert.deepEqual(
      [(await walrus.collections.find(first.collectionId))?.endEpoch, (await walrus.collections.find(second.collectionId))?.endEpoch],
      [first.endEpoch, first.endEpoch + 4],
    );

    await walrus.collections.delete(first.collectionId);
    assert.equal(await walrus.collections.find(first.collectionId), undefined);
    assertBytes(await (await walrus.collections.open(second.collectionId)).read('big'), big);
    await walrus.collections.delete(second.collectionId);
    assert.equal(await server.countBlobs(walrus), 0);
  });

  test('nothing is deleted while the account owns a collection of a later version', async () => {
    const walrus = await server.owner();
    const { collectionId } = await walrus.collections.publish({ a: random.bytes(10) });
    const later = await walrus.read(collectionId);
    later[MAGIC.length] = 3;
    await walrus.store(later, { contentType: ROOT_TYPE });
    await failure(walrus.collections.delete(collectionId), 'InvalidCollection', /has version 3/);
    assert.equal(await server.countBlobs(walrus), 3);
  });

  test('only its owner extends and deletes a collection', async () => {
    const [owner, stranger] = [await server.owner(), await server.owner()];
    const published = await owner.collections.publish({ a: random.bytes(10) }, { epochs: 2 });
    await failure(stranger.collections.extend(published.collectionId, { epochs: 1 }), 'Refused', /owns no copy/);
    await failure(stranger.collections.delete(published.collectionId), 'Refused', /owns no deletable copy/);
    assert.equal((await owner.collections.extend(published.collectionId, { epochs: 3 })).endEpoch, published.endEpoch + 3);
    const lifetime = await stranger.collections.find(published.collectionId);
    assert.deepEqual([lifetime?.endEpoch, lifetime?.isPermanent, lifetime?.keptUntil], [published.endEpoch + 3, false, undefined]);
  });

  test('a gateway that reports another blob for a pack is refused before the root names it', async () => {
    let stores = 0;
    const lying = async (url: URL, request: RequestInit) => {
      if (request.method !== 'PUT') return fetch(url, request);
      stores++;
      return fetch(url, { ...request, body: 'other bytes' });
    };
    await failure(
      server.client({ fetch: lying }).collections.publish({ a: random.bytes(10) }),
      'VerificationFailed',
      /but the content is blob/,
    );
    assert.equal(stores, 1);
  });
}

function lossTests(server: TestServer): void {
  test('find fails if the nodes have lost a blob that the ledger lists', async () => {
    const { collectionId } = await server.client().collections.publish({ 'index.html': 'a lost pack' });
    const walrus = server.client({
      fetch: async (url, request) => {
        const response = await fetch(url, request);
        if (!url.searchParams.has('probe')) return response;
        const lost = (await response.text()).replace('"blobId"', '"unreadable":true,"blobId"');
        return new Response(lost, { headers: { 'Content-Type': 'application/json' } });
      },
    });
    await failure(walrus.collections.find(collectionId), 'Unavailable', /1 of its 2 blobs cannot be read/);
  });

  test('find asks again if the gateway skips the probe, and then fails', async () => {
    const { collectionId } = await server.client().collections.publish({ 'index.html': 'a busy gateway' });
    let skips = 3;
    const walrus = server.client({
      maxAttempts: 2,
      retryDelay: 0,
      fetch: async (url, request) => {
        const response = await fetch(url, request);
        if (!url.searchParams.has('probe') || skips-- <= 0) return response;
        return Response.json({ ...((await response.json()) as object), probed: false });
      },
    });
    await failure(walrus.collections.find(collectionId), 'Unavailable', /could not check/);
    assert.ok(await walrus.collections.find(collectionId));
  });
}
