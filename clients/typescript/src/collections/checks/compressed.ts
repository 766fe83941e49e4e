import type { Source } from '../../blobs/content.ts';
import type { Bytes } from '../../encoding/bytes.ts';
import type { InputFile } from '../files.ts';

const BLOCK_SIZE = 64 << 10;

/** A gateway sends `app.js.gz` in place of `app.js`, so a stale one hides an update. */
export async function checkCompressed(file: InputFile, byPath: ReadonlyMap<string, InputFile>): Promise<string | undefined> {
  const plain = /\.(gz|br)$/.test(file.path) && byPath.get(file.path.slice(0, -3));
  if (!plain) return undefined;
  const decompressor = file.path.endsWith('.gz') ? new DecompressionStream('gzip') : findBrotli();
  if (!decompressor) return `'${file.path}' was not compared with '${plain.path}', because this runtime cannot unpack Brotli.`;
  if (await unpacksTo(streamOf(file.source).pipeThrough(decompressor), plain.source)) return undefined;
  return `'${file.path}' does not match '${plain.path}', but browsers get it instead. Rebuild or remove it.`;
}

/** Not every browser has Brotli. */
function findBrotli(): DecompressionStream | undefined {
  try {
    return new DecompressionStream('brotli');
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}

function streamOf(source: Source): ReadableStream<Bytes> {
  let offset = 0;
  return new ReadableStream({
    async pull(controller) {
      const length = Math.min(BLOCK_SIZE, source.size - offset);
      if (length > 0) controller.enqueue(await source.read(offset, length));
      else controller.close();
      offset += length;
    },
  });
}

/** It stops at the first difference. Damaged input counts as one. */
async function unpacksTo(unpacked: ReadableStream<Bytes>, expected: Source): Promise<boolean> {
  const reader = unpacked.getReader();
  for (let offset = 0; ;) {
    const [read] = await Promise.allSettled([reader.read()]);
    if (read.status === 'rejected') return false;
    const found = read.value.value;
    if (!found) return offset === expected.size;
    const wanted = await expected.read(offset, Math.min(found.length, expected.size - offset));
    if (found.some((byte, index) => byte !== wanted[index])) return false;
    offset += found.length;
  }
}
