import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { type RequestListener, Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, describe, type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { findType } from '../../src/blobs/file-types.ts';
import { WalrusAccount } from '../../src/index.ts';
import { listen, serve } from '../support/http.ts';
import { PACKAGE, readText, temporaryFolder } from '../support/repository.ts';
import { TestServer } from '../support/server.ts';

const VITE = 'vite@8.4.6';
// Version 7 is tested too, because its development server moves dependencies away from their WebAssembly.
const VITE_7 = 'vite7@npm:vite@7.3.8';
const CHROMIUM = 'chromium-headless-shell';
const SAMPLE_OUTPUT = /^hello, walrus\nhttp:\/\/\S+\/ \{"name":"One"\}\n/;

// The page reports what the sample has logged, or its error.
const PAGE = `<!doctype html>
<script>
  let log = '';
  const report = () => fetch('/report', { method: 'POST', body: log });
  console.log = (...words) => { log += words.join(' ') + '\\n'; if (log.split('\\n').length > 2) report(); };
  addEventListener('error', (event) => { log += event.message; report(); }, true);
</script>
<script type="module" src="/sample.js"></script>`;

// Its file has several chunks, so the browser also hashes a whole file.
const privateSample = (url: string) => `
import { EncryptionKey, WalrusClient } from '@walrus-cloud/client';

const { collections } = new WalrusClient('${url}', { encryption: new EncryptionKey('${'07'.repeat(32)}') });
const text = Array.from({ length: 400_000 }, (_, index) => index).join();
const { collectionId, contentDigest } = await collections.publish({ 'numbers.csv': text });
console.log(collectionId, contentDigest);
console.log(new TextDecoder().decode(await (await collections.open(collectionId)).read('numbers.csv')) === text);`;

const server = new TestServer();
let project = '';

async function run(program: string, ...words: string[]): Promise<string> {
  try {
    return (await promisify(execFile)(program, words, { cwd: project })).stdout;
  } catch (cause) {
    // The compiler prints its findings to standard output, which the message lacks.
    throw cause instanceof Error && 'stdout' in cause ? new Error(`${cause.message}\n${cause.stdout}`, { cause }) : cause;
  }
}

function examplesOf(page: string): string[] {
  return [...readText(page).matchAll(/^```ts\n(.*?)^```/gms)].map(([, code = '']) => code.replaceAll('http://127.0.0.1:31415', server.url));
}

function serveFolder(folder: string): RequestListener {
  return (request, response) => {
    const path = request.url === '/' ? '/index.html' : (request.url ?? '');
    readFile(join(folder, path)).then(
      (content) => response.setHeader('Content-Type', findType(path) ?? '').end(content),
      (error: unknown) => response.writeHead(404).end(String(error)),
    );
  };
}

async function runsUnderViteDev(t: TestContext): Promise<void> {
  await writeFile(join(project, 'index.html'), PAGE);
  await run('npm', 'install', '--no-audit', '--no-fund', '--save-dev', VITE_7);
  const { createServer } = await import(pathToFileURL(join(project, 'node_modules/vite7/dist/node/index.js')).href);
  // The socket for hot reloading would otherwise take a fixed port.
  const reloads = new Server();
  const hmr = { server: reloads, clientPort: await listen(reloads) };
  const vite = await createServer({ root: project, server: { middlewareMode: true, watch: null, hmr } });
  t.after(() => vite.close().finally(() => reloads.close()));
  assert.match(await runInChromium(t, vite.middlewares), SAMPLE_OUTPUT);
}

async function publishesPrivately(t: TestContext): Promise<void> {
  await writeFile(join(project, 'private.js'), privateSample(server.url));
  await writeFile(join(project, 'index.html'), PAGE.replace('/sample.js', '/private.js'));
  await run('npm', 'install', '--no-audit', '--no-fund', '--save-dev', VITE);
  await run('node_modules/.bin/vite', 'build', '--outDir', 'private');
  const output = await runInChromium(t, serveFolder(join(project, 'private')));
  assert.match(output, /^[\w-]{43} [0-9a-f]{64}\ntrue\n$/);
  assert.equal(await run(process.execPath, 'private.js'), output);
}

/** Opens a site in Chromium, and returns what its page reports. */
async function runInChromium(t: TestContext, site: RequestListener): Promise<string> {
  const reports = new EventTarget();
  const url = await serve(t, (request, response) => {
    if (request.url !== '/report') return site(request, response);
    const report = (data: unknown) => {
      reports.dispatchEvent(new MessageEvent('report', { data }));
      response.end();
    };
    text(request).then(report, report);
  });
  const flags = ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update'];
  if (process.getuid?.() === 0) flags.push('--no-sandbox');
  // It runs until its debugging pipe closes.
  const words = [...flags, '--remote-debugging-pipe', `--user-data-dir=${join(project, 'profile')}`, url];
  const browser = spawn(CHROMIUM, words, { stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'] });
  const exit = once(browser, 'exit');
  t.after(async () => {
    for (const pipe of browser.stdio) pipe?.destroy();
    await exit;
  });
  const [report] = await Promise.race([once(reports, 'report'), exit]);
  assert.ok(report instanceof MessageEvent, `Chromium exited with ${report}.`);
  return String(report.data);
}

describe('the tarball in an empty project', () => {
  before(async () => {
    project = await mkdtemp(join(tmpdir(), 'walrus-'));
    await run(process.execPath, join(PACKAGE, 'scripts/pack.js'), project, '1.2.3-dev.4.gabc');
    await writeFile(join(project, 'package.json'), '{ "private": true, "type": "module" }');
    await run('npm', 'install', '--no-audit', '--no-fund', './walrus-cloud-client-1.2.3-dev.4.gabc.tgz');
    await server.start();
    await writeFile(join(project, 'sample.js'), examplesOf('clients/typescript/README.md').join(''));
  });
  after(() => Promise.all([server.stop(), rm(project, { recursive: true, maxRetries: 5 })]));

  test('it has its code, contracts, README and licence, and three dependencies', async () => {
    assert.deepEqual((await readdir(join(project, 'node_modules/@walrus-cloud/client'))).sort(), [
      'LICENSE',
      'README.md',
      'contracts',
      'dist',
      'package.json',
    ]);
    assert.equal((await run('npm', 'ls', '--all', '--parseable')).trim().split('\n').length, 2 + 3);
  });

  test('the sample of ten lines runs in Node', async () => {
    assert.equal((await readFile(join(project, 'sample.js'), 'utf8')).trim().split('\n').length, 10);
    assert.match(await run(process.execPath, 'sample.js'), SAMPLE_OUTPUT);
  });

  test('the sample runs in Chromium, from a default Vite build', async (t) => {
    await writeFile(join(project, 'index.html'), PAGE);
    await run('npm', 'install', '--no-audit', '--no-fund', '--save-dev', VITE);
    await run('node_modules/.bin/vite', 'build', '--outDir', 'site');
    assert.match(await runInChromium(t, serveFolder(join(project, 'site'))), SAMPLE_OUTPUT);
  });

  test('the sample runs under the development server of Vite 7', runsUnderViteDev);

  test('Chromium publishes and reads a private collection, with the same id as Node', publishesPrivately);

  test('the examples of the manual compile strictly, and run', async () => {
    const account = WalrusAccount.generate();
    await server.owner({ account });
    await mkdir(join(project, 'dist'));
    const files = {
      'manual.ts': examplesOf('docs/use/typescript.md').join(''),
      'wallet.key': account.export(),
      'genesis.json': await server.getText('v1/ledger/genesis'),
      'dist/index.html': '<h1>New</h1>',
    };
    for (const [name, content] of Object.entries(files)) await writeFile(join(project, name), content);
    const types = ['--types', 'node', '--typeRoots', join(PACKAGE, 'node_modules/@types')];
    await run(join(PACKAGE, 'node_modules/.bin/tsc'), '--strict', '--module', 'nodenext', '--target', 'es2022', ...types, 'manual.ts');
    const output = await run(process.execPath, 'manual.js');
    assert.match(output, SAMPLE_OUTPUT);
    assert.match(output, /isPermanent: true,\s+keptUntil: \d{4}-/);
  });
});

test('a plain `npm pack` has the code, the contracts and the licence', async (t) => {
  const words = ['pack', '--json', '--pack-destination', await temporaryFolder(t)];
  const { stdout } = await promisify(execFile)('npm', words, { cwd: PACKAGE });
  for (const path of ['dist/index.js', 'dist/node.d.ts', 'contracts/README.md', 'LICENSE']) assert.ok(stdout.includes(`"${path}"`), path);
  assert.ok(!(await readdir(PACKAGE)).includes('dist'));
});
