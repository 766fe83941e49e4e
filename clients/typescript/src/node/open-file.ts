import type { Stats } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { type ContentSource, changedError } from '../blobs/content.ts';

/** A file as content for `store` or `publish`. It is read in parts, and holds no handle in between. */
export async function openFile(path: string): Promise<ContentSource> {
  const stats = await stat(path);
  if (!stats.isFile()) throw new TypeError(`${JSON.stringify(path)} is not a regular file.`);
  return fileSource(path, stats);
}

export function fileSource(path: string, first: Stats): ContentSource {
  return { size: first.size, name: basename(path), read: (offset, length) => readPart(path, first, offset, length) };
}

async function readPart(path: string, first: Stats, offset: number, length: number): Promise<Uint8Array> {
  const file = await open(path);
  try {
    const bytes = new Uint8Array(length);
    let filled = 0;
    while (filled < length) {
      const { bytesRead } = await file.read(bytes, filled, length - filled, offset + filled);
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    const now = await file.stat();
    if (filled < length || now.size !== first.size || now.mtimeMs !== first.mtimeMs) throw changedError(`File ${JSON.stringify(path)}`);
    return bytes;
  } finally {
    await file.close();
  }
}
