import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type BlobRef, type CollectionFiles, type Content, WalrusAccount, WalrusClient } from '../src/index.ts';
import { Calendar } from '../src/ledger/calendar.ts';
import { MemoryGateway } from './support/memory-gateway.ts';

const DAY = 86_400_000;
const BLOB = 'A'.repeat(43);

test('a client refuses bad options', () => {
  const url = 'http://gateway.invalid';
  assert.throws(() => new WalrusClient('localhost:31415'), /starts with http/);
  assert.throws(() => new WalrusClient('http://me:secret@gateway.invalid'), /user or password/);
  assert.throws(() => new WalrusClient(url, { maxAttempts: 0 }), /maxAttempts must be a whole number from 1/);
  assert.throws(() => new WalrusClient(url, { timeout: Number.NaN }), /timeout must be/);
  assert.throws(() => new WalrusClient(url, { trustGateway: true, trustedGenesis: '' }), /only one of/);
  assert.throws(() => new WalrusClient(url).account, /has no account/);
});

test('a bad argument is named before anything is stored or signed', async () => {
  const walrus = new MemoryGateway().client({ account: WalrusAccount.generate() });
  const file = { path: 'a', content: '' };
  const cases: [RegExp, () => Promise<unknown>][] = [
    [/Invalid id "\.\.\/x"/, () => walrus.read('../x')],
    [/Invalid id/, () => walrus.collections.open(`${'A'.repeat(42)}B`)],
    [/Invalid id "site"/, () => walrus.sites.get('site')],
    [/offset must be/, () => walrus.read(BLOB, { offset: -1 })],
    [/length must be/, () => walrus.openRead(BLOB, { length: 0.5 })],
    [/content must be a string/, () => walrus.store(7 as unknown as Content)],
    [/at most 393204 bytes, not 393205.*as a collection/, () => walrus.store(new Uint8Array(393_205))],
    [/epochs must be/, () => walrus.store('', { epochs: 0 })],
    [/at most 53 epochs ahead/, () => walrus.store('', { epochs: 54 })],
    [/only one of epochs and expiresOn/, () => walrus.store('', { epochs: 1, expiresOn: new Date() })],
    [/not after the network's time/, () => walrus.store('', { expiresOn: new Date(0) })],
    [/not a valid Date/, () => walrus.store('', { expiresOn: new Date('soon') })],
    [/idempotencyKey has/, () => walrus.store('', { idempotencyKey: 'a b' })],
    [/Invalid contentType "png"/, () => walrus.store('', { contentType: 'png' })],
    [/at most 255 characters/, () => walrus.collections.publish({}, { name: 'n'.repeat(256) })],
    [/Invalid path "\/a": a name in it is empty/, () => walrus.collections.publish({ '/a': '' })],
    [/not well-formed Unicode/, () => walrus.collections.publish({ '\ud800': '' })],
    [/'a' is both a file and a folder/, () => walrus.collections.publish({ a: '', 'a.b': '', 'a/b': '' })],
    [/Two files have the path "a"/, () => walrus.collections.publish([file, file])],
    [/Invalid contentType " "/, () => walrus.collections.publish([{ ...file, contentType: ' ' }])],
    [/needs a path and a content/, () => walrus.collections.publish([new File([], 'a')] as unknown as CollectionFiles)],
    [/await readFolder/, () => walrus.collections.publish('./dist' as unknown as CollectionFiles)],
    [/await readFolder/, () => walrus.collections.publish(Promise.resolve([file]) as unknown as CollectionFiles)],
    [/the result of store/, () => walrus.account.delete(BLOB as unknown as BlobRef)],
    [/a site's name has/, () => walrus.sites.create(BLOB, { name: 'docs-' })],
  ];
  for (const [problem, call] of cases) await assert.rejects(call, problem);
});

test('a date is rounded up to the end of an epoch', () => {
  const calendar = new Calendar({ now: 10.5 * DAY, epoch: 3, nextStart: 11 * DAY, epochDuration: DAY, maxEpochs: 53 });
  const epochsUntil = (time: number) => calendar.epochsOf({ expiresOn: new Date(time) });
  assert.deepEqual([10.6 * DAY, 11 * DAY, 11 * DAY + 1, 63 * DAY].map(epochsUntil), [1, 1, 2, 53]);
  assert.throws(() => epochsUntil(63 * DAY + 1), /at most 53 epochs/);
  assert.deepEqual(calendar.startOf(3 + calendar.epochsOf({})), new Date(18 * DAY));
  assert.equal(new Calendar({ now: 0, epoch: 1, nextStart: 0, epochDuration: 1000, maxEpochs: 53 }).epochsOf({}), 53);
});
