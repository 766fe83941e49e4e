import assert from 'node:assert/strict';
import { test } from 'node:test';
import { itemAt, sum } from '../src/arrays.ts';
import { type CollectionFiles, inputsOf } from '../src/collections/files.ts';
import { hashFiles } from '../src/collections/hashing.ts';
import { chunkSizeOf, layOut, splitIntoPages } from '../src/collections/layout.ts';
import type { Pack } from '../src/collections/packs.ts';
import { type ManifestFile, parsePage } from '../src/collections/page.ts';
import type { EarlierVersion } from '../src/collections/reuse.ts';
import { toBlobId } from '../src/encoding/ids.ts';
import { parsePublicRoot, sha256, textOf } from './support/checks.ts';
import { Random } from './support/random.ts';

const KIB = 1 << 10;
const MIB = 1 << 20;
const random = new Random('layout');

/** Stands in for a network, and names each blob by its SHA-256. */
class Shelf {
  readonly #blobs = new Map<string, Uint8Array>();

  async publish(content: CollectionFiles, blobSize: number, earlier?: EarlierVersion) {
    const packs: (Pack & { bytes: Uint8Array })[] = [];
    const hashed = await hashFiles(inputsOf(content), chunkSizeOf(blobSize));
    const { bytes } = await layOut(hashed, blobSize, earlier, async (batch) => {
      const read = await Promise.all(batch.map(async (pack) => ({ ...pack, bytes: await pack.read() })));
      packs.push(...read);
      return read.map((pack) => this.#add(pack.bytes));
    });
    const root = parsePublicRoot(bytes);
    const files = root.pages.flatMap(({ content: page }, index) => {
      const stored = page instanceof Uint8Array ? page : this.#blobs.get(page.blobId)?.subarray(page.offset, page.offset + page.length);
      return parsePage(stored ?? assert.fail('A page is in no blob.'), root, index);
    });
    const sizes = packs.map((pack) => pack.size);
    return { root, bytes, files, packs, sizes, chunks: files.flatMap((file) => file.chunks), usable: new Set(root.blobs.keys()) };
  }

  #add(bytes: Uint8Array): string {
    const blobId = toBlobId(Uint8Array.fromHex(sha256(bytes)));
    this.#blobs.set(blobId, bytes);
    return blobId;
  }
}

test('a type comes from the caller, the extension, or JSON in a name without a dot', async () => {
  const expected: [path: string, content: string, type: string][] = [
    ['.HTML', '', 'text/html; charset=utf-8'],
    ['a.b/1', ' \t{"a":1}\r\n', 'application/json'],
    ['a.b/2', '[]', 'application/json'],
    ['a.b/3', '{]', 'application/octet-stream'],
    ['a.b/4', '{', 'application/octet-stream'],
    ['a.b/5', '', 'application/octet-stream'],
    ['a.b/6', '\ufeff{}', 'application/octet-stream'],
    ['a.b/7', `[${' '.repeat(3999)}]`, 'application/octet-stream'],
    ['a.b/8', `[${' '.repeat(3998)}]`, 'application/json'],
    ['b.', '{}', 'application/octet-stream'],
    ['b.constructor', '{}', 'application/octet-stream'],
    ['b.tar.gz', '', 'application/gzip'],
  ];
  const named = { path: 'c.png', content: '', contentType: 'x/y' };
  const { files } = await new Shelf().publish([...expected.map(([path, content]) => ({ path, content })), named], 4000);
  assert.deepEqual(
    files.map((file) => file.contentType),
    [...expected.map(([, , type]) => type), 'x/y'],
  );
});

test('chunks are packed in the order of their paths, and equal ones once', async () => {
  const [a, b, c] = ['a'.repeat(600), 'b'.repeat(400), 'c'.repeat(984)];
  const { packs, files } = await new Shelf().publish({ z: `${c}${c}z`, c: a, b, a, empty: '' }, 1000);
  assert.deepEqual(
    packs.map((pack) => textOf(pack.bytes)),
    [a + b, `${c}z`],
  );
  assert.equal(packs[0]?.digest, sha256(Uint8Array.fromHex(sha256(a) + sha256(b))));
  assert.deepEqual(
    files.map((file) => file.sha256),
    [a, b, a, '', `${c}${c}z`].map(sha256),
  );
});

