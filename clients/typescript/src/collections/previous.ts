// Reads the version that a publication builds on.

import { download } from '../blobs/download.ts';
import { sha256Of } from '../encoding/hashes.ts';
import { WalrusError } from '../errors.ts';
import { encodingOf, type Holding } from '../ledger/queries.ts';
import type { Network } from '../network.ts';
import type { BlobEncoding } from '../options.ts';
import { collect } from '../streams.ts';
import { probeHoldings, selectUsable, type Term } from './copies.ts';
import type { HashedFile } from './files.ts';
import { MAX_PACK_SIZE } from './layout.ts';
import type { Chunk } from './manifest.ts';
import { LAST_ENCODING, LAST_PUBLISHED } from './pack-store.ts';
import type { PublishOptions } from './publish-options.ts';
import { ManifestReader } from './reader.ts';
import { type EarlierVersion, findReusable, groupByPack } from './reuse.ts';
import type { Root } from './root.ts';

export interface Basis {
  /** The encoding of the blobs that hold the new version's files. */
  readonly encoding: BlobEncoding;
  /** The previous version. Undefined if none was given, or if it cannot be read or fails verification. */
  readonly earlier?: EarlierVersion;
}

/**
 * Reads the collection's previous version, and chooses an encoding for the new version. Keeps the previous encoding unless the options
 * specify another.
 */
export async function readPrevious(network: Network, files: readonly HashedFile[], term: Term, options: PublishOptions): Promise<Basis> {
  const { previous, allowLeftovers, journal, signal } = options;
  const last = await journal?.get(LAST_ENCODING);
  let encoding: BlobEncoding = options.encoding ?? (last === 'compact' || last === 'balanced' ? last : 'full');
  if (previous === undefined) return { encoding };
  try {
    const manifest = await ManifestReader.open(network, previous, network.trusts(options), signal);
    const packs = [...manifest.root.blobs.values()].filter((blob) => blob.size <= MAX_PACK_SIZE).map((blob) => blob.blobId);
    const holdings = await probeHoldings(network, packs, signal);
    encoding = options.encoding ?? findEncoding(holdings) ?? encoding;
    const chunks: Chunk[] = [];
    for await (const file of manifest.listFiles('', signal)) for (const chunk of file.chunks) chunks.push(chunk);
    const usable = selectUsable(inEncoding(holdings, manifest.root, encoding), term);
    const earlier = { root: manifest.root, chunks, usable, allowLeftovers };
    if ((await journal?.get(LAST_PUBLISHED)) !== previous) await verify(network, files, earlier, signal);
    if (allowLeftovers && term.permanent) network.warn('Leftovers of removed or changed files become permanent with this version.');
    return { encoding, earlier };
  } catch (error) {
    // If the nodes have lost a blob of the previous version, retrying would not help, so continue without that version.
    if (!(error instanceof WalrusError) || (error.isTransient && error.reason !== 'BLOB_UNAVAILABLE')) throw error;
    network.warn(`Everything counts as new, because the previous version is not used. ${error.message}`);
    return { encoding };
  }
}

function findEncoding(packs: readonly Holding[]): BlobEncoding | undefined {
  const known = packs.filter((pack) => pack.endEpoch !== undefined);
  if (known.length === 0) return undefined;
  return known.map(encodingOf).find((encoding) => encoding !== 'full') ?? 'full';
}

/**
 * Returns the packs that already have the right encoding. A pack that holds manifest pages must be `full`. Any other pack must match
 * `encoding`.
 */
function inEncoding(packs: readonly Holding[], root: Root, encoding: BlobEncoding): Holding[] {
  const ofPages = new Set(root.pages.flatMap(({ content }) => (content instanceof Uint8Array ? [] : [content.blobId])));
  return packs.filter((pack) => encodingOf(pack) === (ofPages.has(pack.blobId) ? 'full' : encoding));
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
