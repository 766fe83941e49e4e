import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ROOT_TYPE } from '../../src/collections/copies.ts';
import { utf8 } from '../../src/encoding/bytes.ts';
import { EncryptionKey, WalrusAccount, type WalrusClientOptions } from '../../src/index.ts';
import { assertBytes, failure, sha256, textOf } from '../support/checks.ts';
import { Random } from '../support/random.ts';
import type { TestServer } from '../support/server.ts';

const random = new Random('private');
const encryption = new EncryptionKey(random.bytes(32));

/** Clients of one new account, with the key and without, and their warnings. */
async function clientsOf(server: TestServer, more: WalrusClientOptions = {}) {
  const warnings: string[] = [];
  const options = { account: WalrusAccount.generate(), onWarning: (message: string) => warnings.push(message), ...more };
  return { keyless: await server.owner(options), walrus: server.client({ ...options, encryption }), options, warnings };
}

export function privateCollectionTests(server: TestServer): void {
  test('no name, content or hash reaches the gateway or the journal', async () => {
    const seen: Buffer[] = [];
    const record = async (url: URL, request: RequestInit) => {
      seen.push(Buffer.from(`${url} ${[...new Headers(request.headers)]}`), Buffer.from(await new Response(request.body).bytes()));
      return fetch(url, request);
    };
    const { walrus } = await clientsOf(server, { fetch: record });
    const [journal, text] = [new Map<string, string>(), 'the diagnosis'];
    const { collectionId, contentDigest } = await walrus.collections.publish({ 'patients/ada.txt': text }, { journal });
    const collection = await walrus.collections.open(collectionId);
    assert.equal(textOf(await collection.read('patients/ada.txt')), text);
    assert.equal(contentDigest, sha256(`${sha256(text)}  patients/ada.txt\n`));
    assert.equal(await collection.getContentDigest(), contentDigest);

    const all = Buffer.concat([...seen, Buffer.from(String([...journal]))]);
    const hashes = [sha256(text), sha256(Uint8Array.fromHex(sha256(text))), contentDigest];
    assert.ok(all.includes('WCOL'));
    for (const secret of ['patients', 'diagnosis', 'text/plain', ...hashes, ...hashes.map((hash) => Buffer.from(hash, 'hex'))]) {
      assert.ok(!all.includes(secret), String(secret));
    }
  });

  versionTests(server);
  forgottenKeyTests(server);
}

function versionTests(server: TestServer): void {
  test('an update sends what changed, and without the key the old version is deleted and the new one extended', async () => {
    const { walrus, keyless, warnings } = await clientsOf(server);
    const big = random.bytes(1 << 20);
    const first = await walrus.collections.publish({ big, note: 'one' }, { epochs: 2 });
    const options = { epochs: 2, allowLeftovers: true, previous: first.collectionId };
    const { collectionId, sentBytes, endEpoch } = await walrus.collections.publish({ big, note: 'two' }, options);
    assert.ok(sentBytes < 1000, `${sentBytes} bytes`);

    await keyless.collections.delete(first.collectionId);
    assert.match(warnings.join(), /^Still readable, in whole or in part: the blobs /);
    await keyless.collections.extend(collectionId, { epochs: 3 });
    assert.equal((await keyless.collections.find(collectionId))?.endEpoch, endEpoch + 3);
    assertBytes(await (await walrus.collections.open(collectionId)).read('big'), big);
    await keyless.collections.delete(collectionId);
    assert.equal(await server.countBlobs(walrus), 0);
  });

  test('a private collection is kept without its key', async () => {
    const { walrus, keyless } = await clientsOf(server);
    const { collectionId } = await walrus.collections.publish({ a: random.bytes(10) }, { permanent: true });
    const until = new Date(Date.now() + 2 * 365 * 86_400_000);
    await keyless.collections.keep(collectionId, { until, maxCost: await keyless.collections.getKeepCost(collectionId, { until }) });
    assert.ok(((await keyless.collections.find(collectionId))?.keptUntil ?? 0) >= until);
  });

  test('a version shares no pack with a public one, or with one of another key', async () => {
    const { walrus, keyless, options, warnings } = await clientsOf(server);
    const files = { a: random.bytes(10) };
    let { collectionId: previous } = await keyless.collections.publish(files);
    for (const client of [walrus, server.client({ ...options, encryption: EncryptionKey.generate() }), keyless]) {
      const { collectionId } = await client.collections.publish(files, { previous, allowLeftovers: true, public: client === keyless });
      await keyless.collections.delete(previous);
      assertBytes(await (await client.collections.open(collectionId)).read('a'), files.a);
      previous = collectionId;
    }
    assert.deepEqual(
      warnings.map((warning) => warning.replace('Everything counts as new, because the previous version is not used. ', '')),
      ['It is public, and anyone can read it until it is deleted.', 'It was encrypted with another key.', 'It is private.'],
    );
  });
}

function forgottenKeyTests(server: TestServer): void {
  const files = { a: 'secret' };

  test('without a key, an update of a private version publishes nothing', async () => {
    const { walrus, keyless } = await clientsOf(server);
    const { collectionId: previous } = await walrus.collections.publish(files);
    await failure(keyless.collections.publish(files, { previous }), 'Refused', /is private\. Nothing was published\./);
    assert.equal(await server.countBlobs(walrus), 2);
  });

  test('a journal refuses a missing key from the start of a private run to the end of a public one', async () => {
    const { walrus, keyless } = await clientsOf(server);
    const journal = new Map<string, string>();
    const onProgress = () => assert.fail('interrupted');
    for (const client of [walrus, keyless]) {
      await assert.rejects(client.collections.publish(files, { journal, onProgress, public: client === keyless }), /interrupted/);
      await failure(keyless.collections.publish(files, { journal }), 'Refused', /last publication with this journal was private/);
    }
    assert.equal(await server.countBlobs(walrus), 0);
    const { collectionId } = await keyless.collections.publish(files, { journal, public: true });
    assert.equal((await keyless.collections.publish(files, { journal })).collectionId, collectionId);
  });

  test('a previous version that may be private stops a client without a key, unless its journal knows better', async () => {
    const { keyless, options } = await clientsOf(server);
    const journal = new Map<string, string>();
    const { collectionId: previous } = await keyless.collections.publish(files, { journal });
    const unavailable = { error: { message: 'Too few nodes answered.', details: [{ reason: 'BLOB_UNAVAILABLE' }] } };
    for (const status of [200, 402, 403, 503]) {
      const hide = async (url: URL, request: RequestInit) =>
        url.pathname === `/v1/blobs/${previous}` ? Response.json(status === 503 ? unavailable : 'hidden', { status }) : fetch(url, request);
      const { collections } = server.client({ ...options, fetch: hide });
      await failure(collections.publish(files, { previous }), 'Refused', /may be private/);
      assert.equal((await collections.publish(files, { previous, journal })).collectionId, previous);
    }
    const later = await keyless.store(utf8('WCOL\u0003'), { contentType: ROOT_TYPE });
    await failure(keyless.collections.publish(files, { previous: later.blobId }), 'Refused', /may be private.*version 3/);
  });
}
