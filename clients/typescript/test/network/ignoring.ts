import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { readFolder } from '../../src/node.ts';
import { drawIgnoreCase, foldersOf } from '../support/ignore-cases.ts';
import { Random, SEED } from '../support/random.ts';
import { temporaryFolder } from '../support/repository.ts';
import type { TestServer } from '../support/server.ts';

const LABELS = 200;

export function ignoringTests(server: TestServer): void {
  test('generated rules leave out the same files as in .NET', async (t) => {
    const { rules, paths } = drawFolder(new Random('ignore rules of both clients'));
    const folder = await temporaryFolder(t, { ...Object.fromEntries(paths.map((path) => [path, ''])), '.walrusignore': rules.join('\n') });
    const output = await server.run('publish', folder, '--state', join(await temporaryFolder(t), 'state'), '--yes', '--json');
    const collection = await server.client().collections.open((JSON.parse(output) as { collectionId: string }).collectionId);
    const inDotNet = new Set(await Array.fromAsync(collection.list(), (file) => file.path));
    const here = new Set((await readFolder(folder)).map((file) => file.path));

    const differences = [...here.symmetricDifference(inDotNet)].map((path) => {
      const applying = rules.filter((rule) => labelOf(rule) === labelOf(path));
      return `Only ${here.has(path) ? 'TypeScript' : '.NET'} publishes ${path} with the rules ${applying.join(' ')}`;
    });
    assert.equal(differences.length, 0, `Seed ${SEED}:\n${differences.join('\n')}`);
    assert.ok(here.size > paths.length / 10 && here.size < paths.length / 2, `${here.size} of ${paths.length} files are published.`);
  });
}

/** Every other rule is followed by an exception with the same label. */
function drawFolder(random: Random): { rules: string[]; paths: string[] } {
  const cases = Array.from({ length: LABELS }, (_, index) => {
    const draw = () => drawIgnoreCase(random, `k${index}_`);
    const [first, second] = [draw(), draw()];
    return index % 2 === 0 ? [first] : [first, { ...second, rule: `!${second.rule}`, neighbours: [] }];
  }).flat();
  const paths = new Set(cases.flatMap(({ matches, neighbours }) => [...matches, ...neighbours]));
  // A name cannot be both a file and a folder.
  return { rules: cases.map(({ rule }) => rule), paths: [...paths.difference(new Set([...paths].flatMap(foldersOf)))] };
}

function labelOf(text: string): string | undefined {
  return /k\d+_/.exec(text)?.[0];
}