test('chunks leave room for a tag in 4 MiB, and packs have at most 16 MiB', async () => {
  // Equal bytes have no cut, and these chunks differ in their first byte.
  const [a, longest] = [new Uint8Array(16 * MIB + 1), 4 * MIB - 16];
  for (let index = 0; index < 4; index++) a[index * longest] = index;
  const { chunks, sizes } = await new Shelf().publish({ a }, 1000 * MIB);
  assert.deepEqual(
    chunks.map((chunk) => chunk.length),
    [longest, longest, longest, longest, 65],
  );
  assert.deepEqual(sizes, [4 * longest, 65]);
});

test('an insertion into a large file sends only the chunks around it', async () => {
  const [shelf, a] = [new Shelf(), random.bytes(20 * MIB)];
  const first = await shelf.publish({ a }, 16 * MIB);
  const patched = Buffer.concat([a.subarray(0, MIB), random.bytes(100), a.subarray(MIB)]);
  const second = await shelf.publish({ a: patched }, 16 * MIB, { ...first, allowLeftovers: true });
  const known = new Set(first.chunks.map((chunk) => chunk.blobId));
  assert.ok(second.chunks.filter((chunk) => !known.has(chunk.blobId)).length <= 2, `${second.sizes} bytes`);
});

test('an empty collection has no page and no blob', async () => {
  assert.deepEqual((await new Shelf().publish({}, MIB)).root, { isPrivate: false, fileCount: 0, size: 0, blobs: new Map(), pages: [] });
});

test('a page ends at a marked path, at its weight, and before a file of many chunks', () => {
  const chunk = { blobId: '', offset: 0, length: 1, sha256: '' };
  const fileOf = (path: string, chunks = 0): ManifestFile => ({
    path,
    contentType: 'x',
    size: 0,
    sha256: '',
    chunks: Array(chunks).fill(chunk),
  });
  const lengthsOf = (...files: ManifestFile[]) => splitIntoPages(files).map((page) => page.length);
  assert.match(sha256('286'), /^00/);
  assert.deepEqual(lengthsOf(fileOf('1'), fileOf('286'), fileOf('3')), [2, 1]);
  assert.deepEqual(lengthsOf(fileOf('a'), fileOf('b', 1024), fileOf('c')), [3]);
  assert.deepEqual(lengthsOf(fileOf('a'), fileOf('b', 1025), fileOf('c')), [1, 2]);
  // These weigh 2 × 129 + 80 × 1,635 = 131,058, and the bytes of their paths.
  assert.deepEqual(lengthsOf(fileOf('a', 1000), fileOf('b'.repeat(12), 635), fileOf('c')), [3]);
  assert.deepEqual(lengthsOf(fileOf('a', 1000), fileOf(`b${'é'.repeat(6)}`, 635), fileOf('c')), [2, 1]);
});

test('many pages get packs of their own, and with leftovers a new version holds only the changed page', async () => {
  const shelf = new Shelf();
  const content = Object.fromEntries(Array.from({ length: 1200 }, (_, index) => [`${'n'.repeat(200)}/${index}`, random.bytes(1000)]));
  const first = await shelf.publish(content, 4 * MIB);
  assert.equal(first.packs.length, 2);
  assert.ok(first.root.pages.length > 2 && first.root.pages.every((page) => !(page.content instanceof Uint8Array)));

  const second = await shelf.publish({ ...content, [`${'n'.repeat(200)}/600`]: 'new' }, 4 * MIB, { ...first, allowLeftovers: true });
  assert.deepEqual(second.sizes, [3]);
  assert.equal(second.root.pages.filter((page) => page.content instanceof Uint8Array).length, 1);
  assert.equal(second.root.blobs.size, 3);
});

