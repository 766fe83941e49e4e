// Generates ignore rules, and paths that they match or narrowly miss.
import { itemAt } from '../../src/arrays.ts';
import type { Random } from './random.ts';

/** A part of a rule, and some of the texts that it matches. */
type Token = readonly [pattern: string, matches: readonly string[]];

export interface IgnoreCase {
  readonly rule: string;
  /** Files that the rule leaves out, by their own name or by that of a folder. */
  readonly matches: readonly string[];
  /** The same with one letter added, replaced or removed. The rule may still match them. */
  readonly neighbours: readonly string[];
}

const PATHS_PER_RULE = 4;
// The last four take two UTF-16 units each, and the two emoji share the first of them.
const LETTERS = ['a', 'b', 'x', 'é', '海', 'ｚ', '𝒜', '🦭', '🦮', '𠮷'];
const except = (...letters: string[]) => LETTERS.filter((letter) => !letters.includes(letter));

const TOKENS: readonly Token[] = [
  ['a', ['a']],
  ['é', ['é', 'e\u0301']],
  ['🦭', ['🦭']],
  ['\\?', ['?']],
  ['\\[', ['[']],
  ['?', LETTERS],
  ['*', ['', 'a🦭', '🦮𠮷b', ...LETTERS]],
  ['[a-c]', ['a', 'b']],
  ['[!x]', except('x')],
  ['[^a-c]', except('a', 'b')],
  ['[!🦭]', except('🦭')],
  ['[x🦭]', ['x', '🦭']],
  ['[𝒜-🦭]', ['𝒜', '🦭']],
  ['[海-🦭]', ['海', 'ｚ', '𝒜', '🦭']],
];
const ANYWHERE: Token = ['', ['', 'a/', '🦭/b/']];
const STARTS: readonly Token[] = [
  ['', ['']],
  ['/', ['']],
  ['**/', ['', 'a/', '🦭/b/']],
  ['?/', ['a/', '🦭/']],
  ['*/**/', ['a/', '🦭/b/']],
];
const ENDS: readonly Token[] = [
  ['', ['']],
  ['', ['', '/a']],
  ['/', ['/a', '/🦭/b']],
  ['/**', ['/🦭', '/a/b']],
  ['/**/[!x]', ['/🦭', '/a/b']],
];

/** The rule and its paths contain the label, so that the rules with other labels do not apply to them. */
export function drawIgnoreCase(random: Random, label: string): IgnoreCase {
  const name = Array.from({ length: 1 + random.below(3) }, () => random.pick(TOKENS));
  const end = random.pick(ENDS);
  // A slash before the end ties a rule to the top.
  const start = !/\/./.test(end[0]) && random.below(2) === 0 ? ANYWHERE : random.pick(STARTS);
  const tokens = [start, ...name.toSpliced(random.below(name.length + 1), 0, [label, [label]]), end];
  const matches = Array.from({ length: PATHS_PER_RULE }, () => tokens.map(([, texts]) => random.pick(texts)).join(''));
  const neighbours = matches.map((path) => {
    const letters = [...path];
    const place = random.below(letters.length);
    if (itemAt(letters, place) === '/') return path + random.pick(LETTERS);
    return letters.toSpliced(place, random.below(2), random.pick(['', ...LETTERS])).join('');
  });
  return {
    rule: tokens.map(([pattern]) => pattern).join(''),
    matches,
    neighbours: neighbours.filter((path) => !path.split('/').includes('')),
  };
}

/** The folders above a file, from the top. */
export function foldersOf(path: string): string[] {
  return [...path.matchAll(/\//g)].map((slash) => path.slice(0, slash.index));
}
