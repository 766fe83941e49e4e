import { ascends, itemAt, sum } from '../arrays.ts';
import { BcsReader } from '../encoding/bcs-reader.ts';
import { BcsWriter } from '../encoding/bcs-writer.ts';
import type { Bytes } from '../encoding/bytes.ts';
import { compareBlobIds } from '../encoding/ids.ts';
import { demand } from '../errors.ts';
import { type Chunk, type ListedBlob, MAX_FILES_PER_PAGE, overheadOf, placeWriter, readPath, readPlace } from './manifest.ts';
import { comparePaths, isContentType } from './paths.ts';
import type { Root } from './root.ts';

export const HASH_OF_NOTHING = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';

/** A file of a collection. */
export interface CollectionEntry {
  readonly path: string;
  readonly contentType: string;
  readonly size: number;
  /** In hex. */
  readonly sha256: string;
}

export interface ManifestFile extends CollectionEntry {
  readonly chunks: readonly Chunk[];
}

/** Reads page `index` of a root. Throws a `FormatError` unless it keeps every rule of collections 1. */
export function parsePage(bytes: Uint8Array, root: Root, index: number): ManifestFile[] {
  const { blobs, files } = BcsReader.whole(bytes, (reader) => {
    const listed = reader.vector(() => findListed(root, reader.blobId()));
    const count = reader.uleb();
    demand(count > 0 && count <= MAX_FILES_PER_PAGE, `a page has ${count} files`);
    return { blobs: listed, files: Array.from({ length: count }, () => readFile(reader, listed, overheadOf(root))) };
  });
  demand(
    ascends(blobs, (a, b) => compareBlobIds(a.blobId, b.blobId)),
    'the blobs of a page are out of order',
  );
  demand(blobsOf(files).length === blobs.length, 'a page lists a blob that it does not use');
  demand(
    ascends(files, (a, b) => comparePaths(a.path, b.path)),
    'the files of a page are out of order',
  );
  demand(itemAt(files, 0).path === itemAt(root.pages, index).firstPath, 'a page does not start with its first path');
  const next = root.pages[index + 1];
  demand(!next || comparePaths(itemAt(files, files.length - 1).path, next.firstPath) < 0, 'a page reaches into the next');
  return files;
}

export function writePage(files: readonly ManifestFile[]): Bytes {
  const writer = new BcsWriter();
  const blobIds = blobsOf(files);
  const writePlace = placeWriter(writer, blobIds);
  writer.vector(blobIds, (blobId) => writer.blobId(blobId));
  writer.vector(files, ({ path, contentType, size, sha256, chunks }) => {
    writer.string(path).string(contentType).u64(size).hash(sha256).vector(chunks, writePlace);
    if (chunks.length > 1) for (const chunk of chunks) writer.hash(chunk.sha256);
  });
  return writer.toBytes();
}

function blobsOf(files: readonly ManifestFile[]): string[] {
  return [...new Set(files.flatMap((file) => file.chunks.map((chunk) => chunk.blobId)))].sort(compareBlobIds);
}

function findListed(root: Root, blobId: string): ListedBlob {
  const blob = root.blobs.get(blobId);
  demand(blob !== undefined, 'a page uses a blob that the root does not list');
  return blob;
}

function readFile(reader: BcsReader, blobs: readonly ListedBlob[], overhead: number): ManifestFile {
  const path = readPath(reader);
  const contentType = reader.string();
  const size = reader.u53();
  const sha256 = reader.hash();
  const places = reader.vector(() => readPlace(reader, blobs, overhead));
  const chunks = places.map((place) => ({ ...place, sha256: places.length > 1 ? reader.hash() : sha256 }));
  demand(isContentType(contentType), 'a content type is not 1 to 255 printable ASCII characters without a space at either end');
  demand(size === sum(chunks, (chunk) => chunk.length - overhead), 'the size of a file is not that of its chunks');
  demand(size > 0 || sha256 === HASH_OF_NOTHING, 'an empty file has the hash of other bytes');
  return { path, contentType, size, sha256, chunks };
}
