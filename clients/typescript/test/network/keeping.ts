import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failure } from '../support/checks.ts';
import { Random } from '../support/random.ts';
import type { TestServer } from '../support/server.ts';

const DAY = 86_400_000;
const random = new Random('keeping');

const daysAfter = (time: Date, days: number) => new Date(time.getTime() + days * DAY);

export function keepingTests(server: TestServer): void {
  test('keeping a collection costs what was said, and its funds last as long', async () => {
    const walrus = await server.owner();
    const published = await walrus.collections.publish({ a: random.bytes(10) }, { permanent: true, epochs: 2 });
    const until = daysAfter(published.expiresOn, 400);
    const cost = await walrus.collections.getKeepCost(published.collectionId, { until });
    assert.equal(cost, 2n * 400n * 100n);
    await failure(walrus.collections.keep(published.collectionId, { until, maxCost: cost - 1n }), 'Refused', /more than maxCost/);
    assert.deepEqual(await walrus.collections.keep(published.collectionId, { until }), {
      cost,
      fundedUntilEpoch: published.endEpoch + 400,
      keptUntil: until,
    });
    assert.equal(await walrus.account.getBalance(), 10n ** 12n - cost);
    const lifetime = await walrus.collections.find(published.collectionId);
    assert.deepEqual([lifetime?.keptUntil, lifetime?.isPermanent, lifetime?.endEpoch], [until, true, published.endEpoch + 51]);
    assert.equal((await walrus.collections.keep(published.collectionId, { until })).cost, 0n);

    const patron = await server.owner();
    assert.equal((await patron.collections.keep(published.collectionId, { until: daysAfter(until, 10) })).cost, 2n * 10n * 100n);
    assert.deepEqual((await walrus.collections.find(published.collectionId))?.keptUntil, daysAfter(until, 10));
  });

  test('a blob is kept for a short time without funds', async () => {
    const walrus = await server.owner();
    const blob = await walrus.store(random.bytes(10), { permanent: true, epochs: 2 });
    const until = daysAfter(blob.expiresOn, 3);
    assert.equal((await walrus.account.keep(blob, { until })).cost, 300n);
    const lifetime = await walrus.find(blob.blobId);
    assert.deepEqual([lifetime?.expiresOn, lifetime?.keptUntil], [until, until]);
  });

  test('nothing is kept that is deletable, or that the balance does not cover', async () => {
    const walrus = await server.owner();
    const deletable = await walrus.collections.publish({ a: random.bytes(10) });
    await failure(
      walrus.collections.keep(deletable.collectionId, { until: daysAfter(deletable.expiresOn, 100) }),
      'Refused',
      /permanent: true/,
    );

    const poor = await server.owner({}, 1000);
    const blob = await poor.store(random.bytes(10), { permanent: true });
    await failure(poor.account.keep(blob, { until: daysAfter(blob.expiresOn, 11) }), 'Refused', /costs 1100 FROST, but .* has 1000/);
  });
}
