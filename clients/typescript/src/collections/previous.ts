// Reads the version that a publication builds on.

import { download } from '../blobs/download.ts';
import { WalrusError } from '../errors.ts';
import { encodingOf, type Holding } from '../ledger/queries.ts';
import type { Network } from '../network.ts';
import type { BlobEncoding } from '../options.ts';
import { collect } from '../streams.ts';
import { probeHoldings, selectUsable, type Term } from './copies.ts';
import type { HashedFile } from './hashing.ts';
import { MAX_PACK_SIZE } from './layout.ts';
import type { Chunk } from './manifest.ts';
import { LAST_ENCODING, LAST_PUBLISHED } from './pack-store.ts';
import { forgottenKeyError, requireNothingHidden, requirePublicRecord } from './privacy.ts';
import type { PublishOptions } from './publish-options.ts';
import { readRoot } from './read-root.ts';
import { ManifestReader } from './reader.ts';
import { type EarlierVersion, findReusable, groupByPack } from './reuse.ts';
import type { Root, SealedRoot } from './root.ts';

export interface Basis {
  /** The encoding of the blobs that hold the new version's files. */
  readonly encoding: BlobEncoding;
  /** The previous version. Undefined if none was given, or if it cannot be read or fails verification. */
  readonly earlier?: EarlierVersion;
}

export interface PreviousRoot {
  readonly collectionId: string;
  readonly root: Root | SealedRoot;
}

/** Reads the previous version's root, if there is one. Refuses if the publisher seems to have forgotten the key. */
export async function findPrevious(network: Network, options: PublishOptions): Promise<PreviousRoot | undefined> {
  const { previous, journal, signal } = options;
  const mayLackKey = !network.options.encryption && options.public !== true;
  if (mayLackKey) await requirePublicRecord(journal);
  if (previous === undefined) return undefined;
  const root = await readRoot(network, previous, network.trusts(options), signal).catch(async (error: unknown) => {
    if (!isLasting(error)) throw error;
    if (mayLackKey) await requireNothingHidden(previous, error, journal);
    warnOfNoReuse(network, error.message);
  });
  if (root && mayLackKey && 'sealed' in root) throw forgottenKeyError(`The previous version, ${previous}, is private.`);
  return root ? { collectionId: previous, root } : undefined;
}

/**
 * Reads the collection's previous version, and chooses an encoding for the new version. Keeps the previous encoding unless the options
 * specify another.
 */
export async function readPrevious(
  network: Network,
  previous: PreviousRoot | undefined,
  files: readonly HashedFile[],
  term: Term,
  options: PublishOptions,
): Promise<Basis> {
  const { allowLeftovers, journal, signal } = options;
  const last = await journal?.get(LAST_ENCODING);
  let encoding: BlobEncoding = options.encoding ?? (last === 'compact' || last === 'balanced' ? last : 'full');
  if (previous === undefined) return { encoding };
  try {
    const packs = [...previous.root.blobs.values()].filter((blob) => blob.size <= MAX_PACK_SIZE).map((blob) => blob.blobId);
    const holdings = await probeHoldings(network, packs, signal);
    encoding = options.encoding ?? findEncoding(holdings) ?? encoding;
    const manifest = await openForReuse(network, previous);
    if (!manifest) return { encoding };
    const chunks: Chunk[] = [];
    for await (const file of manifest.listFiles('', signal)) for (const chunk of file.chunks) chunks.push(chunk);
    const usable = selectUsable(inEncoding(holdings, manifest.root, encoding), term);
    const earlier = { root: manifest.root, chunks, usable, allowLeftovers };
    if ((await journal?.get(LAST_PUBLISHED)) !== previous.collectionId) await verify(network, manifest, files, earlier, signal);
    if (allowLeftovers && term.permanent) network.warn('Leftovers of removed or changed files become permanent with this version.');
    return { encoding, earlier };
  } catch (error) {
    if (!isLasting(error)) throw error;
    warnOfNoReuse(network, error.message);
    return { encoding };
  }
}

/** Packs are shared only between public versions, or between private ones with the same key. */
async function openForReuse(network: Network, { collectionId, root }: PreviousRoot): Promise<ManifestReader | undefined> {
  const manifest = await ManifestReader.unlock(network, collectionId, root);
  const hasKey = network.options.encryption !== undefined;
  if (manifest?.root.isPrivate === hasKey) return manifest;
  const locked = hasKey ? 'It was encrypted with another key.' : 'It is private.';
  warnOfNoReuse(network, manifest ? 'It is public, and anyone can read it until it is deleted.' : locked);
  return undefined;
}

/** If the nodes have lost a blob of the previous version, retrying would not help either. */
function isLasting(error: unknown): error is WalrusError {
  return error instanceof WalrusError && (!error.isTransient || error.reason === 'BLOB_UNAVAILABLE');
}

function warnOfNoReuse(network: Network, cause: string): void {
  network.warn(`Everything counts as new, because the previous version is not used. ${cause}`);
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
async function verify(
  network: Network,
  manifest: ManifestReader,
  files: readonly HashedFile[],
  earlier: EarlierVersion,
  signal: AbortSignal | undefined,
) {
  for (const { blobId, size, chunks } of groupByPack(findReusable(files, earlier), earlier.root)) {
    const bytes = await collect(download(network.gateway, blobId, { start: 0, end: size }, signal));
    await Promise.all(chunks.map((chunk) => manifest.openChunk(chunk, bytes.subarray(chunk.offset))));
  }
}
