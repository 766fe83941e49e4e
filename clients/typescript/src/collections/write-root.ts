import { BcsWriter } from '../encoding/bcs-writer.ts';
import { type Bytes, utf8 } from '../encoding/bytes.ts';
import { placeWriter } from './manifest.ts';
import { MAGIC, PRIVATE, PUBLIC, type Root } from './root.ts';

export function writeRoot(root: Root): Bytes {
  const writer = new BcsWriter().fixed(utf8(MAGIC)).u8(PUBLIC).u64(root.fileCount).u64(root.size);
  return writePages(writeBlobs(writer, root), root).toBytes();
}

/** Returns the part of a private root that stays plain, and the part to encrypt. */
export function writePrivateRoot(root: Root): [head: Bytes, body: Bytes] {
  const head = writeBlobs(new BcsWriter().fixed(utf8(MAGIC)).u8(PRIVATE), root);
  return [head.toBytes(), writePages(new BcsWriter().u64(root.fileCount).u64(root.size), root).toBytes()];
}

function writeBlobs(writer: BcsWriter, { blobs }: Root): BcsWriter {
  return writer.vector([...blobs.values()], (blob) => writer.blobId(blob.blobId).u32(blob.size));
}

function writePages(writer: BcsWriter, { blobs, pages }: Root): BcsWriter {
  const writePlace = placeWriter(writer, [...blobs.keys()]);
  return writer.vector(pages, ({ firstPath, content }) => {
    const isInline = content instanceof Uint8Array;
    writer.string(firstPath).bool(!isInline);
    return isInline ? writer.bytes(content) : writePlace(content).hash(content.sha256);
  });
}
