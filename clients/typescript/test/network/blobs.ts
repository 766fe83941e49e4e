import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ed25519Keypair } from '@mysten/sui/keypairs/ed25519';
import { concat } from '../../src/encoding/bytes.ts';
import { WalrusAccount } from '../../src/index.ts';
import { assertBytes, failure, textOf } from '../support/checks.ts';
import { Random } from '../support/random.ts';
import type { TestServer } from '../support/server.ts';

const DAY = 86_400_000;
const PART = 4 << 20;
const random = new Random('blobs');

/** A connection that loses the first answer to a request of this method, after the gateway has done its work. */
function losingFirstAnswer(method: string) {
  const requests: string[] = [];
  const lossy = async (url: URL, request: RequestInit) => {
    const response = await fetch(url, request);
    if (request.method === method && requests.push(method) === 1) throw new Error(`lost ${await response.text()}`);
    return response;
  };
  return { requests, fetch: lossy };
}

export function blobTests(server: TestServer): void {
  test('a file is stored with its name and type, and read whole, in ranges and as a stream', async () => {
    const walrus = server.client();
    const bytes = random.bytes(100_000);
    const blob = await walrus.store(new File([bytes], "Zoë's (1).png"));
    assert.ok(blob.expiresOn.getTime() >= Date.now() + 7 * DAY);
    const response = await fetch(`${server.url}/v1/blobs/by-object-id/${blob.objectId}`, { method: 'HEAD' });
    assert.equal(response.headers.get('Content-Type'), 'image/png');
    assert.equal(response.headers.get('Content-Disposition'), "inline; filename*=UTF-8''Zo%C3%AB%27s%20%281%29.png");
    for (const trustGateway of [false, true]) {
      assertBytes(await walrus.read(blob.blobId, { trustGateway }), bytes);
      assertBytes(await walrus.read(blob.blobId, { trustGateway, offset: 99_990, length: 50 }), bytes.subarray(99_990));
      assertBytes(await walrus.read(blob.blobId, { trustGateway, offset: 100_000 }), new Uint8Array());
      assertBytes(concat(await Array.fromAsync(await walrus.openRead(blob.blobId, { trustGateway, offset: 5 }))), bytes.subarray(5));
    }
  });

  test('an empty blob is stored and read, and an unknown one is not found', async () => {
    const walrus = server.client();
    assert.equal(textOf(await walrus.read((await walrus.store('')).blobId)), '');
    assert.equal((await failure(walrus.openRead('A'.repeat(43)), 'NotFound')).reason, 'BLOB_NOT_FOUND');
    assert.equal(await walrus.find('A'.repeat(43)), undefined);
  });

  test('a store whose answer is lost is paid for once', async () => {
    const connection = losingFirstAnswer('PUT');
    const walrus = server.client({ account: WalrusAccount.generate(), fetch: connection.fetch });
    const blob = await walrus.store('once', { idempotencyKey: 'order-1' });
    assert.deepEqual(await walrus.store('once', { idempotencyKey: 'order-1' }), blob);
    assert.deepEqual([connection.requests.length, await server.countBlobs(walrus)], [3, 1]);
  });

  test('a large upload resumes after a lost answer, and in a later call after it was cancelled', async () => {
    const connection = losingFirstAnswer('PATCH');
    const walrus = server.client({ fetch: connection.fetch, trustGateway: true });
    const bytes = random.bytes(PART + 1000);
    const [journal, cancellation] = [new Map<string, string>(), new AbortController()];
    const stopAtSecondPart = ({ bytes: sent }: { bytes: number }) => sent === PART && cancellation.abort();
    await assert.rejects(walrus.store(bytes, { journal, signal: cancellation.signal, onProgress: stopAtSecondPart }), {
      name: 'AbortError',
    });

    const progress: number[] = [];
    const blob = await walrus.store(new Blob([bytes]), { journal, onProgress: (step) => progress.push(step.bytes) });
    assert.deepEqual([progress, connection.requests.length, journal.size], [[PART, bytes.length], 2, 0]);
    assertBytes(await walrus.read(blob.blobId), bytes);
  });

  accountTests(server);
}

function accountTests(server: TestServer): void {
  test("the Sui SDK's key pair extends and deletes a blob", async () => {
    const walrus = await server.owner({ account: new Ed25519Keypair() });
    const blob = await walrus.store(random.bytes(10), { epochs: 2 });
    const extended = await walrus.account.extend(blob, { epochs: 3 });
    assert.equal(extended.endEpoch, blob.endEpoch + 3);
    assert.equal(await walrus.account.getBalance(), 10n ** 12n - 300n);
    assert.deepEqual(await walrus.account.extend({ blobId: blob.blobId }, { expiresOn: blob.expiresOn }), extended);
    assert.equal((await walrus.find(blob.blobId))?.endEpoch, extended.endEpoch);
    await walrus.account.delete(blob);
    await failure(walrus.read(blob.blobId), 'NotFound');
  });

  test('transactions take turns, and one whose answer is lost takes effect once', async () => {
    const walrus = await server.owner({ fetch: losingFirstAnswer('POST').fetch });
    const blob = await walrus.store(random.bytes(10), { epochs: 2 });
    await Promise.all([1, 2, 4].map((epochs) => walrus.account.extend(blob, { epochs })));
    assert.equal((await walrus.find(blob.blobId))?.endEpoch, blob.endEpoch + 7);
  });

  test('a transaction is signed again only if a trusted gateway says that another process has used its nonce', async () => {
    const key = WalrusAccount.generate();
    const other = await server.owner({ account: WalrusAccount.parse(key.export()) });
    const blob = await other.store(random.bytes(10), { epochs: 2 });
    let posts = 0;
    const overtaken = async (url: URL, request: RequestInit) => {
      if (request.method === 'POST' && posts++ === 0) await other.account.extend(blob, { epochs: 1 });
      return fetch(url, request);
    };
    await server.client({ account: key, fetch: overtaken, trustGateway: true }).account.extend(blob, { epochs: 2 });
    assert.deepEqual([posts, (await other.find(blob.blobId))?.endEpoch], [2, blob.endEpoch + 3]);

    posts = 0;
    const refused = await failure(server.client({ account: key, fetch: overtaken }).account.extend(blob, { epochs: 2 }), 'Refused');
    assert.deepEqual([posts, refused.reason, refused.mayHavePaid], [1, 'EWrongNonce', true]);
  });

  test('what an account cannot do is refused with the reason', async () => {
    const [owner, stranger, poor] = [await server.owner(), await server.owner(), server.client({ account: WalrusAccount.generate() })];
    const blob = await owner.store(random.bytes(10), { permanent: true });
    await assert.rejects(owner.account.extend(blob, {}), /Set epochs or expiresOn/);
    await failure(owner.account.delete(blob), 'Refused', /is permanent/);
    await failure(owner.account.extend(blob, { epochs: 50 }), 'Refused', /at most 53 epochs/);
    await failure(owner.account.delete({ ...blob, blobId: 'A'.repeat(43) }), 'Refused', /is a copy of blob/);
    assert.equal((await failure(stranger.account.extend(blob, { epochs: 1 }), 'Refused')).reason, 'ENotOwner');
    await failure(stranger.account.delete({ blobId: blob.blobId }), 'NotFound', /owns no copy/);
    await failure(poor.account.extend(blob, { epochs: 1 }), 'Refused', /has no WAL/);
  });
}
