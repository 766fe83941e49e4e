import { computeBlobId } from '../../src/blobs/blob-id.ts';
import { maxBlobSize } from '../../src/blobs/geometry.ts';
import { CollectionCipher } from '../../src/collections/cipher.ts';
import { type CollectionFiles, inputsOf } from '../../src/collections/files.ts';
import { hashFiles } from '../../src/collections/hashing.ts';
import { chunkSizeOf, layOut, type StorePacks } from '../../src/collections/layout.ts';
import { type EncryptionKey, WalrusClient, type WalrusClientOptions } from '../../src/index.ts';

export function infoOf(nShards: number) {
  const time = new Date().toISOString();
  const limits = { nShards, epochDurationMs: 86_400_000, maxEpochsAhead: 53, prices: { storagePricePerUnit: '100' } };
  return { networkId: `0x${'77'.repeat(32)}`, epoch: 1, epochStart: time, head: { time }, ...limits };
}

/** Serves blobs from a map, which a test may fill with lies. */
export class MemoryGateway {
  readonly blobs = new Map<string, Uint8Array<ArrayBuffer>>();
  /** The ids of the blobs that the ledger reports as compact. */
  readonly compact = new Set<string>();
  /** The metadata response for each blob. For a blob without an entry, the gateway serves no metadata. */
  readonly metadata = new Map<string, Uint8Array<ArrayBuffer>>();
  readonly shards: number;
  sentBytes = 0;
  requests = 0;

  constructor(shards = 4) {
    this.shards = shards;
  }

  client(options: WalrusClientOptions = {}): WalrusClient {
    const fetch = (url: URL, request: RequestInit) => Promise.resolve(this.#answer(url, new Headers(request.headers)));
    return new WalrusClient('http://gateway.invalid', { fetch, ...options });
  }

  async add(bytes: Uint8Array<ArrayBuffer>): Promise<string> {
    const blobId = await computeBlobId(bytes, this.shards);
    this.blobs.set(blobId, bytes);
    return blobId;
  }

  /** A small `blobSize` makes many chunks and packs of few bytes. */
  async addCollection(files: CollectionFiles, blobSize = maxBlobSize(this.shards), key?: EncryptionKey) {
    const cipher = key && new CollectionCipher(key.export());
    const hashed = await hashFiles(inputsOf(files), chunkSizeOf(blobSize), { cipher });
    const store: StorePacks = (packs) => Promise.all(packs.map(async (pack) => this.add(await pack.read())));
    const { root, bytes } = await layOut(hashed, blobSize, undefined, store, cipher);
    return { root, bytes, collectionId: await this.add(bytes) };
  }

  #answer(url: URL, headers: Headers): Response {
    if (url.pathname === '/v1/ledger/info') return Response.json(infoOf(this.shards));
    if (url.pathname === '/v1/holdings') {
      const blobId = url.searchParams.get('blobs') ?? '';
      return Response.json({ renewalFee: '0', blobs: [{ blobId, encodingType: this.compact.has(blobId) ? 'Compact' : undefined }] });
    }
    const metadata = this.metadata.get(/^\/v1\/blobs\/(.*)\/metadata$/.exec(url.pathname)?.[1] ?? '');
    if (metadata) return new Response(metadata);
    const blob = this.blobs.get(url.pathname.replace('/v1/blobs/', ''));
    if (!blob) return new Response('no such blob', { status: 404 });
    const [, first, last] = /^bytes=(\d+)-(\d*)$/.exec(headers.get('Range') ?? '') ?? [];
    const part = blob.subarray(Number(first ?? 0), last ? Number(last) + 1 : undefined);
    this.requests++;
    this.sentBytes += part.length;
    if (first === undefined || blob.length === 0) return new Response(part);
    if (part.length === 0) return new Response(null, { status: 416 });
    const range = `bytes ${first}-${Number(first) + part.length - 1}/${blob.length}`;
    return new Response(part, { status: 206, headers: { 'Content-Range': range } });
  }
}
