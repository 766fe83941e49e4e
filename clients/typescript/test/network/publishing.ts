import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inputsOf } from '../../src/collections/files.ts';
import { hashFiles } from '../../src/collections/hashing.ts';
import { layOut } from '../../src/collections/layout.ts';
import { WalrusClient } from '../../src/index.ts';
import { readFolder } from '../../src/node.ts';
import { computeBlobId } from '../../src/proofs.ts';
import { assertBytes, failure, textOf } from '../support/checks.ts';
import { Random } from '../support/random.ts';
import { temporaryFolder } from '../support/repository.ts';
import { SHARDS, type TestServer } from '../support/server.ts';
import { casesOf } from '../support/vectors.ts';

const MIB = 1 << 20;
const random = new Random('publishing');

interface Folder {
  name: string;
  files: { path: string; text?: string; hex?: string; repeat?: number }[];
  published?: string[];
  warnings?: string[];
  refusal?: string;
}

export function publishingTests(server: TestServer): void {
  for (const { name, files, ...expected } of casesOf<Folder>('publishing.json')) {
    test(`as in .NET: ${name}`, async (t) => {
      const contents = files.map(({ path, text, hex = '', repeat = 1 }) => [path, text?.repeat(repeat) ?? Buffer.from(hex, 'hex')]);
      const folder = await temporaryFolder(t, Object.fromEntries(contents));
      const { walrus, warnings } = await watch(server);
      const publishing = readFolder(folder).then((found) => walrus.collections.publish(found));
      if (expected.refusal) {
        await assert.rejects(publishing, new RegExp(expected.refusal));
        return assert.equal(await server.countBlobs(walrus), 0);
      }
      const listed = await Array.fromAsync((await walrus.collections.open((await publishing).collectionId)).list());
      assert.deepEqual({ published: listed.map((file) => file.path), warnings }, expected);
    });
  }
  updateTests(server);
  blockTests(server);
  gatewayTests(server);
}

/** A new account, with its warnings. `routes` replaces the gateway's responses to some paths. */
async function watch(server: TestServer) {
  const warnings: string[] = [];
  const routes = new Map<string, (real: Response) => Response | Promise<Response>>();
  const send = async (url: URL, request: RequestInit) => {
    const real = await fetch(url, request);
    return routes.get(url.pathname)?.(real) ?? real;
  };
  return { walrus: await server.owner({ fetch: send, onWarning: (message) => warnings.push(message) }), warnings, routes };
}

function withFields(fields: object) {
  return async (real: Response) => Response.json({ ...(await real.json()), ...fields });
}

function updateTests(server: TestServer): void {
  for (const allowLeftovers of [false, true]) {
    test(`a removed file ${allowLeftovers ? 'is named if it survives' : 'is gone with its version'}`, async () => {
      const { walrus, warnings } = await watch(server);
      const photo = random.bytes(2000);
      const { collectionId: previous } = await walrus.collections.publish({ 'customers.csv': 'name,phone', photo });
      const { collectionId } = await walrus.collections.publish({ photo }, { previous, allowLeftovers });
      await walrus.collections.delete(previous);
      const named = [
        'Shared packs still hold bytes of removed, renamed or changed files: customers.csv.',
        `Still readable, in whole or in part: customers.csv, photo. Packs are shared with ${collectionId}.`,
      ];
      assert.deepEqual(warnings, allowLeftovers ? named : []);
      assert.equal(await server.countBlobs(walrus), 2);
    });
  }

  test('a previous version that lies about its chunks is not reused', async () => {
    const { walrus, warnings } = await watch(server);
    const files = { 'app.js': 'wanted' };
    const planted = await server.client().store('forged', { permanent: true, epochs: 20 });
    const hashed = await hashFiles(inputsOf(files), MIB);
    const lie = await layOut(hashed, MIB, undefined, async () => [planted.blobId]);
    const { blobId: previous } = await server.client().store(lie.bytes);
    const { collectionId } = await walrus.collections.publish(files, { previous, epochs: 2 });
    assert.equal(textOf(await (await walrus.collections.open(collectionId)).read('app.js')), 'wanted');
    assert.match(warnings.join(), /previous version is not used.*SHA-256/);
  });
}

function blockTests(server: TestServer): void {
  for (const listsPacks of [true, false]) {
    test(`a blocked collection stops no update or deletion, ${listsPacks ? 'with' : 'without'} a list of its packs`, async () => {
      const { walrus, warnings, routes } = await watch(server);
      const content = random.bytes(10);
      const pack = await computeBlobId(content, SHARDS);
      const { collectionId: blocked } = await walrus.collections.publish({ a: content });
      routes.set(`/v1/blobs/${blocked}`, () => new Response('blocked', { status: 451 }));
      const { collectionId: other } = await walrus.collections.publish({ b: content }, { previous: blocked });
      // This gateway does not know of the block, so others may serve that collection.
      await failure(walrus.collections.delete(other), 'Refused', /Delete it first/);
      const list = () => (listsPacks ? Response.json({ blobs: [pack, blocked] }) : new Response('denied', { status: 451 }));
      routes.set(`/v1/blocked-collections/${blocked}`, list);
      await walrus.collections.delete(other);
      assert.equal(await server.countBlobs(walrus), listsPacks ? 2 : 1);
      await walrus.collections.delete(blocked);
      assert.equal(await server.countBlobs(walrus), 0);
      assert.equal(warnings.filter((warning) => warning.includes('packs are unknown')).length, listsPacks ? 0 : 2);
    });
  }
}

function gatewayTests(server: TestServer): void {
  test("packs shrink to a gateway's body limit, and other obstacles are named before paying", async () => {
    const { walrus, warnings, routes } = await watch(server);
    const a = random.bytes(MIB + 1);
    routes.set('/v1/ledger/info', withFields({ prices: { storagePricePerUnit: '1', readPricePerMib: '1' } }));
    routes.set('/v1/holdings', withFields({ maxBlobSize: String(MIB) }));
    await failure(walrus.collections.publish({ a }), 'Refused', /--max-blob-size is 1048576/);
    assert.match(warnings.join(), /^Reads have a price/);
    assert.equal(await server.countBlobs(walrus), 0);

    routes.set('/v1/holdings', withFields({ maxBodySize: String(MIB) }));
    const { collectionId } = await walrus.collections.publish({ a });
    assertBytes(await (await walrus.collections.open(collectionId)).read('a'), a);
    assert.equal(await server.countBlobs(walrus), 3);
  });

  test('behind a proxy that drops the Host header, the URL is below the gateway', async () => {
    const proxy = (url: URL, request: RequestInit) => fetch(server.url + url.pathname + url.search, request);
    const { url, collectionId } = await new WalrusClient('https://gateway.invalid', { fetch: proxy }).collections.publish({ a: 'a' });
    assert.equal(url, `https://gateway.invalid/v1/collections/${collectionId}/`);
  });
}
