import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { PACKAGE, REPOSITORY, readText, temporaryFolder } from '../support/repository.ts';

const TOOLS = join(REPOSITORY, 'contracts/scripts');

/** The examples that begin with a comment which names their file. */
function filesOf(page: string): Record<string, string> {
  const examples = readText(page).matchAll(/^```\w+\n(?:\/\/|#) (\S+\.(?:sol|toml))\n(.*?)^```/gms);
  return Object.fromEntries([...examples].map(([, name = '', content = '']) => [name, content]));
}

test('a new Foundry project installs the tarball, and tests its contract against the mock', async (t) => {
  const files = filesOf('contracts/README.md');
  const project = await temporaryFolder(t, { ...files, 'package.json': '{ "private": true }' });
  // Forge would download its compiler.
  const env = { ...process.env, FOUNDRY_OFFLINE: 'true', FOUNDRY_SOLC: join(TOOLS, 'solc.js') };
  const run = (program: string, ...words: string[]) => promisify(execFile)(program, words, { cwd: project, env });
  const runTests = () => run(process.execPath, join(TOOLS, 'forge.js'), 'test');

  await run(process.execPath, join(PACKAGE, 'scripts/pack.js'), project, '1.2.3');
  await run('npm', 'install', '--no-audit', '--no-fund', './walrus-cloud-client-1.2.3.tgz');
  assert.match((await runTests()).stdout, /2 tests passed, 0 failed/);

  const compiled = createRequire(join(project, 'package.json')).resolve('@walrus-cloud/client/contracts/compiled/StorageEscrow.json');
  assert.equal(await readFile(compiled, 'utf8'), readText('contracts/compiled/StorageEscrow.json'));

  await writeFile(join(project, 'src/Gallery.sol'), files['src/Gallery.sol']?.replace(/^.*Walrus\.requireStored.*$/m, '') ?? '');
  await assert.rejects(runTests(), { stdout: /1 tests passed, 1 failed/ });
});
