import { type Stats, statSync } from 'node:fs';
import { readdir, realpath, stat } from 'node:fs/promises';
import { isAbsolute, join, relative, sep } from 'node:path';
import { mapConcurrently } from '../arrays.ts';
import { SITE_RESOURCES, siteIgnoreRules } from '../collections/checks/site-resources.ts';
import type { CollectionFile } from '../collections/files.ts';
import { IGNORE_FILE, readIgnoreFile } from './ignore-file.ts';
import { ignoreRules } from './ignore-rules.ts';
import { fileSource } from './open-file.ts';
import { refusingKeys } from './secrets.ts';
import { diskSlices } from './time-slices.ts';

const IGNORED = ['.git', '.[eE][nN][vV]', '.[eE][nN][vV].*', '.[eE][nN][vV][rR][cC]', '.DS_Store', 'Thumbs.db', IGNORE_FILE];
const ENTRIES_AT_ONCE = 16;

export interface ReadFolderOptions {
  /** More lines for `.walrusignore`, which has the syntax of `.gitignore`. */
  readonly ignore?: readonly string[] | undefined;
  /** Hears of each path that is left out. A folder's ends in a slash. */
  readonly onIgnored?: ((path: string) => void) | undefined;
  /** Allows symbolic links that leave the folder. */
  readonly followLinks?: boolean | undefined;
  /** Allows files that hold secret keys. */
  readonly allowSecrets?: boolean | undefined;
}

interface Scan extends ReadFolderOptions {
  readonly root: string;
  readonly isIgnored: (path: string, isFolder: boolean) => boolean;
}

interface Entry {
  /** In the collection. */
  readonly path: string;
  /** On disk, without links. */
  readonly location: string;
  readonly stats: Stats;
}

/** Lists the files below a folder for `publish`, and leaves out the same ones as `walrus publish`. Their content is read later. */
export async function readFolder(folder: string, options: ReadFolderOptions = {}): Promise<CollectionFile[]> {
  const root = await realpath(folder);
  const ownRules = (await readIgnoreFile(root, IGNORE_FILE))?.split(/[\r\n]/) ?? [];
  const siteResources = (await readIgnoreFile(root, SITE_RESOURCES)) ?? '{}';
  const rules = [ignoreRules([...IGNORED, ...ownRules, ...(options.ignore ?? [])]), siteIgnoreRules(siteResources)];
  const scan: Scan = { ...options, root, isIgnored: (path, isFolder) => rules.some((ignores) => ignores(path, isFolder)) };
  const files: CollectionFile[] = [];
  for await (const { path, location, stats } of walk(scan, root, '', [])) {
    const source = fileSource(location, stats);
    files.push({ path, content: options.allowSecrets ? source : refusingKeys(source, path) });
  }
  return files;
}

async function* walk(scan: Scan, folder: string, prefix: string, above: readonly string[]): AsyncGenerator<Entry, void> {
  if (above.includes(folder)) throw new Error(`The link ${JSON.stringify(prefix)} points to a folder above it. Remove it, or ignore it.`);
  const entries = await mapConcurrently(await readdir(folder, { withFileTypes: true }), ENTRIES_AT_ONCE, async (entry) => {
    const [path, location] = [prefix + entry.name, join(folder, entry.name)];
    const isFolder = entry.isDirectory() || (entry.isSymbolicLink() && (await leadsToFolder(location)));
    if (!scan.isIgnored(path, isFolder)) return [await inspect(scan, path, location, entry.isSymbolicLink())];
    scan.onIgnored?.(isFolder ? `${path}/` : path);
    return [];
  });
  for (const entry of entries.flat()) {
    if (entry.stats.isDirectory()) yield* walk(scan, entry.location, `${entry.path}/`, [...above, folder]);
    else yield entry;
  }
}

/** A broken link is reported later, unless it is ignored. */
async function leadsToFolder(link: string): Promise<boolean> {
  const [target] = await Promise.allSettled([stat(link)]);
  return target.status === 'fulfilled' && target.value.isDirectory();
}

async function inspect(scan: Scan, path: string, found: string, isLink: boolean): Promise<Entry> {
  const refuse = (problem: string, cause?: unknown): never => {
    throw new Error(`${JSON.stringify(path)} cannot be published: ${problem}.`, { cause });
  };
  const location = isLink ? await realpath(found).catch((cause: unknown) => refuse('it is a broken link', cause)) : found;
  if (isLink && !scan.followLinks && isOutside(scan.root, location)) {
    refuse('it is a link that leaves the folder. Ignore it, or set followLinks');
  }
  const stats = await diskSlices
    .run(() => statSync(location))
    .catch((cause: unknown) => refuse(path.includes('\ufffd') ? 'its name is not UTF-8' : String(cause), cause));
  if (!stats.isFile() && !stats.isDirectory()) refuse('it is a pipe, a socket or a device');
  return { path, location, stats };
}

function isOutside(root: string, location: string): boolean {
  const fromRoot = relative(root, location);
  return fromRoot.split(sep)[0] === '..' || isAbsolute(fromRoot);
}
