import assert from 'node:assert/strict';
import { createHook } from 'node:async_hooks';
import { execFileSync, spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { appendFile, readFile, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { mapConcurrently } from '../src/arrays.ts';
import { inputsOf } from '../src/collections/files.ts';
import { hashFiles } from '../src/collections/hashing.ts';
import { WalrusAccount } from '../src/index.ts';
import { ignoreRules } from '../src/node/ignore-rules.ts';
import { TimeSlices } from '../src/node/time-slices.ts';
import { openFile, openJournal, type ReadFolderOptions, readFolder } from '../src/node.ts';
import { textOf } from './support/checks.ts';
import { drawIgnoreCase, foldersOf } from './support/ignore-cases.ts';
import { MemoryGateway } from './support/memory-gateway.ts';
import { Random, SEED } from './support/random.ts';
import { temporaryFolder } from './support/repository.ts';

async function pathsOf(folder: string, options: ReadFolderOptions = {}): Promise<string[]> {
  return (await readFolder(folder, options)).map((file) => file.path).sort();
}

function utf16(text: string): Buffer {
  return Buffer.from(`\ufeff${text}`, 'utf16le');
}

test('a folder gives the same collection as its files', async (t) => {
  const files = { 'index.html': 'hi', 'a b/%#+.txt': 'marks', '.well-known/海象': '{}', 'a/b/empty': '' };
  const gateway = new MemoryGateway();
  const fromDisk = await gateway.addCollection(await readFolder(await temporaryFolder(t, files)));
  assert.equal(fromDisk.collectionId, (await gateway.addCollection(files)).collectionId);
});

test('ignored paths are left out and reported', async (t) => {
  const files = {
    '.git/HEAD': '',
    'a/.env.local': '',
    'a/b.log': '',
    'a/keep.log': '',
    'c.map': '',
    '.walrusignore': '*.log\r\n!keep.log\r\n',
  };
  const ignored: string[] = [];
  assert.deepEqual(await pathsOf(await temporaryFolder(t, files), { ignore: ['*.map'], onIgnored: (path) => ignored.push(path) }), [
    'a/keep.log',
  ]);
  assert.deepEqual(ignored.sort(), ['.git/', '.walrusignore', 'a/.env.local', 'a/b.log', 'c.map']);
});

test('rules that are not in UTF-8 are refused', async (t) => {
  const folder = await temporaryFolder(t, { a: '', 'b.log': '' });
  await writeFile(join(folder, '.walrusignore'), utf16('*.log\r\n'));
  await assert.rejects(pathsOf(folder), /\.walrusignore is not in UTF-8/);
});

test('rules have the syntax of .gitignore', () => {
  const cases: [rule: string, ignored: string[], kept: string[]][] = [
    ['a.b  ', ['a.b', 'x/a.b/'], ['axb', 'xa.b']],
    ['/a', ['a'], ['x/a']],
    ['a/', ['a/', 'x/a/'], ['a']],
    ['a/*.?s', ['a/x.js', 'a/.ts'], ['x/a/x.js', 'a/b/x.js', 'a/x.s']],
    ['a/**/b', ['a/b', 'a/x/y/b'], ['a/xb', 'ax/b']],
    ['**/a/b', ['a/b', 'x/a/b'], ['xa/b']],
    ['a/**', ['a/b', 'a/b/c'], ['a/']],
    ['[a-c][!x]', ['by', 'a🦭'], ['dy', 'bx']],
    ['\\#(\\*', ['#(*'], ['#(x']],
    ['#a', [], ['#a', 'a']],
  ];
  for (const [rule, ignored, kept] of cases) {
    const isIgnored = ignoreRules([rule]);
    assert.deepEqual(
      [...ignored, ...kept].filter((path) => isIgnored(path.replace(/\/$/, ''), path.endsWith('/'))),
      ignored,
      rule,
    );
  }
  assert.throws(() => ignoreRules(['[z-a]']), /Invalid ignore rule "\[z-a\]"/);
});

test('a generated rule leaves out the paths that are made from it', () => {
  const random = new Random('ignore rules');
  for (let count = 0; count < 1000; count++) {
    const { rule, matches } = drawIgnoreCase(random, 'k');
    const isIgnored = ignoreRules([rule]);
    const published = matches.filter((path) => !isIgnored(path, false) && !foldersOf(path).some((folder) => isIgnored(folder, true)));
    assert.deepEqual(published, [], `Seed ${SEED}: ${rule} misses ${published.join(' ')}`);
  }
});

test('the wildcards of a Walrus Site match a letter of two UTF-16 units', async (t) => {
  const files = { 'a🦭': '', 'x/b🦭': '', 'c🦭🦭': '', 'ws-resources.json': '{ "ignore": ["a?", "b[!x]", "c?"] }' };
  assert.deepEqual(await pathsOf(await temporaryFolder(t, files)), ['c🦭🦭', 'ws-resources.json']);
});

test('a link counts as its target, unless it leaves the folder or leads nowhere', async (t) => {
  const parent = await temporaryFolder(t, { 'site/a/file': 'in', 'site-secret': 'out' });
  const site = join(parent, 'site');
  await symlink('a', join(site, 'b'));
  assert.deepEqual(await pathsOf(site), ['a/file', 'b/file']);
  await symlink('../site-secret', join(site, 'out'));
  await assert.rejects(readFolder(site), /"out" cannot be published: it is a link that leaves the folder/);
  assert.deepEqual(await pathsOf(site, { followLinks: true, ignore: ['b/'] }), ['a/file', 'out']);
  await symlink('nothing', join(site, 'broken'));
  await assert.rejects(readFolder(site, { ignore: ['out'] }), /"broken" cannot be published: it is a broken link/);
  await symlink('..', join(site, 'a/up'));
  await assert.rejects(readFolder(site, { ignore: ['out', 'broken'] }), /points to a folder above it/);
});

test('a pipe, a name that is not UTF-8 and a missing folder are named', async (t) => {
  const folder = await temporaryFolder(t);
  execFileSync('mkfifo', [join(folder, 'pipe')]);
  await assert.rejects(readFolder(folder), /"pipe" cannot be published: it is a pipe/);
  await assert.rejects(openFile(join(folder, 'pipe')), /not a regular file/);
  await writeFile(Buffer.from([...Buffer.from(`${folder}/`), 0xff]), '');
  await assert.rejects(readFolder(folder, { ignore: ['pipe'] }), /its name is not UTF-8/);
  await assert.rejects(readFolder(join(folder, 'missing')), /ENOENT.*missing/);
});

test('a secret key is refused before anything is stored', async (t) => {
  const pem = generateKeyPairSync('ed25519').privateKey.export({ format: 'pem', type: 'pkcs8' }).toString();
  const others = [utf16(pem), 'AWS_REGION=x\nAWS_SECRET_ACCESS_KEY=0123456789\n', `PK${' '.repeat(20_000)}backup.json SHA256SUMS`];
  for (const key of [`${WalrusAccount.generate().export()}\n`, `suiprivkey1${'q'.repeat(59)}`, pem, ...others]) {
    const folder = await temporaryFolder(t, { a: 'harmless' });
    await writeFile(join(folder, 'notes.txt'), key);
    const gateway = new MemoryGateway();
    await assert.rejects(gateway.addCollection(await readFolder(folder)), /"notes.txt" holds a secret key/);
    assert.equal(gateway.blobs.size, 0);
    assert.equal((await gateway.addCollection(await readFolder(folder, { allowSecrets: true }))).root.fileCount, 2);
  }
});

test('keystores, keys within text and files of variables are refused too', async (t) => {
  const secrets = {
    'sui.keystore': JSON.stringify([WalrusAccount.generate().export().trim()], undefined, 2),
    'deploy.js': `const key = 'suiprivkey1${'q'.repeat(59)}';`,
    'cluster.env': '# Keep this file private.\nWalrus__ClusterSecret=0123456789\n',
    'a.env': 'DB_PASSWORD = hunter2',
    'B.ENV': 'db.password=hunter2',
  };
  for (const [name, text] of Object.entries(secrets)) {
    const files = await readFolder(await temporaryFolder(t, { [name]: text }));
    await assert.rejects(new MemoryGateway().addCollection(files), new RegExp(`"${name}" holds a secret key`));
  }
  const leftOut = { '.envrc': 'a', '.ENV': 'a', '.Env.local': 'a' };
  const texture = await readFolder(await temporaryFolder(t, { 'sky.env': 'a binary\0texture', ...leftOut }));
  assert.equal((await new MemoryGateway().addCollection(texture)).root.fileCount, 1);
});

test('a file that changes after it was opened is named', async (t) => {
  const path = join(await temporaryFolder(t, { 'log.txt': 'abcdef' }), 'log.txt');
  const file = await openFile(path);
  assert.deepEqual([file.name, file.size, textOf(await file.read(2, 3))], ['log.txt', 6, 'cde']);
  await appendFile(path, 'g');
  await assert.rejects(file.read(0, 1), /log.txt" changed/);
});

test('a short and a long read both notice a rewrite, a cut, and a pipe in place of the file', async (t) => {
  const changes = [
    (path: string) => utimes(path, 1, 1),
    (path: string) => writeFile(path, 'short'),
    (path: string) => rm(path).then(() => execFileSync('mkfifo', [path])),
  ];
  for (const change of changes) {
    const path = join(await temporaryFolder(t, { file: 'a'.repeat(100_000) }), 'file');
    const file = await openFile(path);
    await change(path);
    for (const length of [10, file.size]) await assert.rejects(file.read(0, length), /file" changed|ESPIPE/);
  }
});

test('a file on which another program holds a lease is read once it lets go', async (t) => {
  const path = join(await temporaryFolder(t, { file: 'a'.repeat(100_000) }), 'file');
  const file = await openFile(path);
  for (const length of [10, file.size]) {
    // This is F_SETLEASE with F_WRLCK. The signal that asks for the lease ends the holder.
    const holder = spawn('perl', ['-e', 'open F, "+<", shift; fcntl F, 1024, 1 or die; syswrite STDOUT, "held"; <STDIN>', path]);
    t.after(() => holder.kill());
    await once(holder.stdout, 'data');
    assert.equal((await file.read(0, length)).length, length);
  }
});

test('small files are listed, read and hashed without a trip to the thread pool for each', async (t) => {
  const files = Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`${index}.txt`, `${index}`.repeat(5000)]));
  const folder = await temporaryFolder(t, files);
  let trips = 0;
  const hook = createHook({ init: (_, type) => /^FSREQ|^HASHREQUEST/.test(type) && trips++ }).enable();
  t.after(() => hook.disable());
  assert.equal((await hashFiles(inputsOf(await readFolder(folder)), 1 << 20)).length, 200);
  assert.ok(trips > 0 && trips < 20, `${trips} trips`);
});

test('the event loop gets a turn after each blocking call that uses up the time slice', async (t) => {
  let now = 0;
  const slices = new TimeSlices(() => now);
  let turn = 0;
  let ticker = setImmediate(function count() {
    turn++;
    ticker = setImmediate(count);
  });
  t.after(() => clearImmediate(ticker));
  const countTurns = async (callMs: number) => {
    const call = () => {
      now += callMs;
      return turn;
    };
    return new Set(await mapConcurrently(Array.from({ length: 100 }), 8, () => slices.run(call))).size;
  };
  assert.equal(await countTurns(10), 100);
  assert.equal(await countTurns(0.5), 10);
});

test('a journal keeps its notes, and survives a crash in any write', async (t) => {
  const path = join(await temporaryFolder(t), 'journal');
  const journal = await openJournal(path);
  await journal.set('a', 'gone');
  await journal.delete('a');
  await journal.set('b/ c', 'old');
  const before = await readFile(path);
  await journal.set('b/ c', '. é\n');
  const after = await readFile(path);
  for (let length = before.length; length <= after.length; length++) {
    await writeFile(path, after.subarray(0, length));
    await (await openJournal(path)).set('d', 'later');
    const notes = await openJournal(path);
    assert.deepEqual([notes.get('a'), notes.get('b/ c'), notes.get('d')], [undefined, length < after.length ? 'old' : '. é\n', 'later']);
  }
});
