// Finds what will not work as the publisher expects, before anything is sent. The .NET client makes the same checks, and
// tests/vectors/publishing.json holds both to the same messages.

import { mapConcurrently } from '../../arrays.ts';
import { findType } from '../../blobs/file-types.ts';
import { decodePublished, isUtf8 } from '../../encoding/text.ts';
import { WalrusError } from '../../errors.ts';
import type { InputFile } from '../files.ts';
import { MAX_CHUNK_SIZE } from '../manifest.ts';
import { checkCompressed } from './compressed.ts';
import { checkHeaders, checkRedirects } from './site-files.ts';
import { checkSiteResources, SITE_RESOURCES } from './site-resources.ts';

const FILES_AT_ONCE = 8;
const MAX_WARNINGS = 20;
const MAX_RULES_SIZE = 256 << 10;
const MAX_POINTER_SIZE = 1024;
const SAMPLE_SIZE = 1 << 20;

// A comment counts too, because the file itself is public.
const PASSWORD = /(^|[^\w-])Basic-Auth\s*:/i;
const NOT_ON_WINDOWS = /[<>:"\\|?*]|(^|\/)(CON|CONIN\$|CONOUT\$|PRN|AUX|NUL|COM[0-9¹²³]|LPT[0-9¹²³]) *(\.|\/|$)|[. ](\/|$)/i;

type Check = (file: InputFile) => Promise<string | undefined> | string | undefined;

/** Returns the warnings for sorted files. Throws if `_headers` holds a password. */
export async function checkFiles(files: readonly InputFile[], signal: AbortSignal | undefined): Promise<string[]> {
  if (files.length === 0) return ['There are no files to publish.'];
  for (const file of files) await requireNoPassword(file);
  const byPath = new Map(files.map((file) => [file.path, file]));
  const headers = await checkRules(byPath.get('_headers'), checkHeaders);
  const redirects = await checkRules(byPath.get('_redirects'), checkRedirects);
  const resources = await checkRules(byPath.get(SITE_RESOURCES), checkSiteResources);
  const warnings = limited([...headers, ...redirects, ...resources]);

  // Each kind has its own limit, so that a thousand warnings of one cannot hide another.
  const checks: Check[] = [portablePaths(), checkName, checkContent, (file) => checkCompressed(file, byPath)];
  for (const check of checks) {
    const found = await mapConcurrently(files, FILES_AT_ONCE, async (file) => {
      signal?.throwIfAborted();
      return check(file);
    });
    warnings.push(...limited(found.filter((warning) => warning !== undefined)));
  }
  return warnings;
}

function limited(warnings: string[]): string[] {
  const hidden = warnings.length - MAX_WARNINGS;
  return hidden > 0 ? [...warnings.slice(0, MAX_WARNINGS), `Further warnings of this kind are not shown: ${hidden}.`] : warnings;
}

async function checkRules(file: InputFile | undefined, check: (text: string) => Iterable<string>): Promise<Iterable<string>> {
  if (!file) return [];
  if (file.source.size > MAX_RULES_SIZE) return [`${file.path} is skipped: it is larger than ${MAX_RULES_SIZE >> 10} KiB.`];
  return check(decodePublished(await readStart(file, MAX_RULES_SIZE)));
}

/** A misplaced file is just as public. Without its NULs, ASCII is the same in any mix of encodings. */
async function requireNoPassword(file: InputFile): Promise<void> {
  if (!/(^|\/)_headers(\.txt)?$/.test(file.path)) return;
  const text = new TextDecoder().decode(await readStart(file, MAX_CHUNK_SIZE)).replaceAll('\0', '');
  const problem = `${file.path} sets Basic-Auth, but a site is public, and anyone could read the password.`;
  if (PASSWORD.test(text)) throw new WalrusError('Refused', `${problem} Remove that line.`);
}

/** Finds the paths that Windows or macOS could not save as they are. */
function portablePaths(): Check {
  const seen = new Map<string, string>();
  return ({ path }) => {
    const folded = path.normalize('NFD').toLowerCase();
    const twin = seen.get(folded);
    if (twin) return `'${twin}' and '${path}' differ only in case or Unicode form, so they collide on Windows or macOS.`;
    seen.set(folded, path);
    return NOT_ON_WINDOWS.test(path) ? `'${path}' is not a valid path on Windows.` : undefined;
  };
}

function checkName({ path }: InputFile): string | undefined {
  if (/^(_headers|_redirects|\.walrusignore)\.txt$/.test(path)) return `'${path}' has no effect. Remove '.txt' from its name.`;
  return /(^|\/)\._[^/]*$/.test(path) ? `'${path}' looks like macOS metadata. To leave such files out, ignore '._*'.` : undefined;
}

async function checkContent(file: InputFile): Promise<string | undefined> {
  const { path, source } = file;
  const type = file.contentType ?? findType(path) ?? '';
  const claimsUtf8 = type.endsWith('charset=utf-8') || type === 'application/json';
  if (!claimsUtf8 && source.size > MAX_POINTER_SIZE) return undefined;

  const start = await readStart(file, SAMPLE_SIZE);
  if (start.length <= MAX_POINTER_SIZE && new TextDecoder().decode(start).startsWith('version https://git-lfs.github.com/spec/v1')) {
    return `'${path}' is a Git LFS pointer, not the file itself. Run 'git lfs pull'.`;
  }
  if (!claimsUtf8 || isUtf8(start, start.length === source.size)) return undefined;
  return `'${path}' is not in UTF-8, so readers may get wrong characters. Convert it.`;
}

async function readStart({ source }: InputFile, limit: number): Promise<Uint8Array> {
  return source.size === 0 ? new Uint8Array() : source.read(0, Math.min(source.size, limit));
}
