// What a publication does before it pays. It loads on first use, so that it adds nothing to a page that only reads.

import { maxBlobSize } from '../blobs/geometry.ts';
import { toBlobId } from '../encoding/ids.ts';
import { WalrusError } from '../errors.ts';
import { getInfo, getLimits, requireSupport } from '../ledger/queries.ts';
import type { Network } from '../network.ts';
import { checkFiles } from './checks/checks.ts';
import { CollectionCipher } from './cipher.ts';
import type { Term } from './copies.ts';
import type { InputFile } from './files.ts';
import { hashFiles } from './hashing.ts';
import { chunkSizeOf, layOut, type StorePacks } from './layout.ts';
import { findPrevious, readPrevious } from './previous.ts';
import type { PublishOptions } from './publish-options.ts';

// Smaller packs would cost mostly overhead.
const MIN_PACK_SIZE = 1 << 20;

/** Checks and hashes the files, and makes sure that the gateway will accept and serve their blobs. */
export async function plan(network: Network, inputs: readonly InputFile[], term: Term, options: PublishOptions) {
  const { signal, onProgress } = options;
  const { encryption } = network.options;
  const cipher = encryption && new CollectionCipher(encryption.export());
  const previous = await findPrevious(network, options);
  for (const warning of await checkFiles(inputs, signal)) network.warn(warning);
  if ((await getInfo(network.gateway, signal)).prices.readPricePerMib) {
    network.warn('Reads have a price on this network, and browsers cannot pay it. Only clients that pay can read these files.');
  }

  const { accepted, served } = await getLimits(network.gateway, signal);
  const blobSize = Math.min(maxBlobSize(await network.getShards(signal)), Math.max(accepted, MIN_PACK_SIZE));
  const onHashed = (bytes: number, totalBytes: number) => onProgress?.({ phase: 'hashing', bytes, totalBytes });
  const hashed = await hashFiles(inputs, chunkSizeOf(blobSize), { cipher, signal, onProgress: onHashed });
  const { encoding, earlier } = await readPrevious(network, previous, hashed, term, options);
  await requireSupport(network.gateway, encoding, signal);

  // A layout with digests in place of blob ids gives the sizes. If it needs no new pack, it has no such digest and is final.
  let newPacks = 0;
  const measure: StorePacks = async (packs) => {
    newPacks += packs.length;
    for (const pack of packs) requireWithin(pack.size, accepted, '--max-body-size');
    return packs.map((pack) => toBlobId(Uint8Array.fromHex(pack.digest)));
  };
  const { root, bytes } = await layOut(hashed, blobSize, earlier, measure, cipher);
  requireWithin(bytes.length, accepted, '--max-body-size');
  for (const { size } of [{ size: bytes.length }, ...root.blobs.values()]) requireWithin(size, served, '--max-blob-size');
  return { hashed, blobSize, earlier, encoding, cipher, finalLayout: newPacks === 0 ? { root, bytes } : undefined };
}

function requireWithin(size: number, limit: number, option: string): void {
  if (size <= limit) return;
  const problem = `The collection needs a blob of ${size} bytes, but the gateway's ${option} is ${limit}.`;
  throw new WalrusError('Refused', `${problem} Nothing was stored. Use another gateway, or ask its operator.`);
}
