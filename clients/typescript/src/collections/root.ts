import { ascends } from '../arrays.ts';
import { BcsReader } from '../encoding/bcs-reader.ts';
import type { Bytes } from '../encoding/bytes.ts';
import { compareBlobIds } from '../encoding/ids.ts';
import { demand, LaterVersionError } from '../errors.ts';
import { type Chunk, type ListedBlob, MAX_CHUNK_SIZE, MAX_FILES_PER_PAGE, overheadOf, readPath, readPlace } from './manifest.ts';
import { comparePaths } from './paths.ts';

export const MAX_ROOT_SIZE = 16 << 20;

export const MAGIC = 'WCOL';

/** The versions of the format. */
export const PUBLIC = 1;
export const PRIVATE = 2;

const SALT_SIZE = 32;
// The body of an empty collection, and its tag.
const MIN_SEALED_SIZE = 33;

export interface PageRef {
  readonly firstPath: string;
  /** The page itself, or where it is stored. */
  readonly content: Uint8Array | Chunk;
}

/** The blob whose id is the collection's. */
export interface Root {
  readonly isPrivate: boolean;
  readonly fileCount: number;
  readonly size: number;
  /** By ascending id. */
  readonly blobs: ReadonlyMap<string, ListedBlob>;
  readonly pages: readonly PageRef[];
}

/** The root of a private collection, as anyone can read it (collections 7). */
export interface SealedRoot extends Pick<Root, 'blobs'> {
  readonly head: Bytes;
  readonly salt: Bytes;
  readonly sealed: Bytes;
}

type Totals = Pick<Root, 'fileCount' | 'size'>;

/** Throws a `FormatError` unless the root keeps every rule that can be checked without a key. */
export function parseRoot(bytes: Bytes): Root | SealedRoot {
  demand(String.fromCharCode(...bytes.subarray(0, MAGIC.length)) === MAGIC, 'the blob is not the root of a collection');
  demand(bytes.length <= MAX_ROOT_SIZE, 'its root is larger than 16 MiB');
  return BcsReader.whole(bytes, (reader) => {
    reader.fixed(MAGIC.length);
    const version = reader.u8();
    if (version === PRIVATE) return readSealed(reader, bytes);
    const mismatch = `it has version ${version}, and this client reads versions ${PUBLIC} and ${PRIVATE}`;
    if (version > PRIVATE) throw new LaterVersionError(mismatch);
    demand(version === PUBLIC, mismatch);
    return readPages(reader, { isPrivate: false, ...readTotals(reader), blobs: readBlobs(reader) });
  });
}

/** Reads the decrypted body of a private root. */
export function parseBody(body: Uint8Array, { blobs }: SealedRoot): Root {
  return BcsReader.whole(body, (reader) => readPages(reader, { isPrivate: true, ...readTotals(reader), blobs }));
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

function readSealed(reader: BcsReader, bytes: Bytes): SealedRoot {
  const [blobs, list] = reader.withBytes(() => readBlobs(reader));
  const head = bytes.subarray(0, MAGIC.length + 1 + list.length);
  const rest = bytes.subarray(head.length);
  reader.fixed(Math.max(rest.length, SALT_SIZE + MIN_SEALED_SIZE));
  return { blobs, head, salt: rest.subarray(0, SALT_SIZE), sealed: rest.subarray(SALT_SIZE) };
}

function readTotals(reader: BcsReader): Totals {
  return { fileCount: reader.u53(), size: reader.u53() };
}

function readBlobs(reader: BcsReader): Root['blobs'] {
  const blobs = reader.vector(() => readListed(reader));
  demand(
    ascends(blobs, (a, b) => compareBlobIds(a.blobId, b.blobId)),
    'the blobs of its root are out of order',
  );
  return new Map(blobs.map((blob) => [blob.blobId, blob]));
}

function readPages(reader: BcsReader, start: Omit<Root, 'pages'>): Root {
  const { fileCount } = start;
  const blobs = [...start.blobs.values()];
  const pages = reader.vector(() => readPageRef(reader, blobs, overheadOf(start)));
  demand(
    ascends(pages, (a, b) => comparePaths(a.firstPath, b.firstPath)),
    'its pages are out of order',
  );
  demand(fileCount >= pages.length && fileCount <= pages.length * MAX_FILES_PER_PAGE, 'its pages cannot hold its number of files');
  return { ...start, pages };
}

function readListed(reader: BcsReader): ListedBlob {
  const blob = { blobId: reader.blobId(), size: reader.u32() };
  demand(blob.size > 0, 'it lists an empty blob');
  return blob;
}

function readPageRef(reader: BcsReader, blobs: readonly ListedBlob[], overhead: number): PageRef {
  const firstPath = readPath(reader);
  const isStored = reader.bool();
  if (isStored) return { firstPath, content: { ...readPlace(reader, blobs, overhead), sha256: reader.hash() } };
  const content = reader.bytes();
  demand(content.length > 0 && content.length <= MAX_CHUNK_SIZE, 'a page is empty or larger than 4 MiB');
  return { firstPath, content };
}
