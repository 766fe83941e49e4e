// What a gateway says of the ledger. No proof covers any of it.

import { batches } from '../arrays.ts';
import { MAX_SHARDS, MIN_SHARDS } from '../blobs/geometry.ts';
import { ANY_BLOB, isBlobId } from '../encoding/ids.ts';
import * as json from '../encoding/json.ts';
import { demand, WalrusError } from '../errors.ts';
import type { Gateway, Query } from '../gateway/gateway.ts';
import type { BlobEncoding } from '../options.ts';

const HOLDINGS_PER_REQUEST = 100;

const infoFields = json.record({
  networkId: json.objectId,
  epoch: json.count,
  epochStart: json.optional(json.time),
  epochDurationMs: json.count,
  maxEpochsAhead: json.count,
  nShards: json.count,
  prices: json.record({ storagePricePerUnit: json.amount, readPricePerMib: json.optional(json.amount) }),
  head: json.record({ time: json.time, height: json.optional(json.count) }),
  fees: json.optional(json.record({ storeFee: json.amount, defaultMaxFee: json.amount })),
});

export function getInfo(gateway: Gateway, signal: AbortSignal | undefined): Promise<ReturnType<typeof infoFields>> {
  const shape: typeof infoFields = (value, name) => {
    const info = infoFields(value, name);
    demand(info.nShards >= MIN_SHARDS && info.nShards <= MAX_SHARDS, `no network has ${info.nShards} shards`);
    demand(info.epochDurationMs > 0 && info.maxEpochsAhead > 0, 'the network has no epochs');
    return info;
  };
  return gateway.get('v1/ledger/info', {}, shape, signal);
}

const account = json.record({ balance: json.amount, nonce: json.count });

/** Undefined if nothing was ever sent to the account. */
export async function findAccount(gateway: Gateway, address: string, minHeight: number, signal: AbortSignal | undefined) {
  try {
    return await gateway.get(`v1/ledger/accounts/${address}`, { limit: 1, minHeight }, account, signal);
  } catch (error) {
    if (error instanceof WalrusError && error.reason === 'ACCOUNT_NOT_FOUND') return undefined;
    throw error;
  }
}

const attributes: json.Shape<Map<string, string>> = (value, name) =>
  new Map([...json.members(value ?? {}, name)].map(([key, text]) => [key, json.text(text, 'an attribute')]));

const blobObject = json.record({
  id: json.objectId,
  blobId: json.blobId,
  certifiedEpoch: json.optional(json.count),
  deletable: json.flag,
  storage: json.record({ endEpoch: json.count, storageSize: json.amount }),
  attributes,
});

export type BlobObject = ReturnType<typeof blobObject>;

/** A blob object, or the one that a shared blob wraps. */
export function getBlobObject(gateway: Gateway, objectId: string, signal: AbortSignal | undefined): Promise<BlobObject> {
  const shape: json.Shape<BlobObject> = (value, name) => {
    const fields = json.members(value, name);
    if (fields.get('type') === 'sharedBlob') return blobObject(fields.get('blob'), 'blob');
    if (fields.get('type') === 'blob') return blobObject(value, name);
    throw new WalrusError('NotFound', `Object ${objectId} is not a blob.`);
  };
  return gateway.get(`v1/ledger/objects/${objectId}`, {}, shape, signal);
}

const objectPage = json.record({ objects: json.list(blobObject), after: json.optional(json.objectId) });

export async function* listOwned(
  gateway: Gateway,
  kind: 'collections' | 'sites',
  owner: string,
  signal: AbortSignal | undefined,
): AsyncGenerator<BlobObject, void> {
  let after: string | undefined;
  do {
    const page = await gateway.get(`v1/${kind}`, { owner, after }, objectPage, signal);
    if (page.after !== undefined && page.after === after) throw new WalrusError('VerificationFailed', "The gateway's list does not end.");
    yield* page.objects;
    after = page.after;
  } while (after !== undefined);
}

const holding = json.record({
  blobId: json.blobId,
  endEpoch: json.optional(json.count),
  encodingType: json.optional(json.text),
  unreadable: json.optional(json.flag),
  permanentEndEpoch: json.optional(json.count),
  owned: json.optional(
    json.list(json.record({ objectId: json.objectId, endEpoch: json.count, deletable: json.flag, contentType: json.optional(json.text) })),
  ),
  kept: json.optional(json.record({ objectId: json.objectId, endEpoch: json.count, funds: json.amount, fundedUntilEpoch: json.count })),
});

const holdings = json.record({ renewalFee: json.amount, blobs: json.list(holding) });

/** Who holds a blob, and for how long. */
export type Holding = ReturnType<typeof holding> & { readonly renewalFee: bigint };
export type OwnedCopy = NonNullable<Holding['owned']>[number];

