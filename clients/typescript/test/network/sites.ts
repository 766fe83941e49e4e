import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { WalrusClient } from '../../src/index.ts';
import { failure } from '../support/checks.ts';
import type { TestServer } from '../support/server.ts';

const YEAR = 365 * 86_400_000;

async function createKeptSite(walrus: WalrusClient, page: string) {
  const { collectionId, expiresOn } = await walrus.collections.publish({ 'index.html': page }, { permanent: true });
  const keeping = await walrus.collections.keep(collectionId, { until: new Date(expiresOn.getTime() + YEAR) });
  return { ...keeping, ...(await walrus.sites.create(collectionId, { name: 'demo' })) };
}

export function siteTests(server: TestServer): void {
  test('a site is created, moved, rolled back and deleted', async () => {
    const walrus = await server.owner();
    const one = (await walrus.collections.publish({ 'index.html': 'one' })).collectionId;
    const two = (await walrus.collections.publish({ 'index.html': 'two' })).collectionId;
    const site = await walrus.sites.create(one, { name: 'my-docs' });
    const shown = () => server.getText(`v1/sites/${site.siteId}/`);
    assert.equal(await shown(), 'one');
    assert.deepEqual(await server.client().sites.get(site.siteId), site);
    await failure(walrus.sites.rollBack(site.siteId), 'Refused', /never moved/);

    const moved = await walrus.sites.move(site.siteId, two);
    assert.deepEqual(moved, { ...site, collectionId: two, previousCollectionId: one });
    assert.deepEqual(await walrus.sites.move(site.siteId, two), moved);
    assert.equal(await shown(), 'two');

    const restored = await walrus.sites.rollBack(site.siteId);
    assert.equal(await shown(), 'one');
    assert.deepEqual(await Array.fromAsync(walrus.sites.list()), [restored]);
    await failure(walrus.collections.delete(one), 'Refused', /The site my-docs shows/);
    await walrus.sites.delete(site.siteId);
    await failure(walrus.sites.get(site.siteId), 'NotFound');
  });

  test('a site moves only for its owner, and only to a collection', async () => {
    const [owner, stranger] = [await server.owner(), await server.owner()];
    const blob = await owner.store('not a collection');
    const site = await owner.sites.create((await owner.collections.publish({})).collectionId);
    const { collectionId } = await stranger.collections.publish({ 'index.html': 'mine' });
    assert.equal((await failure(stranger.sites.move(site.siteId, collectionId), 'Refused')).reason, 'ENotOwner');
    await failure(owner.sites.move(site.siteId, blob.blobId), 'InvalidCollection');
    await failure(owner.sites.move(site.siteId, 'A'.repeat(43)), 'NotFound');
    await failure(owner.sites.get(blob.objectId ?? ''), 'NotFound', /is not a site/);
  });
}

export function siteLifetimeTests(server: TestServer): void {
  test('a move or rollback shortens a kept site only on request, and locks no funds', async () => {
    const walrus = await server.owner();
    const { siteId, collectionId, keptUntil, fundedUntilEpoch } = await createKeptSite(walrus, 'a tpyo');
    const next = await walrus.collections.publish({ 'index.html': 'a typo' }, { permanent: true });
    const balance = await walrus.account.getBalance();

    const dates = new RegExp(`demo .* ${keptUntil.toISOString()}.* ${next.expiresOn.toISOString()}.* collections.keep.* allowShorter`);
    await failure(walrus.sites.move(siteId, next.collectionId), 'Refused', dates);
    assert.equal((await walrus.sites.get(siteId)).collectionId, collectionId);

    const expected = { previousEndEpoch: fundedUntilEpoch, previousEnd: keptUntil, endEpoch: next.endEpoch, end: next.expiresOn };
    assert.deepEqual((await walrus.sites.move(siteId, next.collectionId, { allowShorter: true })).shortened, expected);
    assert.equal((await walrus.sites.rollBack(siteId)).shortened, undefined);
    await failure(walrus.sites.rollBack(siteId), 'Refused', dates);
    assert.deepEqual((await walrus.sites.rollBack(siteId, { allowShorter: true })).shortened, expected);
    assert.equal(await walrus.account.getBalance(), balance);

    await walrus.collections.keep(next.collectionId, { until: expected.previousEnd });
    await walrus.sites.rollBack(siteId);
    const kept = await server.getJson<{ objects: unknown[] }>(`v1/collections?keptBy=${walrus.account.address}`);
    assert.equal(kept.objects.length, 2);
  });

  test('a site that is not kept is shortened only on request, and a move extends nothing', async () => {
    const walrus = await server.owner();
    const publish = (page: string, epochs: number) => walrus.collections.publish({ 'index.html': page }, { epochs });
    const [first, second, third] = [await publish('long', 40), await publish('extended', 2), await publish('short', 2)];
    const { siteId } = await walrus.sites.create(first.collectionId);

    const balance = await walrus.account.getBalance();
    const advice = new RegExp(`lasts until ${first.expiresOn.toISOString()}.* collections.extend.* allowShorter`);
    await failure(walrus.sites.move(siteId, second.collectionId), 'Refused', advice);
    assert.equal(await walrus.account.getBalance(), balance);

    await walrus.collections.extend(second.collectionId, { expiresOn: first.expiresOn });
    await walrus.sites.move(siteId, second.collectionId);
    assert.equal((await walrus.collections.find(second.collectionId))?.endEpoch, first.endEpoch);
    await walrus.sites.move(siteId, third.collectionId, { allowShorter: true });
    assert.equal((await walrus.collections.find(third.collectionId))?.endEpoch, third.endEpoch);
  });

  test('a site moves away from a kept version that cannot be read', async () => {
    const blocked = new Set<string>();
    const walrus = await server.owner({
      fetch: async (url, request) => (blocked.has(url.pathname) ? new Response(null, { status: 451 }) : fetch(url, request)),
    });
    const site = await createKeptSite(walrus, 'blocked');
    blocked.add(`/v1/blobs/${site.collectionId}`);
    await assert.rejects(walrus.collections.open(site.collectionId));

    const { collectionId } = await walrus.collections.publish({ 'index.html': 'allowed' });
    const moved = await walrus.sites.move(site.siteId, collectionId, { allowShorter: true });
    assert.equal(moved.shortened?.previousEndEpoch, site.fundedUntilEpoch);
  });
}
