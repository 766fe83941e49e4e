import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { readRoot } from '../../src/collections/read-root.ts';
import { Network } from '../../src/network.ts';
import { readFolder } from '../../src/node.ts';
import { assertBytes, failure } from '../support/checks.ts';
import { Random } from '../support/random.ts';
import { DOTNET_ENVIRONMENT, programOf, temporaryFolder } from '../support/repository.ts';
import type { TestServer } from '../support/server.ts';

const random = new Random('compact network');

export function compactTests(server: TestServer): void {
  test('a compact blob is stored, and read with its checks', async () => {
    const walrus = server.client();
    for (const bytes of [0, 1, 100_001].map((size) => random.bytes(size))) {
      const { blobId } = await walrus.store(bytes, { encoding: 'compact' });
      assert.deepEqual(await encodingsOf(server, [blobId]), ['Compact']);
      assertBytes(await walrus.read(blobId), bytes);
      assertBytes(await walrus.read(blobId, { offset: 30_000, length: 20_000 }), bytes.subarray(30_000, 50_000));
    }
  });

  test('a balanced blob is stored and read, and an update of a balanced folder stays balanced', async () => {
    const [walrus, bytes] = [await server.owner(), random.bytes(100_001)];
    const { blobId } = await walrus.store(bytes, { encoding: 'balanced' });
    assert.deepEqual(await encodingsOf(server, [blobId]), ['Balanced']);
    assertBytes(await walrus.read(blobId, { offset: 30_000, length: 20_000 }), bytes.subarray(30_000, 50_000));

    const journal = new Map<string, string>();
    const { collectionId: previous } = await walrus.collections.publish({ a: bytes }, { encoding: 'balanced', journal });
    const same = await walrus.collections.publish({ a: bytes }, { previous, journal });
    assert.deepEqual([same.collectionId, same.encoding, same.sentBytes], [previous, 'balanced', 0]);
  });

  test('a gateway that stores other bytes is caught', async () => {
    const swap = (url: URL, request: RequestInit) => fetch(url, request.method === 'PUT' ? { ...request, body: 'forged' } : request);
    const walrus = server.client({ fetch: swap });
    const error = await failure(walrus.store('wanted', { encoding: 'compact' }), 'VerificationFailed', /does not match the content/);
    assert.ok(error.mayHavePaid);
    await failure(walrus.collections.publish({ a: 'wanted' }, { encoding: 'compact' }), 'VerificationFailed');
  });

  test('a compact folder and its update get the same ids as from `walrus publish`', (t) => matchesCommand(server, t));
  updateTests(server);
  failureTests(server);
}

function failureTests(server: TestServer): void {
  test('publishing names a node that is down, and resumes when it is back', async () => {
    const walrus = await server.owner({ maxAttempts: 1 });
    const files = { a: random.bytes(5000) };
    await server.switchNode(2, 'stop');
    try {
      await failure(walrus.collections.publish(files, { encoding: 'compact' }), 'Unavailable', /Absent: node-2 /);
    } finally {
      await server.switchNode(2, 'start');
    }
    assert.equal((await walrus.collections.publish(files, { encoding: 'compact' })).encoding, 'compact');
    assert.equal(await server.countBlobs(walrus), 2);
  });

  test('a previous version whose root is lost does not stop an update', async () => {
    const [warnings, journal] = [[] as string[], new Map<string, string>()];
    const { collectionId: previous } = await server.client().collections.publish({ a: 'old' }, { encoding: 'compact', journal });
    const lost = () => Response.json({ error: { message: 'Lost.', details: [{ reason: 'BLOB_UNAVAILABLE' }] } }, { status: 503 });
    const send = async (url: URL, request: RequestInit) => (url.pathname.endsWith(previous) ? lost() : fetch(url, request));
    const walrus = server.client({ fetch: send, onWarning: (message) => warnings.push(message) });
    assert.equal((await walrus.collections.publish({ a: 'new' }, { previous, journal })).encoding, 'compact');
    assert.match(warnings.join(), /previous version is not used.*Lost/);
  });
}

