import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { WalrusAccount } from '../../src/index.ts';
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
});
