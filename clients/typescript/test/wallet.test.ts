import assert from 'node:assert/strict';
import { test } from 'node:test';
import { quoteForShell, visible } from '../wallet/words.ts';

test("a name can change neither the wallet's sentence nor its command", () => {
  assert.equal(visible('a\u202eb\n'), 'a\\u202eb\\u000a');
  assert.deepEqual(['wallet.key', "it's (1).key"].map(quoteForShell), ['wallet.key', "'it'\\''s (1).key'"]);
});