function updateTests(server: TestServer): void {
  test('an update keeps the encoding, and another encoding reuses no pack', async () => {
    const walrus = await server.owner();
    const [files, journal] = [{ a: random.bytes(5000) }, new Map<string, string>()];
    const compact = await walrus.collections.publish(files, { encoding: 'compact', journal });
    const same = await walrus.collections.publish(files, { previous: compact.collectionId, journal });
    assert.deepEqual([same.collectionId, same.encoding, same.sentBytes], [compact.collectionId, 'compact', 0]);

    const full = await walrus.collections.publish(files, { previous: compact.collectionId, journal, encoding: 'full' });
    assert.equal(full.collectionId, (await server.client().collections.publish(files)).collectionId);
    await walrus.collections.delete(compact.collectionId);
    assert.equal(await server.countBlobs(walrus), 2);
  });

  test('a compact collection is kept for less than a full one', async () => {
    const walrus = await server.owner();
    const [files, until] = [{ a: random.bytes(600_000) }, new Date(Date.now() + 400 * 86_400_000)];
    const compact = await walrus.collections.publish(files, { encoding: 'compact', permanent: true });
    const full = await walrus.collections.publish(files, { permanent: true });
    const { cost } = await walrus.collections.keep(compact.collectionId, { until });
    assert.ok(cost < (await walrus.collections.getKeepCost(full.collectionId, { until })));
    assert.ok(((await walrus.collections.find(compact.collectionId))?.keptUntil ?? 0) >= until);
  });

  for (const encoding of ['full', 'compact'] as const) {
    test(`a ${encoding} pack that the nodes have lost is sent again`, () => resendsLostPack(server, encoding));
  }
}

async function resendsLostPack(server: TestServer, encoding: 'full' | 'compact'): Promise<void> {
  let isLost = false;
  const send = async (url: URL, request: RequestInit) => {
    isLost &&= request.method !== 'PUT';
    const real = await fetch(url, request);
    if (!isLost || url.searchParams.get('probe') !== 'true') return real;
    const { blobs, ...rest } = (await real.json()) as { blobs: object[] };
    return Response.json({ ...rest, blobs: blobs.map((blob) => ({ ...blob, unreadable: true })) });
  };
  const walrus = await server.owner({ fetch: send });
  const [files, journal] = [{ a: random.bytes(5000) }, new Map<string, string>()];
  const { collectionId: previous } = await walrus.collections.publish(files, { encoding, journal });
  isLost = true;
  const again = await walrus.collections.publish(files, { previous, journal });
  assert.deepEqual([again.collectionId, again.sentBytes, await server.countBlobs(walrus)], [previous, 5000, 2]);
}

async function matchesCommand(server: TestServer, t: TestContext): Promise<void> {
  // Use many long paths, so that the collection's index is too large for its root blob.
  const many = Array.from({ length: 400 }, (_, index) => [`${`${'n'.repeat(200)}/`.repeat(3)}${index}`, `${index}`] as const);
  const folder = await temporaryFolder(t, { ...Object.fromEntries(many), big: random.bytes(100_000) });
  const state = join(await temporaryFolder(t), 'state');
  const publishWithCommand = async (...options: string[]) => {
    const words = ['publish', folder, '--url', server.url, '--state', state, '--json', ...options];
    const { stdout } = await promisify(execFile)(programOf('WALRUS_COMMAND', 'Walrus.Cli', 'walrus'), words, { env: DOTNET_ENVIRONMENT });
    return (JSON.parse(stdout) as { collectionId: string }).collectionId;
  };
  const walrus = await server.owner();

  const first = await walrus.collections.publish(await readFolder(folder), { encoding: 'compact' });
  assert.equal(await publishWithCommand('--encoding', 'compact'), first.collectionId);
  const root = await readRoot(new Network(server.url, {}), first.collectionId, true, undefined);
  assert.deepEqual((await encodingsOf(server, [...root.blobs.keys(), first.collectionId])).sort(), ['Compact', 'RS2', 'RS2']);

  await writeFile(join(folder, 'new'), 'file');
  const second = await walrus.collections.publish(await readFolder(folder), { previous: first.collectionId });
  assert.deepEqual([second.encoding, second.collectionId], ['compact', await publishWithCommand()]);
}

async function encodingsOf(server: TestServer, blobIds: string[]): Promise<string[]> {
  const { blobs } = await server.getJson<{ blobs: { encodingType?: string }[] }>(`v1/holdings?blobs=${blobIds}`);
  return blobs.map((blob) => blob.encodingType ?? 'RS2');
}
