// node scripts/pack.js FOLDER VERSION: builds the package's tarball into the folder. ./pack passes the project's version.
import { execFileSync, execSync } from 'node:child_process';
import { copyFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const [folder, version] = process.argv.slice(2);
if (!folder || !version) throw new Error('Usage: node scripts/pack.js FOLDER VERSION');

const source = fileURLToPath(new URL('..', import.meta.url));
const changedAt = (path) => statSync(join(source, path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
// On Windows, npm is a script that only a shell can start.
const npm = (command, cwd) => execSync(`npm ${command} --ignore-scripts --loglevel error`, { cwd, stdio: ['ignore', 'pipe', 'inherit'] });

if (changedAt('node_modules/.package-lock.json') < changedAt('package-lock.json')) npm('ci --no-audit --no-fund', source);

const staging = mkdtempSync(join(tmpdir(), 'walrus-'));
try {
  const tsc = ['node_modules/typescript/bin/tsc', '--project', 'tsconfig.build.json', '--outDir', join(staging, 'dist')];
  execFileSync(process.execPath, tsc, { cwd: source, stdio: 'inherit' });
  const { scripts, devDependencies, overrides, ...manifest } = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8'));
  writeFileSync(join(staging, 'package.json'), `${JSON.stringify({ ...manifest, version }, null, 2)}\n`);
  copyFileSync(join(source, 'README.md'), join(staging, 'README.md'));
  copyFileSync(join(source, '../../LICENSE'), join(staging, 'LICENSE'));
  for (const part of ['src', 'compiled', 'README.md']) {
    cpSync(join(source, '../../contracts', part), join(staging, 'contracts', part), { recursive: true });
  }
  const tarball = npm('pack', staging).toString().trim();
  mkdirSync(folder, { recursive: true });
  copyFileSync(join(staging, tarball), join(folder, tarball));
} finally {
  rmSync(staging, { recursive: true });
}
