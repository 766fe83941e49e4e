import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeAny, isUnicode } from '../encoding/text.ts';
import { ignoreRules } from './ignore-rules.ts';

export const IGNORE_FILE = '.walrusignore';

const NOT_ASCII = /\P{ASCII}/u;
// UTF-16 read as UTF-8 has NULs. UTF-8 read as UTF-16 has half a character, or a line end inside one.
// That looks like a Gurmukhi or Gujarati letter, but follows an unrelated script, or starts a line without a second one.
const MISREAD_TEXT = /\0|\ufffd|\u0a0d|[^\0-\u0aff\u2000-\u201f][\u0a00-\u0aff]|\n[\u0a00-\u0aff](?![\u0a00-\u0aff])/;
// In East Asian code pages, the second byte of a letter can look like ASCII.
const GUESSED_LETTERS = /([^ -~][@-~]?)+/g;

interface IgnoreFile {
  readonly lines: readonly string[];
  readonly isUnicode: boolean;
}

/** Reads a folder's rules, in whatever encoding they were saved. */
export async function readIgnoreFile(folder: string): Promise<IgnoreFile> {
  const exists = (await readdir(folder)).includes(IGNORE_FILE);
  const bytes = exists ? await readFile(join(folder, IGNORE_FILE)) : new Uint8Array();
  const text = decodeAny(bytes);
  if (bytes.includes(0) && MISREAD_TEXT.test(text)) throw new Error(`${IGNORE_FILE} has an unknown or mixed encoding. Save it as UTF-8.`);
  return { lines: text.split(/[\r\n]/), isUnicode: isUnicode(bytes) };
}

/** Windows-1252 is only a guess. This refuses to publish a path that a rule could name in another code page. */
export function requireUnambiguous(rules: IgnoreFile, published: readonly { path: string }[]): void {
  if (rules.isUnicode) return;
  const guessed = rules.lines.filter((line) => NOT_ASCII.test(line) && !line.startsWith('!'));
  const mayBeIgnored = ignoreRules(guessed.map((line) => line.replace(GUESSED_LETTERS, '*').replace(/[ /\\]+$/, '')));
  const paths = published.flatMap((file) => withFolders(file.path));
  const doubtful = paths.find((path) => NOT_ASCII.test(path) && mayBeIgnored(path, false));
  if (doubtful) throw new Error(`${IGNORE_FILE} is not in UTF-8, and may name '${doubtful}'. Save it as UTF-8.`);
}

function withFolders(path: string): string[] {
  return path.split('/').map((_, last, names) => names.slice(0, last + 1).join('/'));
}
