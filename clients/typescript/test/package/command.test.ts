import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { EncryptionKey, WalrusAccount } from '../../src/index.ts';
import { readFolder } from '../../src/node.ts';
import { assertBytes } from '../support/checks.ts';
import { Random } from '../support/random.ts';
import { DOTNET_ENVIRONMENT, programOf, temporaryFolder } from '../support/repository.ts';
import { TestServer } from '../support/server.ts';

const random = new Random('command');

describe('the walrus command', () => {
  const server = new TestServer();
  before(() => server.start());
  after(() => server.stop());

  test('a folder and its next version get the same ids as from `walrus publish`', async (t) => {
    // Long paths fill so many pages that they are stored outside the root.
    const many = Array.from({ length: 400 }, (_, index) => [`${`${'n'.repeat(200)}/`.repeat(3)}${index}`, `{"id":${index}}`] as const);
    const big = random.bytes((4 << 20) + 1);
    const files = { ...Object.fromEntries(many), 'big.GLB': big, '\uffff': 'same', '🦭': 'same', empty: '', '.env': 'left out' };
    const home = await temporaryFolder(t, { key: WalrusAccount.generate().export() });
    const folder = await temporaryFolder(t, files);
    const publishWithCommand = async (...options: string[]) => {
      const words = [
        'publish',
        folder,
        '--url',
        server.url,
        '--wallet',
        join(home, 'key'),
        '--state',
        join(home, 'state'),
        '--yes',
        '--json',
        ...options,
      ];
      const { stdout } = await promisify(execFile)(programOf('WALRUS_COMMAND', 'Walrus.Cli', 'walrus'), words, { env: DOTNET_ENVIRONMENT });
      return (JSON.parse(stdout) as { collectionId: string }).collectionId;
    };
    const walrus = server.client({ account: WalrusAccount.generate(), trustGateway: true });

    const first = await publishWithCommand();
    assertBytes(await (await walrus.collections.open(first)).read('big.GLB'), big);
    assert.equal((await walrus.collections.publish(await readFolder(folder))).collectionId, first);

    await writeFile(join(folder, 'empty'), 'no longer');
    const second = await walrus.collections.publish(await readFolder(folder), { previous: first });
    assert.equal(await publishWithCommand('--previous', first), second.collectionId);
  });

  test('private versions get the same ids and digests as from the command, and each client reads those of the other', (t) =>
    comparePrivateVersions(t, server));
});

async function comparePrivateVersions(t: TestContext, server: TestServer): Promise<void> {
  const [encryption, account, big] = [new EncryptionKey(random.bytes(32)), WalrusAccount.generate(), random.bytes(5 << 20)];
  const many = Array.from({ length: 400 }, (_, index) => [`${`${'n'.repeat(200)}/`.repeat(3)}${index}`, `{"id":${index}}`] as const);
  const folder = await temporaryFolder(t, { ...Object.fromEntries(many), big, '🦭': 'seal', empty: '' });
  const home = await temporaryFolder(t, { key: encryption.export().toHex() });
  const run = (...words: string[]) => server.run(...words, '--encryption-key-file', join(home, 'key'), '--json');
  const publishWithCommand = async (...options: string[]) => {
    const output = await run('publish', folder, '--state', join(home, 'state'), '--yes', ...options);
    const { collectionId, contentDigest } = JSON.parse(output) as { collectionId: string; contentDigest: string };
    return [collectionId, contentDigest] as const;
  };
  const walrus = server.client({ account, encryption });

  const [previous, digest] = await publishWithCommand();
  assertBytes(await (await walrus.collections.open(previous)).read('big'), big);
  const first = await walrus.collections.publish(await readFolder(folder));
  assert.deepEqual([first.collectionId, first.contentDigest], [previous, digest]);

  const patched = Buffer.concat([big.subarray(0, 1000), Buffer.from('inserted'), big.subarray(1000)]);
  await writeFile(join(folder, 'big'), patched);
  const second = await walrus.collections.publish(await readFolder(folder), { previous, allowLeftovers: true });
  await run('download', second.collectionId, join(home, 'copy'));
  assertBytes(await readFile(join(home, 'copy/big')), patched);
  assert.deepEqual(await publishWithCommand('--previous', previous, '--allow-leftovers'), [second.collectionId, second.contentDigest]);
}
