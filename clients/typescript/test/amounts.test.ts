import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatWal, parseWal, toWalArgument } from '../src/ledger/amounts.ts';
import { readVectors } from './support/repository.ts';

type Amounts = { frost: string; text: string }[];

const { printed, typed, refused } = readVectors<{ printed: Amounts; typed: Amounts; refused: string[] }>('amounts.json');

test('an amount is printed exactly', () => {
  for (const { frost, text } of printed) assert.equal(formatWal(BigInt(frost)), text);
});

test('what is printed can be typed', () => {
  for (const { frost, text } of [...printed, ...typed]) assert.equal(parseWal(text), BigInt(frost), text);
});

test('anything else is no amount', () => {
  for (const text of refused) assert.equal(parseWal(text), undefined, text);
});

test("a command's argument is one plain word with the same value", () => {
  for (const { frost } of printed) {
    const word = toWalArgument(BigInt(frost));
    assert.match(word, /^[\w.]+$/);
    assert.equal(parseWal(word), BigInt(frost));
  }
});
