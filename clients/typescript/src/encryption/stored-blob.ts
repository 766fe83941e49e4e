import { download } from '../blobs/download.js';
import { readBlob } from '../blobs/read.js';
import type { Bytes } from '../encoding/bytes.js';
import type { Network } from '../network.js';
import { collect, WHOLE } from '../streams.js';
import type { StoredBlob } from './decrypt.js';

/** The tags do not replace the check of the blob id: a gateway could send another blob that was encrypted with the same key. */
export async function openStored(
  network: Network,
  blobId: string,
  isTrusted: boolean,
  signal: AbortSignal | undefined,
): Promise<StoredBlob> {
  if (!isTrusted) return fromMemory(await collect(readBlob(network, blobId, WHOLE, false, signal)));
  const { gateway } = network;
  return {
    read: (range) => download(gateway, blobId, range, signal),
    async findSize() {
      const request = { headers: { Range: 'bytes=0-0' }, signal };
      const response = await gateway.retries(signal).run(() => gateway.send(`v1/blobs/${blobId}`, request));
      response.discard();
      const size = /\/(\d{1,15})$/.exec(response.headers.get('Content-Range') ?? '')?.[1];
      return size === undefined ? undefined : Number(size);
    },
  };
}

function fromMemory(bytes: Bytes): StoredBlob {
  return {
    async *read(range) {
      yield bytes.subarray(range.start, range.end);
    },
    findSize: () => Promise.resolve(bytes.length),
  };
}
