import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeBlobId } from '../../src/proofs.ts';
import { failure } from '../support/checks.ts';
import { Random } from '../support/random.ts';
import { readText } from '../support/repository.ts';
import { SHARDS, type TestServer } from '../support/server.ts';

const random = new Random('genesis');

export function genesisTests(server: TestServer): void {
  const trusting = async () => ({ trustedGenesis: await server.getText('v1/ledger/genesis') });

  test('stores, extensions and deletions are proven across hand-overs', async () => {
    await server.advanceEpochs(1);
    const walrus = await server.owner(await trusting());
    const blob = await walrus.store(random.bytes(10), { epochs: 3 });
    const published = await walrus.collections.publish({ a: random.bytes(10) }, { epochs: 1 });
    const height = walrus.verifiedHeight;
    assert.equal((await walrus.collections.find(published.collectionId))?.endEpoch, published.endEpoch);
    await server.advanceEpochs(1);
    assert.equal(await walrus.collections.find(published.collectionId), undefined);
    await walrus.account.extend(blob, { epochs: 1 });
    const lifetime = await walrus.find(blob.blobId);
    assert.deepEqual([lifetime?.endEpoch, lifetime?.currentEpoch], [blob.endEpoch + 1, blob.endEpoch - 2]);
    await walrus.account.delete(blob);
    assert.equal(await walrus.find(blob.blobId), undefined);
    assert.ok(walrus.verifiedHeight > height && height > 0);
  });

  test("another network's proofs are refused", async () => {
    const walrus = server.client({ trustedGenesis: readText('docs/examples/availability-proof.json') });
    await failure(walrus.store('x'), 'VerificationFailed', /another network/);
  });

  test('an old proof is refused', async (t) => {
    const proofs = new Map<string, ArrayBuffer>();
    const replaying = async (url: URL, request: RequestInit) => {
      if (!url.pathname.includes('/proofs/')) return fetch(url, request);
      proofs.set(url.pathname, proofs.get(url.pathname) ?? (await (await fetch(url, request)).arrayBuffer()));
      return new Response(proofs.get(url.pathname));
    };
    const options = { ...(await trusting()), fetch: replaying };
    const walrus = server.client(options);
    const blob = await walrus.store(random.bytes(10));
    await failure(walrus.find(blob.blobId), 'StaleState', /but it has reached/);
    await failure(server.client({ ...options, minHeight: walrus.verifiedHeight }).find(blob.blobId), 'StaleState', /but it has reached/);
    t.mock.method(Date, 'now', () => blob.expiresOn.getTime());
    await failure(server.client({ ...options, maxAttempts: 1 }).find(blob.blobId), 'StaleState', /maxProofAge/);
  });

  lyingTests(server, trusting);
}

function lyingTests(server: TestServer, trusting: () => Promise<{ trustedGenesis: string }>): void {
  test('a gateway that stores nothing, or for less time, is found out', async () => {
    const bytes = random.bytes(10);
    const receipt = { alreadyCertified: { blobId: await computeBlobId(bytes, SHARDS), endEpoch: 1000 } };
    const idle = async (url: URL, request: RequestInit) => (request.method === 'PUT' ? Response.json(receipt) : fetch(url, request));
    const stingy = (url: URL, request: RequestInit) => fetch(url.href.replace('epochs=5', 'epochs=4'), request);
    for (const lying of [idle, stingy]) {
      const walrus = server.client({ ...(await trusting()), fetch: lying });
      assert.ok((await failure(walrus.store(bytes, { epochs: 5 }), 'VerificationFailed', /proof does not show it/)).mayHavePaid);
    }
  });

  test("a gateway cannot have another of the account's objects deleted", async () => {
    const swaps = new Map<string | undefined, string | undefined>();
    const lying = async (url: URL, request: RequestInit) => {
      const response = await fetch(url, request);
      if (url.pathname !== '/v1/holdings') return response;
      return new Response((await response.text()).replace(/0x\w{64}/g, (id) => swaps.get(id) ?? id));
    };
    const walrus = await server.owner({ ...(await trusting()), fetch: lying });
    const [doomed, precious] = [await walrus.store(random.bytes(10)), await walrus.store(random.bytes(10))];
    swaps.set(doomed.objectId, precious.objectId);
    await failure(walrus.account.delete({ blobId: doomed.blobId }), 'VerificationFailed', /held by object/);
    assert.equal(await server.countBlobs(walrus), 2);
  });
}
