import { ascends } from '../arrays.ts';
import { BcsReader } from '../encoding/bcs-reader.ts';
import { BcsWriter } from '../encoding/bcs-writer.ts';
import { type Bytes, utf8 } from '../encoding/bytes.ts';
import { compareBlobIds } from '../encoding/ids.ts';
import { demand, LaterVersionError } from '../errors.ts';
import { type Chunk, type ListedBlob, MAX_CHUNK_SIZE, MAX_FILES_PER_PAGE, placeWriter, readPath, readPlace } from './manifest.ts';
import { comparePaths } from './paths.ts';

export const MAX_ROOT_SIZE = 16 << 20;

export const MAGIC = 'WCOL';
const VERSION = 1;

export interface PageRef {
  readonly firstPath: string;
  /** The page itself, or where it is stored. */
  readonly content: Uint8Array | Chunk;
}

/** The blob whose id is the collection's. */
export interface Root {
  readonly fileCount: number;
  readonly size: number;
  /** By ascending id. */
  readonly blobs: ReadonlyMap<string, ListedBlob>;
  readonly pages: readonly PageRef[];
}

/** Throws a `FormatError` unless the root keeps every rule of collections 1. */
export function parseRoot(bytes: Uint8Array): Root {
  demand(String.fromCharCode(...bytes.subarray(0, MAGIC.length)) === MAGIC, 'the blob is not the root of a collection');
  demand(bytes.length <= MAX_ROOT_SIZE, 'its root is larger than 16 MiB');
  return BcsReader.whole(bytes.subarray(MAGIC.length), (reader) => {
    const version = reader.u8();
    const mismatch = `it has version ${version}, and this client reads version ${VERSION}`;
    if (version > VERSION) throw new LaterVersionError(mismatch);
    demand(version === VERSION, mismatch);
    const fileCount = reader.u53();
    const size = reader.u53();
    const blobs = reader.vector(() => readListed(reader));
    const pages = reader.vector(() => readPageRef(reader, blobs));
    demand(
      ascends(blobs, (a, b) => compareBlobIds(a.blobId, b.blobId)),
      'the blobs of its root are out of order',
    );
    demand(
      ascends(pages, (a, b) => comparePaths(a.firstPath, b.firstPath)),
      'its pages are out of order',
    );
    demand(fileCount >= pages.length && fileCount <= pages.length * MAX_FILES_PER_PAGE, 'its pages cannot hold its number of files');
    return { fileCount, size, blobs: new Map(blobs.map((blob) => [blob.blobId, blob])), pages };
  });
}

export function writeRoot({ fileCount, size, blobs, pages }: Root): Bytes {
  const writer = new BcsWriter().fixed(utf8(MAGIC)).u8(VERSION).u64(fileCount).u64(size);
  const writePlace = placeWriter(writer, [...blobs.keys()]);
  writer.vector([...blobs.values()], (blob) => writer.blobId(blob.blobId).u32(blob.size));
  writer.vector(pages, ({ firstPath, content }) => {
    const isInline = content instanceof Uint8Array;
    writer.string(firstPath).bool(!isInline);
    return isInline ? writer.bytes(content) : writePlace(content).hash(content.sha256);
  });
  return writer.toBytes();
}

/** The only page that can have a path, or -1 if the path comes before all. */
export function findPage({ pages }: Root, path: string): number {
  let [low, high] = [0, pages.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (comparePaths(pages[middle]?.firstPath ?? '', path) <= 0) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

function readListed(reader: BcsReader): ListedBlob {
  const blob = { blobId: reader.blobId(), size: reader.u32() };
  demand(blob.size > 0, 'it lists an empty blob');
  return blob;
}

function readPageRef(reader: BcsReader, blobs: readonly ListedBlob[]): PageRef {
  const firstPath = readPath(reader);
  const isStored = reader.bool();
  if (isStored) return { firstPath, content: { ...readPlace(reader, blobs), sha256: reader.hash() } };
  const content = reader.bytes();
  demand(content.length > 0 && content.length <= MAX_CHUNK_SIZE, 'a page is empty or larger than 4 MiB');
  return { firstPath, content };
}
