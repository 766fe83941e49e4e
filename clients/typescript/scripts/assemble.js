// The parts of the package that are built or come from elsewhere in the repository.
import { execFileSync, execSync } from 'node:child_process';
import { copyFileSync, cpSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

export const source = join(import.meta.dirname, '..');

// On Windows, npm is a script that only a shell can start.
export function npm(command, cwd) {
  return execSync(`npm ${command} --ignore-scripts --loglevel error`, { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
}

export function assemble(target) {
  const changedAt = (path) => statSync(join(source, path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (changedAt('node_modules/.package-lock.json') < changedAt('package-lock.json')) npm('ci --no-audit --no-fund', source);
  const tsc = ['node_modules/typescript/bin/tsc', '--project', 'tsconfig.build.json', '--outDir', join(target, 'dist')];
  execFileSync(process.execPath, tsc, { cwd: source, stdio: 'inherit' });
  copyFileSync(join(source, '../../LICENSE'), join(target, 'LICENSE'));
  for (const part of ['src', 'compiled', 'README.md']) {
    cpSync(join(source, '../../contracts', part), join(target, 'contracts', part), { recursive: true });
  }
}

export function clean(target) {
  for (const part of ['dist', 'contracts', 'LICENSE']) rmSync(join(target, part), { recursive: true, force: true });
}
