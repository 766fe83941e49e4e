import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failure, toArray } from '../support/checks.js';
import type { TestServer } from '../support/server.js';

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
    assert.deepEqual(await toArray(walrus.sites.list()), [restored]);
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
