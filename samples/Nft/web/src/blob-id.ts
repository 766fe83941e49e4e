// A contract takes a blob id as its 32 bytes, and a gateway as their base64url.
import { bytesToHex, type Hex, hexToBytes } from 'viem';

export function toText(id: Hex): string {
  return hexToBytes(id).toBase64({ alphabet: 'base64url', omitPadding: true });
}

export function fromText(text: string): Hex {
  return bytesToHex(Uint8Array.fromBase64(text, { alphabet: 'base64url' }));
}

/** The id that a network with this many shards gives to a file. The encoder would block the page, so it runs in a worker. */
export function computeBlobId(file: Blob, shards: number): Promise<Hex> {
  worker ??= new Worker('encoder.js', { type: 'module' });
  const [encoder, { port1, port2 }] = [worker, new MessageChannel()];
  return new Promise((resolve, reject) => {
    port1.onmessage = ({ data }: MessageEvent<Uint8Array | Error>) => (data instanceof Error ? reject(data) : resolve(bytesToHex(data)));
    encoder.onerror = () => {
      worker = undefined;
      reject(new Error('The encoder could not be loaded. Reload the page.'));
    };
    encoder.postMessage({ file, shards }, [port2]);
  });
}

let worker: Worker | undefined;