test('with leftovers, an earlier blob stays if it is usable, half needed, and not small beside new chunks', async () => {
  const shelf = new Shelf();
  // Equal bytes have no cut, so each file is one chunk.
  const [a, b, small] = [new Uint8Array(512 * KIB), new Uint8Array(512 * KIB).fill(1), random.bytes(10)];
  const first = await shelf.publish({ a, b, small }, MIB);
  const sent = async (content: CollectionFiles, earlier = first) =>
    (await shelf.publish(content, MIB, { ...earlier, allowLeftovers: true })).sizes;
  assert.deepEqual(first.sizes, [MIB, 10]);
  assert.deepEqual((await shelf.publish({ a, b, small }, MIB, first)).bytes, first.bytes);
  assert.deepEqual(await sent({ moved: a, small }), []);
  assert.deepEqual(await sent({ a, new: 'x', small }), [11]);
  assert.deepEqual(await sent({ a, small }, { ...first, usable: new Set() }), [512 * KIB + 10]);

  const uneven = await shelf.publish({ a: a.subarray(1), b, c: 'c', small }, MIB);
  assert.deepEqual(await sent({ a: a.subarray(1), small }, uneven), [512 * KIB - 1 + 10]);
});

test('after any updates, every byte of every pack belongs to a current file or page', async () => {
  const shelf = new Shelf();
  let names = 0;
  const draw = () => ({ path: `${random.below(100)}/${names++}${'n'.repeat(900)}`, content: random.bytes(1 + random.below(10_000)) });
  const files = Array.from({ length: 600 }, draw);
  let version = await shelf.publish(files, 1200 * KIB);
  assert.ok(version.root.pages.every((page) => !(page.content instanceof Uint8Array)));
  for (let update = 0; update < 10; update++) {
    const old = itemAt(files.splice(random.below(files.length), 1), 0);
    const moved = { ...old, path: draw().path };
    files.push(...itemAt([[moved], [], [old, moved], [old, draw()], [{ ...draw(), path: old.path }]], update % 5));
    // The next version has to clean up after one with leftovers.
    const allowLeftovers = update === 6;
    version = await shelf.publish(files, 1200 * KIB, { ...version, allowLeftovers });
    const pages = version.root.pages.flatMap(({ content }) => (content instanceof Uint8Array ? [] : [content]));
    const used = new Map([...version.chunks, ...pages].map((chunk) => [chunk.sha256, chunk.length]));
    if (!allowLeftovers)
      assert.equal(
        sum(version.root.blobs.values(), (blob) => blob.size),
        sum(used.values(), Number),
      );
  }
  assert.deepEqual((await shelf.publish(files, 1200 * KIB, version)).sizes, []);
});

test('changing one of 3,000 files of 1 MB sends under 1 %', async (t) => {
  const fileOf = (path: string, version: number) => {
    const piece = { sha256: sha256(path + version), length: 1e6, read: () => assert.fail('A plan reads no file.') };
    return { path, contentType: 'image/png', size: piece.length, sha256: piece.sha256, pieces: [piece] };
  };
  let sent = 0;
  const count = async (packs: readonly Pack[]) => {
    sent += sum(packs, (pack) => pack.size);
    return packs.map((pack) => toBlobId(Uint8Array.fromHex(pack.digest)));
  };
  const files = Array.from({ length: 3000 }, (_, index) => fileOf(`${1000 + index}.png`, 1));
  const { root } = await layOut(files, 1000 * MIB, undefined, count);
  const listed = root.pages.flatMap(({ content }, index) => parsePage(content as Uint8Array, root, index));
  const earlier = { root, chunks: listed.flatMap((file) => file.chunks), usable: new Set(root.blobs.keys()) };
  sent = 0;
  const { bytes } = await layOut(files.with(1500, fileOf('2500.png', 2)), 1000 * MIB, earlier, count);
  t.diagnostic(`${sent + bytes.length} bytes`);
  assert.ok(sent >= 1e6 && sent + bytes.length < 30e6);
});

test('a folder beyond the limits of a page or root is refused', async () => {
  await assert.rejects(new Shelf().publish({ 'big.bin': random.bytes(10_000) }, 200), /File "big.bin" is too large/);
  await assert.rejects(new Shelf().publish({ 286: random.bytes(900), a: random.bytes(900) }, 450), /One root cannot list 6 blobs/);
});

test('a file that changes between hashing and storing is named', async () => {
  let reads = 0;
  const changing = { size: 1, read: () => Promise.resolve(Uint8Array.of(reads++)) };
  const shrunk = { size: 2, read: () => Promise.resolve(Uint8Array.of(0)) };
  await assert.rejects(new Shelf().publish({ 'log.txt': changing }, MIB), /File "log.txt" changed/);
  await assert.rejects(new Shelf().publish({ 'log.txt': shrunk }, MIB), /File "log.txt" changed/);
});
