import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CollectionCipher } from '../src/collections/cipher.ts';
import { contentDigestOf } from '../src/collections/content-digest.ts';
import { inputsOf } from '../src/collections/files.ts';
import { hashFiles } from '../src/collections/hashing.ts';
import { chunkSizeOf, layOut, type StorePacks } from '../src/collections/layout.ts';
import { toBlobId } from '../src/encoding/ids.ts';
import { EncryptionKey } from '../src/index.ts';
import { assertBytes, failure, sha256 } from './support/checks.ts';
import { MemoryGateway } from './support/memory-gateway.ts';
import { readVectors } from './support/repository.ts';

interface Case {
  name: string;
  key: string | null;
}

interface Generated {
  seed: number;
  length: number;
}

interface StoredPack {
  digest: string;
  length: number;
  sha256: string;
}

interface Collection extends Case {
  max_blob_size: number;
  files: (Generated & { path: string })[];
  many: number;
  content_digest: string;
  packs: StoredPack[];
  root: string;
}

const { cuts, collections, refused } = readVectors<{
  cuts: (Case & Generated & { max_blob_size: number; lengths: number[] })[];
  collections: Collection[];
  refused: (Case & { root: string; fault: 'key' | 'invalid' })[];
}>('folders.json');

const keyOf = ({ key }: Case) => (key === null ? undefined : new EncryptionKey(key));
const cipherOf = ({ key }: Case) => (key === null ? undefined : new CollectionCipher(Uint8Array.fromHex(key)));

function generate({ seed, length }: Generated): Uint8Array {
  const view = new DataView(new ArrayBuffer(length + 4));
  for (let offset = 0, state = seed; offset < length; offset += 4) {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    view.setInt32(offset, state, true);
  }
  return new Uint8Array(view.buffer, 0, length);
}

test('files are cut as the vectors say', async () => {
  assert.notEqual(cuts.length, 0);
  for (const vector of cuts) {
    const [content, cipher] = [generate(vector), cipherOf(vector)];
    const [file] = await hashFiles(inputsOf({ content }), chunkSizeOf(vector.max_blob_size), { cipher });
    const lengths = file?.pieces.map((piece) => piece.length - (cipher ? 16 : 0));
    assert.deepEqual([lengths, file?.sha256], [vector.lengths, sha256(content)], vector.name);
  }
});

for (const vector of collections) {
  test(`the collection "${vector.name}" has the packs, root and digest of the vectors, and is read back`, async () => {
    const many = Array.from({ length: vector.many }, (_, index) => ({ path: `many/${index}.bin`, seed: index + 1, length: 10 }));
    const contentType = 'application/octet-stream';
    const files = [...vector.files, ...many].map((file) => ({ path: file.path, content: generate(file), contentType }));
    const [gateway, cipher] = [new MemoryGateway(), cipherOf(vector)];
    const stored: StoredPack[] = [];
    const store: StorePacks = async (packs) => {
      const read = await Promise.all(packs.map(async (pack) => ({ pack, bytes: await pack.read() })));
      return read.map(({ pack, bytes }) => {
        stored.push({ digest: pack.digest, length: pack.size, sha256: sha256(bytes) });
        const blobId = toBlobId(Uint8Array.fromHex(sha256(bytes)));
        gateway.blobs.set(blobId, bytes);
        return blobId;
      });
    };
    const hashed = await hashFiles(inputsOf(files), chunkSizeOf(vector.max_blob_size), { cipher });
    const { bytes } = await layOut(hashed, vector.max_blob_size, undefined, store, cipher);
    assert.deepEqual([stored, bytes.toHex(), await contentDigestOf(hashed)], [vector.packs, vector.root, vector.content_digest]);

    const collection = await gateway.client({ encryption: keyOf(vector) }).collections.open(await gateway.add(bytes));
    assert.deepEqual([collection.isPrivate, await collection.getContentDigest()], [vector.key !== null, vector.content_digest]);
    for (const { path, content } of files.slice(0, 20)) assertBytes(await collection.read(path), content);
  });
}

test('the refused roots of the vectors fail as having another key, or as invalid', async () => {
  assert.notEqual(refused.length, 0);
  for (const vector of refused) {
    const gateway = new MemoryGateway();
    const opening = gateway.client({ encryption: keyOf(vector) }).collections.open(await gateway.add(Uint8Array.fromHex(vector.root)));
    const listing = opening.then((collection) => collection.getContentDigest());
    await failure(listing, vector.fault === 'key' ? 'DecryptionFailed' : 'InvalidCollection');
  }
});