/**
 * Returns the ledger's information about each blob, in the order of `blobIds`. With `probe`, the gateway also reports which blobs the nodes
 * have lost. If it is too busy for that, a `required` probe is repeated, and finally fails.
 */
export async function getHoldings(
  gateway: Gateway,
  blobIds: readonly string[],
  owner: string | undefined,
  signal: AbortSignal | undefined,
  { probe, required }: { probe?: true; required?: true } = {},
): Promise<Holding[]> {
  const all: Holding[] = [];
  for (const batch of batches(blobIds, HOLDINGS_PER_REQUEST)) {
    const query = { blobs: [...new Set(batch)].join(','), owner, probe };
    const { blobs, renewalFee } = await (required
      ? getProbed(gateway, query, signal)
      : gateway.get('v1/holdings', query, holdings, signal));
    for (const blobId of batch) {
      const found = blobs.find((blob) => blob.blobId === blobId);
      if (!found) throw new WalrusError('VerificationFailed', `The gateway was asked who holds blob ${blobId}, but left it out.`);
      all.push({ ...found, renewalFee });
    }
  }
  return all;
}

function getProbed(gateway: Gateway, query: Query, signal: AbortSignal | undefined): Promise<ReturnType<typeof holdings>> {
  const shape = json.record({ renewalFee: json.amount, blobs: json.list(holding), probed: json.optional(json.flag) });
  return gateway.retries(signal).run(async () => {
    const answer = await gateway.send('v1/holdings', { query, headers: { Accept: 'application/json' }, signal });
    const page = await answer.json(shape);
    if (page.probed !== false) return page;
    throw new WalrusError('Unavailable', 'The gateway is busy, and could not check that the nodes have the blobs.');
  });
}

export function encodingOf(holding: Holding | undefined): BlobEncoding {
  if (holding?.encodingType === 'Balanced') return 'balanced';
  return holding?.encodingType === 'Compact' ? 'compact' : 'full';
}

/** The encoding that the gateway reports for a blob. It is `full` if the gateway does not answer the question. */
export async function findReportedEncoding(gateway: Gateway, blobId: string, signal: AbortSignal | undefined): Promise<BlobEncoding> {
  try {
    const [holding] = await getHoldings(gateway, [blobId], undefined, signal);
    return encodingOf(holding);
  } catch (error) {
    if (error instanceof WalrusError) return 'full';
    throw error;
  }
}

const limits = json.record({ maxBodySize: json.optional(json.amount), maxBlobSize: json.optional(json.amount) });

/** The largest blob that the gateway accepts, and the largest that it serves. One without the routes for collections refuses this. */
export async function getLimits(gateway: Gateway, signal: AbortSignal | undefined): Promise<{ accepted: number; served: number }> {
  const { maxBodySize = Infinity, maxBlobSize = Infinity } = await gateway.get('v1/holdings', { blobs: ANY_BLOB }, limits, signal);
  return { accepted: Number(maxBodySize), served: Number(maxBlobSize) };
}

const support = json.record({ compactPacks: json.optional(json.flag), balancedPacks: json.optional(json.flag) });

/** Throws unless the gateway's network has adopted an encoding. */
export async function requireSupport(gateway: Gateway, encoding: BlobEncoding, signal: AbortSignal | undefined): Promise<void> {
  if (encoding === 'full' || (await gateway.get('v1/holdings', { blobs: ANY_BLOB }, support, signal))[`${encoding}Packs`]) return;
  throw new WalrusError('Refused', `The ${encoding} encoding needs a network that has adopted ${encoding} blobs.`);
}

const origin = json.record({ url: json.text });

/** The best address of a collection or site at this gateway. */
export async function getUrl(gateway: Gateway, id: string, signal: AbortSignal | undefined): Promise<string> {
  const shape: json.Shape<string> = (value, name) => {
    const { url } = origin(value, name);
    // Applications put it into links, where another scheme could run a script.
    demand(/^https?:\/\//.test(url) && URL.canParse(url), 'url is not an HTTP address');
    return url;
  };
  const url = await gateway.get(`v1/origins/${id}`, {}, shape, signal);
  // Behind a proxy that drops the Host header, a gateway takes every client for a local one.
  const isRemote = !isLocal(gateway.url) && /[.:]/.test(gateway.url.hostname);
  return isRemote && isLocal(new URL(url)) ? gatewayUrlOf(gateway, id) : url;
}

/** The address of a collection or site below the gateway's own. */
function gatewayUrlOf(gateway: Gateway, id: string): string {
  return new URL(`v1/${isBlobId(id) ? 'collections' : 'sites'}/${id}/`, gateway.url).href;
}

function isLocal({ hostname }: URL): boolean {
  return /(^|\.)localhost$|^127\.[\d.]+$|^\[::1\]$/.test(hostname);
}
