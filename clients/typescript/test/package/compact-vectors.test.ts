import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { PACKAGE, readVectors } from '../support/repository.js';

test('the vectors of compact blobs are those that the script prints', () => {
  const printed = execFileSync(process.execPath, ['scripts/compact-vectors.js'], { cwd: PACKAGE, encoding: 'utf8' });
  assert.deepEqual(JSON.parse(printed), readVectors('compact.json'));
});
