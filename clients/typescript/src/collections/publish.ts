import { itemAt } from '../arrays.js';
import { fileHeaders } from '../blobs/file-headers.js';
import { maxBlobSize } from '../blobs/geometry.js';
import { ANY_BLOB } from '../encoding/ids.js';
import { hasCode, WalrusError } from '../errors.js';
import { getHoldings, getUrl } from '../ledger/queries.js';
import type { Network } from '../network.js';
import type { CallOptions, Journal, LifetimeOptions, TransferProgress, TrustOptions } from '../options.js';
import { findUsable, meetTerm, PART_TYPE, ROOT_TYPE, type Term } from './copies.js';
import { type CollectionFiles, hashFiles, inputsOf } from './files.js';
import { chunkSizeOf, layOut } from './layout.js';
import type { Chunk } from './manifest.js';
import { PackStore } from './pack-store.js';
import { pieceInMemory } from './packs.js';
import { ManifestReader } from './reader.js';
import type { EarlierVersion } from './reuse.js';

export interface PublishOptions extends CallOptions, LifetimeOptions, TrustOptions {
  /** A public name of up to 255 characters. It does not change the id. */
  readonly name?: string | undefined;
  /** If true, not even its owner can delete the collection before it expires. Only a permanent collection can be kept. */
  readonly permanent?: boolean | undefined;
  /** An earlier version that you published: its manifest is trusted, and only what changed is sent. One that has expired is ignored. */
  readonly previous?: string | undefined;
  /** Notes the blob id of each digest, so that a later call skips what this one has uploaded. */
  readonly journal?: Journal | undefined;
  readonly onProgress?: ((progress: PublishProgress) => void) | undefined;
}

/** While storing, the total grows a little at the end, when the size of the manifest is known. */
export interface PublishProgress extends TransferProgress {
  readonly phase: 'hashing' | 'storing';
}

export interface PublishedCollection {
  readonly collectionId: string;
  /** Its best address at the gateway, ending in a slash. */
  readonly url: string;
  readonly fileCount: number;
  /** The bytes of all files. */
  readonly size: number;
  /** The bytes that this call has uploaded. */
  readonly sentBytes: number;
  /** It lasts at least until this epoch begins. */
  readonly endEpoch: number;
  readonly expiresOn: Date;
}

export async function publish(network: Network, files: CollectionFiles, options: PublishOptions): Promise<PublishedCollection> {
  const { signal, name, journal, permanent = false } = options;
  const report = (phase: PublishProgress['phase']) => (bytes: number, totalBytes: number) =>
    options.onProgress?.({ phase, bytes, totalBytes });
  const inputs = inputsOf(files);
  const headers = { part: fileHeaders(name, PART_TYPE), root: fileHeaders(name, ROOT_TYPE) };
  const { calendar, shards } = await network.getState(signal);
  const epochs = calendar.epochsOf(options);
  const term = { endEpoch: calendar.epoch + epochs, permanent, hasAccount: network.address !== undefined };
  // A gateway without the routes for collections refuses this before anything is paid for.
  await getHoldings(network.gateway, [ANY_BLOB], undefined, signal);
  const earlier = await readEarlier(network, term, options);
  const hashed = await hashFiles(inputs, chunkSizeOf(maxBlobSize(shards)), signal, report('hashing'));

  const store = new PackStore(network, {
    epochs,
    term,
    journal,
    signal,
    isTrusted: network.trusts(options),
    onProgress: report('storing'),
  });
  try {
    const { root, bytes } = await layOut(hashed, maxBlobSize(shards), earlier, (packs) => store.store(packs, headers.part));
    const { sha256: digest, read } = await pieceInMemory(bytes);
    const collectionId = itemAt(await store.store([{ digest, size: bytes.length, read }], headers.root), 0);
    await meetTerm(
      network,
      await getHoldings(network.gateway, [...root.blobs.keys(), collectionId], network.address, signal),
      term,
      signal,
    );
    const url = await getUrl(network.gateway, collectionId, signal);
    const lifetime = { endEpoch: term.endEpoch, expiresOn: calendar.startOf(term.endEpoch) };
    return { collectionId, url, fileCount: root.fileCount, size: root.size, sentBytes: store.sentBytes, ...lifetime };
  } catch (error) {
    if (error instanceof WalrusError) error.mayHavePaid ||= store.sentBytes > 0;
    throw error;
  }
}

async function readEarlier(network: Network, term: Term, options: PublishOptions): Promise<EarlierVersion | undefined> {
  const { previous, signal } = options;
  if (previous === undefined) return undefined;
  try {
    const manifest = await ManifestReader.open(network, previous, network.trusts(options), signal);
    const chunks: Chunk[] = [];
    for await (const file of manifest.listFiles('', signal)) for (const chunk of file.chunks) chunks.push(chunk);
    return { root: manifest.root, chunks, usable: await findUsable(network, [...manifest.root.blobs.keys()], term, signal) };
  } catch (error) {
    // It has expired or was deleted, so everything counts as new.
    if (hasCode(error, 'NotFound')) return undefined;
    throw error;
  }
}
