// The worker that computes blob ids with the official encoder.
import load, { BlobEncoder } from '@mysten/walrus-wasm';

addEventListener('message', ({ data, ports: [port] }: MessageEvent<{ file: Blob; shards: number }>) => {
  encode(data.file, data.shards).then(
    (id) => port?.postMessage(id),
    (cause) => port?.postMessage(new Error(`Its blob id cannot be computed: ${String(cause)}`)),
  );
});

async function encode(file: Blob, shards: number): Promise<Uint8Array> {
  // In browsers it returns a promise, although its types do not say so.
  await Promise.resolve(load({ module_or_path: 'encoder.wasm' }));
  const encoder = new BlobEncoder(shards);
  try {
    const [id] = encoder.compute_metadata(new Uint8Array(await file.arrayBuffer())) as [number[]];
    return Uint8Array.from(id);
  } finally {
    encoder.free();
  }
}
