import { closeSync, constants, fstatSync, openSync, readSync, type Stats } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { type ContentSource, changedError } from '../blobs/content.ts';
import { diskSlices } from './time-slices.ts';

const MAX_BLOCKING_LENGTH = 64 << 10;

// If a pipe has taken the file's place, a plain open would wait for a writer. Windows has no such flag, and no such pipes.
const READ_FLAGS = constants.O_RDONLY | (constants.O_NONBLOCK ?? 0);

/** A file as content for `store` or `publish`. It is read in parts, and holds no handle in between. */
export async function openFile(path: string): Promise<ContentSource> {
  const stats = await stat(path);
  if (!stats.isFile()) throw new TypeError(`${JSON.stringify(path)} is not a regular file.`);
  return fileSource(path, stats);
}

export function fileSource(path: string, first: Stats): ContentSource {
  return { size: first.size, name: basename(path), read };

  async function read(offset: number, length: number): Promise<Uint8Array> {
    try {
      if (length > MAX_BLOCKING_LENGTH) return await readPart(path, first, offset, length, READ_FLAGS);
      return await diskSlices.run(() => readPartSync(path, first, offset, length));
    } catch (error) {
      // Another program, such as a file server, has a lease on the file. A plain open waits until it lets go.
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      return readPart(path, first, offset, length, constants.O_RDONLY);
    }
  }
}

function readPartSync(path: string, first: Stats, offset: number, length: number): Uint8Array {
  const file = openSync(path, READ_FLAGS);
  try {
    const bytes = new Uint8Array(length);
    let filled = 0;
    while (filled < length) {
      const bytesRead = readSync(file, bytes, filled, length - filled, offset + filled);
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    requireUnchanged(path, first, fstatSync(file), filled === length);
    return bytes;
  } finally {
    closeSync(file);
  }
}

async function readPart(path: string, first: Stats, offset: number, length: number, flags: number): Promise<Uint8Array> {
  const file = await open(path, flags);
  try {
    const bytes = new Uint8Array(length);
    let filled = 0;
    while (filled < length) {
      const { bytesRead } = await file.read(bytes, filled, length - filled, offset + filled);
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    requireUnchanged(path, first, await file.stat(), filled === length);
    return bytes;
  } finally {
    await file.close();
  }
}

function requireUnchanged(path: string, first: Stats, now: Stats, wasComplete: boolean): void {
  if (!wasComplete || now.size !== first.size || now.mtimeMs !== first.mtimeMs) throw changedError(`File ${JSON.stringify(path)}`);
}
