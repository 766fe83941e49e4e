// Reads the version that a publication builds on.

import { download } from '../blobs/download.js';
import { sha256Of } from '../encoding/hashes.js';
import { WalrusError } from '../errors.js';
import type { Network } from '../network.js';
import { collect } from '../streams.js';
import { findUsable, type Term } from './copies.js';
import type { HashedFile } from './files.js';
import { MAX_PACK_SIZE } from './layout.js';
import type { Chunk } from './manifest.js';
import { LAST_PUBLISHED } from './pack-store.js';
import type { PublishOptions } from './publish-options.js';
import { ManifestReader } from './reader.js';
import { type EarlierVersion, findReusable, groupByPack } from './reuse.js';

/** Undefined if there is none, or if it is gone, blocked, priced or false. */
export async function readPrevious(
  network: Network,
  files: readonly HashedFile[],
  term: Term,
  options: PublishOptions,
): Promise<EarlierVersion | undefined> {
  const { previous, allowLeftovers, journal, signal } = options;
  if (previous === undefined) return undefined;
  try {
    const manifest = await ManifestReader.open(network, previous, network.trusts(options), signal);
    const chunks: Chunk[] = [];
    for await (const file of manifest.listFiles('', signal)) for (const chunk of file.chunks) chunks.push(chunk);
    const packs = [...manifest.root.blobs.values()].filter((blob) => blob.size <= MAX_PACK_SIZE).map((blob) => blob.blobId);
    const earlier = { root: manifest.root, chunks, usable: await findUsable(network, packs, term, signal), allowLeftovers };
    if ((await journal?.get(LAST_PUBLISHED)) !== previous) await verify(network, files, earlier, signal);
    if (allowLeftovers && term.permanent) network.warn('Leftovers of removed or changed files become permanent with this version.');
    return earlier;
  } catch (error) {
    if (!(error instanceof WalrusError) || error.isTransient) throw error;
    network.warn(`Everything counts as new, because the previous version is not used. ${error.message}`);
    return undefined;
  }
}

/** A stranger's manifest may claim a known hash for other bytes. */
async function verify(network: Network, files: readonly HashedFile[], earlier: EarlierVersion, signal: AbortSignal | undefined) {
  for (const { blobId, size, chunks } of groupByPack(findReusable(files, earlier), earlier.root)) {
    const bytes = await collect(download(network.gateway, blobId, { start: 0, end: size }, signal));
    for (const { offset, length, sha256 } of chunks) {
      if ((await sha256Of(bytes.subarray(offset, offset + length))) === sha256) continue;
      throw new WalrusError(
        'VerificationFailed',
        `Bytes ${offset} to ${offset + length} of blob ${blobId} do not have the listed SHA-256.`,
      );
    }
  }
}
