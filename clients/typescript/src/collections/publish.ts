import { itemAt } from '../arrays.ts';
import { fileHeaders } from '../blobs/file-headers.ts';
import { requireEncoding } from '../blobs/store.ts';
import { WalrusError } from '../errors.ts';
import { getHoldings, getUrl } from '../ledger/queries.ts';
import type { Network } from '../network.ts';
import type { BlobEncoding } from '../options.ts';
import { contentDigestOf } from './content-digest.ts';
import { meetTerm, PART_TYPE, ROOT_TYPE } from './copies.ts';
import type { InputFile } from './files.ts';
import { layOut, type StorePacks } from './layout.ts';
import { LAST_ENCODING, LAST_PUBLISHED, PackStore } from './pack-store.ts';
import { pieceInMemory } from './packs.ts';
import { plan } from './plan.ts';
import { WAS_PRIVATE } from './privacy.ts';
import type { PublishOptions } from './publish-options.ts';

export interface PublishedCollection {
  readonly collectionId: string;
  /** A SHA-256 in hex over its paths and their hashes. Unlike the id, it depends on no earlier version, encoding or key. */
  readonly contentDigest: string;
  /** Its best address at the gateway, ending in a slash. For a private collection, the gateway refuses every request there. */
  readonly url: string;
  readonly fileCount: number;
  /** The bytes of all files. */
  readonly size: number;
  /** The encoding of the blobs that hold the files. */
  readonly encoding: BlobEncoding;
  /** The bytes that this call has uploaded. */
  readonly sentBytes: number;
  /** It lasts at least until this epoch begins. */
  readonly endEpoch: number;
  readonly expiresOn: Date;
}

export async function publish(network: Network, inputs: readonly InputFile[], options: PublishOptions): Promise<PublishedCollection> {
  const { signal, name, journal, permanent = false } = options;
  requireEncoding(options.encoding);
  if (options.public && network.options.encryption) throw new TypeError('A client with encryption cannot publish with public: true.');
  const headers = { part: fileHeaders(name, PART_TYPE), root: fileHeaders(name, ROOT_TYPE) };
  if (network.options.encryption) await journal?.set(WAS_PRIVATE, 'true');
  const { calendar } = await network.getState(signal);
  const epochs = calendar.epochsOf(options);
  const term = { endEpoch: calendar.epoch + epochs, permanent, hasAccount: network.address !== undefined };
  const { hashed, blobSize, earlier, encoding, cipher, finalLayout } = await plan(network, inputs, term, options);

  const store = new PackStore(network, {
    epochs,
    term,
    journal,
    signal,
    isTrusted: network.trusts(options),
    onProgress: (bytes, totalBytes) => options.onProgress?.({ phase: 'storing', bytes, totalBytes }),
  });
  try {
    const storePacks: StorePacks = (packs, content) => store.store(packs, content === 'files' ? encoding : 'full', headers.part);
    const { root, bytes } = finalLayout ?? (await layOut(hashed, blobSize, earlier, storePacks, cipher));
    const { sha256: digest, read } = await pieceInMemory(bytes);
    const collectionId = itemAt(await store.store([{ digest, size: bytes.length, read }], 'full', headers.root), 0);
    await meetTerm(
      network,
      await getHoldings(network.gateway, [...root.blobs.keys(), collectionId], network.address, signal),
      term,
      signal,
    );
    await journal?.set(LAST_PUBLISHED, collectionId);
    await journal?.set(LAST_ENCODING, encoding);
    if (options.public) await journal?.delete(WAS_PRIVATE);
    const url = await getUrl(network.gateway, collectionId, signal);
    const lifetime = { endEpoch: term.endEpoch, expiresOn: calendar.startOf(term.endEpoch) };
    const content = { contentDigest: await contentDigestOf(hashed), fileCount: root.fileCount, size: root.size };
    return { collectionId, url, ...content, encoding, sentBytes: store.sentBytes, ...lifetime };
  } catch (error) {
    if (error instanceof WalrusError) error.mayHavePaid ||= store.sentBytes > 0;
    throw error;
  }
}
