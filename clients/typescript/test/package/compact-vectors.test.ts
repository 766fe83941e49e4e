import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { PACKAGE, readVectors } from '../support/repository.ts';

for (const encoding of ['compact', 'balanced']) {
  test(`the vectors of ${encoding} blobs are those that the script prints`, () => {
    const printed = execFileSync(process.execPath, ['scripts/compact-vectors.js', encoding], { cwd: PACKAGE, encoding: 'utf8' });
    assert.deepEqual(JSON.parse(printed), readVectors(`${encoding}.json`));
  });
}
