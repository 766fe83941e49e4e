import { toBlobId } from '../encoding/ids.ts';

type Wasm = typeof import('@mysten/walrus-wasm');

let loading: Promise<Wasm> | undefined;

/** Computes the id that a network with this many shards gives to the bytes. The first call loads the official encoder. */
export async function computeBlobId(bytes: Uint8Array, shards: number, wasmUrl?: string | URL): Promise<string> {
  loading ??= load(wasmUrl);
  const encoder = new (await loading).BlobEncoder(shards);
  let id: number[];
  try {
    [id] = encoder.compute_metadata(bytes) as [number[]];
  } catch (cause) {
    const advice = 'Publish large files as a collection, or set trustGateway.';
    throw new RangeError(`Cannot compute the blob id of ${bytes.length} bytes (${String(cause)}). ${advice}`, { cause });
  }
  encoder.free();
  return toBlobId(Uint8Array.from(id));
}

async function load(wasmUrl: string | URL | undefined): Promise<Wasm> {
  try {
    const wasm = await import('@mysten/walrus-wasm');
    // In browsers it returns a promise, although its types for Node do not say so.
    const start = async (url: string | URL | undefined) => wasm.default(url === undefined ? undefined : { module_or_path: url });
    await start(wasmUrl).catch((error: unknown) => {
      const installed = wasmUrl === undefined && findInViteProject();
      if (!installed) throw error;
      return start(installed);
    });
    return wasm;
  } catch (cause) {
    loading = undefined;
    const advice = 'Serve @mysten/walrus-wasm/web/walrus_wasm_bg.wasm, and pass its address as wasmUrl.';
    throw new Error(`Cannot load the WebAssembly that checks blob ids (${String(cause)}). ${advice}`, { cause });
  }
}

/** Up to version 7, `vite dev` copies dependencies into a cache, and leaves their WebAssembly behind. */
function findInViteProject(): string | undefined {
  const packages = /^(.*\/node_modules\/)\.vite\/deps\//.exec(import.meta.url)?.[1];
  return packages && `${packages}@mysten/walrus-wasm/web/walrus_wasm_bg.wasm`;
}
