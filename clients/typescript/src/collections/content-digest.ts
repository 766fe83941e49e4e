import { utf8 } from '../encoding/bytes.ts';
import { startSha256 } from '../encoding/hashes.ts';
import type { CollectionEntry } from './page.ts';

const BATCH_LENGTH = 16 << 10;

/** The digest of files in the order of their paths (collections 1). */
export async function contentDigestOf(files: Iterable<CollectionEntry> | AsyncIterable<CollectionEntry>): Promise<string> {
  const digest = startSha256(Number.POSITIVE_INFINITY);
  let lines = '';
  for await (const { sha256, path } of files) {
    lines += `${sha256}  ${path}\n`;
    if (lines.length < BATCH_LENGTH) continue;
    digest.update(utf8(lines));
    lines = '';
  }
  digest.update(utf8(lines));
  return digest.finish();
}
