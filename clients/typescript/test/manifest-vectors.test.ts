import assert from 'node:assert/strict';
import { test } from 'node:test';
import { writeRoot } from '../src/collections/write-root.ts';
import { parsing } from '../src/errors.ts';
import { parsePublicRoot } from './support/checks.ts';
import { MemoryGateway } from './support/memory-gateway.ts';
import { readVectors } from './support/repository.ts';

interface Vector {
  name: string;
  root: string;
  stored_pages: string[];
  files?: { path: string; content_type: string; size: number; sha256: string }[];
}

const { valid, invalid } = readVectors<{ valid: Vector[]; invalid: Vector[] }>('collections.json');

/** Serves the root, and each stored page at its place, and lists all files. */
async function listFiles(vector: Vector) {
  const gateway = new MemoryGateway();
  const bytes = Uint8Array.from(Uint8Array.fromHex(vector.root));
  const root = parsing('InvalidCollection', vector.name, () => parsePublicRoot(bytes));
  const places = root.pages.flatMap(({ content }) => (content instanceof Uint8Array ? [] : [content]));
  for (const [index, { blobId, offset }] of places.entries()) {
    const blob = gateway.blobs.get(blobId) ?? new Uint8Array(root.blobs.get(blobId)?.size ?? 0);
    blob.set(Uint8Array.fromHex(vector.stored_pages[index] ?? ''), offset);
    gateway.blobs.set(blobId, blob);
  }
  return Array.fromAsync((await gateway.client().collections.open(await gateway.add(bytes))).list());
}

test('the valid manifests of the vectors give their files, and are written back unchanged', async () => {
  assert.notEqual(valid.length, 0);
  for (const vector of valid) {
    const files = (await listFiles(vector)).map(({ contentType, ...file }) => ({ ...file, content_type: contentType }));
    assert.deepEqual(files, vector.files, vector.name);
    assert.equal(writeRoot(parsePublicRoot(Uint8Array.fromHex(vector.root))).toHex(), vector.root);
  }
});

test('the invalid manifests of the vectors are refused', async () => {
  assert.notEqual(invalid.length, 0);
  for (const vector of invalid) await assert.rejects(listFiles(vector), { code: /InvalidCollection|VerificationFailed/ }, vector.name);
});
