import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatWal, parseWal, toWalNumber } from '../wallet/amounts.ts';
import { quoteForShell, visible } from '../wallet/words.ts';

test('the wallet reads an amount to the FROST, and nothing else', () => {
  assert.deepEqual(['100', ' 1.5 ', '4999999999.999999999'].map(parseWal), [100_000_000_000n, 1_500_000_000n, 4_999_999_999_999_999_999n]);
  for (const text of ['', '1,000', '1e3', '-1', '1.', '0.0000000001', '99999999999']) assert.equal(parseWal(text), undefined, text);
});

test('the wallet shows an amount exactly, and a small one in FROST', () => {
  assert.deepEqual([1n, 2100n, 1_500_000_001n, 100_000_000_000n].map(formatWal), ['1 FROST', '2,100 FROST', '1.500000001 WAL', '100 WAL']);
  assert.equal(toWalNumber(1_050_000_000n), '1.05');
});

test("a name can change neither the wallet's sentence nor its command", () => {
  assert.equal(visible('a\u202eb\n'), 'a\\u202eb\\u000a');
  assert.deepEqual(['wallet.key', "it's (1).key"].map(quoteForShell), ['wallet.key', "'it'\\''s (1).key'"]);
});
