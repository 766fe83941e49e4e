import { readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import type { TestContext } from 'node:test';

export const PACKAGE = resolve(import.meta.dirname, '../..');
export const REPOSITORY = resolve(PACKAGE, '../..');

export function readText(path: string): string {
  return readFileSync(join(REPOSITORY, path), 'utf8');
}

export function readVectors<T>(name: string): T {
  return JSON.parse(readFileSync(join(process.env.WALRUS_VECTORS ?? join(REPOSITORY, 'tests/vectors'), name), 'utf8')) as T;
}

/** These programs end before they gain from profiling themselves. */
export const DOTNET_ENVIRONMENT = { ...process.env, DOTNET_TieredPGO: '0' };

/** A program of the Release build, unless the variable names another. */
export function programOf(variable: string, project: string, name: string): string {
  return process.env[variable] ?? join(REPOSITORY, 'src', project, 'bin/Release', name);
}

export async function temporaryFolder(test: TestContext, files: Record<string, string | Uint8Array> = {}): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'walrus-'));
  test.after(() => rm(folder, { recursive: true }));
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), content);
  }
  return folder;
}
