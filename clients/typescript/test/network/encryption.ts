import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EncryptionKey } from '../../src/index.ts';
import { assertBytes, failure } from '../support/checks.ts';
import { Random } from '../support/random.ts';
import type { TestServer } from '../support/server.ts';

export function encryptionTests(server: TestServer): void {
  const encryption = EncryptionKey.generate();

  test('an encrypted file is stored without its name, and gets a new id each time', async () => {
    const walrus = server.client({ encryption });
    const file = new File(['secret'], 'diagnosis.txt');
    const blob = await walrus.store(file);
    const response = await fetch(`${server.url}/v1/blobs/by-object-id/${blob.objectId}`);
    assert.match(await response.text(), /^WCE1/);
    assert.doesNotMatch(response.headers.get('Content-Disposition') ?? '', /diagnosis/);
    assert.notEqual((await walrus.store(file)).blobId, blob.blobId);
  });

  test('an interrupted upload resumes only with the same key', async () => {
    const content = new Random('encryption').bytes(4_300_000);
    const journal = new Map<string, string>();
    const failLastPart = (url: URL, request: RequestInit) =>
      new Headers(request.headers).get('Upload-Complete') === '?1' ? Promise.reject(new Error('offline')) : fetch(url, request);
    await failure(server.client({ encryption, trustGateway: true, fetch: failLastPart }).store(content, { journal }), 'Unavailable');

    for (const key of [EncryptionKey.generate(), encryption]) {
      const walrus = server.client({ encryption: key, trustGateway: true });
      const positions: number[] = [];
      const { blobId } = await walrus.store(content, { journal, onProgress: ({ bytes }) => positions.push(bytes) });
      assert.equal(positions[0], key === encryption ? 4 << 20 : 0);
      assertBytes(await walrus.read(blobId), content);
    }
  });
}
