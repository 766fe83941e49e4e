import { isUtf8 } from 'node:buffer';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';

export const IGNORE_FILE = '.walrusignore';

/** Reads a file that says what stays private, if the folder has it. A rule that was misread would publish a file. */
export async function readIgnoreFile(folder: string, name: string): Promise<string | undefined> {
  if (!(await readdir(folder)).includes(name)) return undefined;
  const bytes = await readFile(join(folder, name));
  if (!isUtf8(bytes) || bytes.includes(0)) throw new Error(`${name} is not in UTF-8, so it could be misread. Save it as UTF-8.`);
  const text = new TextDecoder().decode(bytes);
  const line = text.split('\n').findIndex((rule) => rule.includes('\ufeff')) + 1;
  if (line > 0) throw new Error(`${name} has an invisible byte order mark in line ${line}. Type that line again.`);
  return text;
}
