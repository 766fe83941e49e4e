import { utf8 } from '../encoding/bytes.ts';
import { startSha256 } from '../encoding/hashes.ts';
import type { CollectionEntry } from './page.ts';

/** The digest of files in the order of their paths (collections 1). */
export async function contentDigestOf(files: Iterable<CollectionEntry> | AsyncIterable<CollectionEntry>): Promise<string> {
  const digest = startSha256(Number.POSITIVE_INFINITY);
  for await (const { sha256, path } of files) digest.update(utf8(`${sha256}  ${path}\n`));
  return digest.finish();
}
