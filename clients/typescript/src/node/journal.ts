import { appendFile, readFile } from 'node:fs/promises';
import type { Journal } from '../options.ts';

// A note without a value deletes its key. A line that a crash has cut lacks its semicolon.
const NOTE = /^([^ ]+)(?: ([^ ]*))?;$/;

/** A journal in a file, which is created if it is missing. The file only grows; deleting it costs uploads, but no WAL. */
export async function openJournal(path: string): Promise<Journal> {
  const notes = new Map<string, string>();
  for (const line of (await readFile(path, { encoding: 'utf8', flag: 'a+' })).split('\n')) {
    const [, key, value] = NOTE.exec(line) ?? [];
    if (key === undefined) continue;
    if (value === undefined) notes.delete(key);
    else notes.set(key, decodeURIComponent(value));
  }
  const append = (...words: string[]) => appendFile(path, `\n${words.map(encodeURIComponent).join(' ')};`);
  return {
    get: (key) => notes.get(encodeURIComponent(key)),
    set(key, value) {
      notes.set(encodeURIComponent(key), value);
      return append(key, value);
    },
    delete(key) {
      notes.delete(encodeURIComponent(key));
      return append(key);
    },
  };
}
