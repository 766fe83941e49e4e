import assert from 'node:assert/strict';
import { test } from 'node:test';
import { itemAt } from '../src/arrays.ts';
import { type ManifestFile, parsePage, writePage } from '../src/collections/page.ts';
import { comparePaths } from '../src/collections/paths.ts';
import type { Root } from '../src/collections/root.ts';
import { writeRoot } from '../src/collections/write-root.ts';
import { concat, utf8 } from '../src/encoding/bytes.ts';
import { toBlobId } from '../src/encoding/ids.ts';
import { FormatError } from '../src/errors.ts';
import { parsePublicRoot, sha256 } from './support/checks.ts';
import { Random, SEED } from './support/random.ts';

const MIB = 1 << 20;
// As text, the second id comes before the first.
const [LOW, HIGH, OTHER] = [0x10, 0xf8, 0xff].map((byte) => toBlobId(new Uint8Array(32).fill(byte))) as [string, string, string];

function fileOf(path: string, ...places: [blobId: string, offset: number, length: number][]): ManifestFile {
  const hash = sha256(places.length > 0 ? path : '');
  const chunks = places.map(([blobId, offset, length]) => ({ blobId, offset, length, sha256: places.length > 1 ? sha256(blobId) : hash }));
  return { path, contentType: 'text/plain', size: places.reduce((size, place) => size + place[2], 0), sha256: hash, chunks };
}

function listed(...blobs: [string, number][]): Root['blobs'] {
  return new Map(blobs.map(([blobId, size]) => [blobId, { blobId, size }]));
}

const files = [fileOf('a'), fileOf('b/c.txt', [LOW, 3, 5]), fileOf('d', [HIGH, 0, 4 * MIB], [LOW, 0, 3])];
const storedPage = { firstPath: 'x', content: { blobId: LOW, offset: 8, length: 92, sha256: sha256('page') } };
const root: Root = {
  isPrivate: false,
  fileCount: 4,
  size: 5 * MIB,
  blobs: listed([LOW, 100], [HIGH, 8 * MIB]),
  pages: [{ firstPath: 'a', content: writePage(files) }, storedPage],
};

const rootWith = (changes: Partial<Root>) => writeRoot({ ...root, ...changes });
const withPage = (content: Root['pages'][number]['content']) => rootWith({ pages: [{ firstPath: 'a', content }] });
const pageWith = (changes: Partial<ManifestFile>) => writePage([fileOf('a'), { ...fileOf('b', [LOW, 0, 5]), ...changes }]);
const spliced = (bytes: Uint8Array, at: number, removed: number, ...added: number[]) =>
  concat([bytes.subarray(0, at), Uint8Array.from(added), bytes.subarray(at + removed)]);

test('a root and a page are read as they were written', () => {
  assert.deepEqual(parsePublicRoot(writeRoot(root)), root);
  assert.deepEqual(parsePage(writePage(files), root, 0), files);
});

test('a root that breaks a rule is refused with that rule', () => {
  const good = writeRoot(root);
  const blobCountAt = 21;
  const cases: [RegExp, Uint8Array][] = [
    [/not the root/, utf8('WCOM')],
    [/not the root/, new Uint8Array()],
    [/version 3/, spliced(good, 4, 1, 3)],
    [/version 0/, spliced(good, 4, 1, 0)],
    [/larger than 16 MiB/, concat([good, new Uint8Array(16 * MIB)])],
    [/bytes after its end/, concat([good, Uint8Array.of(0)])],
    [/ends too early/, good.subarray(0, -1)],
    [/ends too early|empty blob/, spliced(good, blobCountAt, 1, 0xff, 0xff, 0xff, 0xff, 0x0f)],
    [/more than 32 bits/, spliced(good, blobCountAt, 1, 0xff, 0xff, 0xff, 0xff, 0x1f)],
    [/shortest form/, spliced(good, blobCountAt, 1, 0x82, 0x00)],
    [/2\^53/, rootWith({ size: 2 ** 53 })],
    [/2\^53/, rootWith({ fileCount: 2 ** 53 })],
    [/cannot hold/, rootWith({ fileCount: 1 })],
    [/cannot hold/, rootWith({ fileCount: 2 * 4096 + 1 })],
    [/cannot hold/, rootWith({ pages: [] })],
    [/blobs of its root are out of order/, rootWith({ blobs: listed([HIGH, 1], [LOW, 100]) })],
    [/blobs of its root are out of order/, spliced(good, blobCountAt + 1 + 36, 32, ...new Uint8Array(32).fill(0x10))],
    [/empty blob/, rootWith({ blobs: listed([LOW, 100], [HIGH, 0]) })],
    [/pages are out of order/, rootWith({ pages: root.pages.toReversed() })],
    [/pages are out of order/, rootWith({ pages: [storedPage, storedPage] })],
    [/path is not allowed/, rootWith({ pages: [{ ...storedPage, firstPath: '../x' }] })],
    [/page is empty or larger/, withPage(new Uint8Array())],
    [/page is empty or larger/, withPage(new Uint8Array(4 * MIB + 1))],
    [/outside its blob/, withPage({ ...storedPage.content, length: 93 })],
    [/neither 0 nor 1/, spliced(good, good.length - 42, 1, 2)],
    [/not listed/, spliced(good, good.length - 41, 1, 2)],
  ];
  for (const [rule, bytes] of cases) assert.throws(() => parsePublicRoot(bytes), rule);
});

test('a page that breaks a rule is refused with that rule', () => {
  const good = writePage(files);
  const [low, high] = [good.subarray(1, 33), good.subarray(33, 65)];
  const badPaths = ['b/', 'b//c', 'b/./c', 'b/../c', 'b/..', '/b', 'b\0', 'b\n', 'b\u007f', 'b'.repeat(1025), 'é'.repeat(513)];
  const badTypes = ['', ' a', 'a ', 'a\r\nb', 'é', 'a'.repeat(256)];
  const cases: [RegExp, Uint8Array][] = [
    [/bytes after its end/, concat([good, Uint8Array.of(0)])],
    [/ends too early/, good.subarray(0, -1)],
    [/has 0 files/, writePage([])],
    [/has 4097 files/, writePage(Array.from({ length: 4097 }, (_, index) => fileOf(`a${1000 + index}`)))],
    [/does not start with its first path/, writePage([fileOf('b')])],
    [/reaches into the next/, pageWith({ path: 'x' })],
    [/files of a page are out of order/, pageWith({ path: 'a' })],
    [/files of a page are out of order/, pageWith({ path: 'A' })],
    [/blobs of a page are out of order/, spliced(good, 1, 64, ...high, ...high)],
    [/does not use/, spliced(writePage([fileOf('a')]), 0, 1, 1, ...low)],
    [/root does not list/, pageWith(fileOf('b', [OTHER, 0, 1]))],
    [/empty or longer than 4 MiB/, pageWith(fileOf('b', [LOW, 0, 0]))],
    [/empty or longer than 4 MiB/, pageWith(fileOf('b', [HIGH, 0, 4 * MIB + 1]))],
    [/outside its blob/, pageWith(fileOf('b', [LOW, 96, 5]))],
    [/outside its blob/, pageWith(fileOf('b', [LOW, 2 ** 32 - 1, 5]))],
    [/not that of its chunks/, pageWith({ size: 6 })],
    [/hash of other bytes/, pageWith({ size: 0, chunks: [] })],
    [/not UTF-8/, spliced(writePage([fileOf('a')]), 3, 1, 0xff)],
    ...badPaths.map((path): [RegExp, Uint8Array] => [/path is not allowed/, pageWith({ path })]),
    ...badTypes.map((contentType): [RegExp, Uint8Array] => [/content type/, pageWith({ contentType })]),
  ];
  for (const [rule, bytes] of cases) assert.throws(() => parsePage(bytes, root, 0), rule);
});

test('unusual paths and types are allowed, and are not changed', () => {
  const alone = { ...root, pages: root.pages.slice(0, 1) };
  for (const path of ['b c/%41#+?', 'b\\..\\c', 'b/...', '\ufeffb', 'e\u0301', '\u00e9', 'b\u0085', '🦭', 'é'.repeat(512)]) {
    assert.equal(parsePage(pageWith({ path }), alone, 0)[1]?.path, path);
  }
  for (const contentType of ['a', 'a b', 'a'.repeat(255)])
    assert.equal(parsePage(pageWith({ contentType }), root, 0)[1]?.contentType, contentType);
});

test('paths are ordered by their UTF-8', () => {
  const random = new Random('paths');
  const letters = ['a', '/', '-', 'é', '\ud7ff', '\ue000', '\uffff', '🦭', '🦬', '𐀀'];
  const draw = () => Array.from({ length: random.below(4) }, () => itemAt(letters, random.below(letters.length))).join('');
  for (let round = 0; round < 2000; round++) {
    const [a, b] = [draw(), draw()];
    assert.equal(Math.sign(comparePaths(a, b)), Buffer.compare(utf8(a), utf8(b)), `${a} and ${b}`);
  }
});

function mutate(bytes: Uint8Array, random: Random): Uint8Array {
  const at = random.below(bytes.length + 1);
  const edge = itemAt([0, 1, 2, 0x2e, 0x2f, 0x7f, 0x80, 0xff], random.below(8));
  const mutations = [
    () => spliced(bytes, at, 1, random.below(256)),
    () => spliced(bytes, at, 1, edge),
    () => spliced(bytes, at, 0, edge),
    () => spliced(bytes, at, 1 + random.below(40)),
    () => spliced(bytes, at, random.below(40), ...bytes.subarray(random.below(bytes.length + 1)).subarray(0, 40)),
  ];
  const changed = itemAt(mutations, random.below(mutations.length))();
  return random.below(3) === 0 ? mutate(changed, random) : changed;
}

for (const [name, original, rewrite] of [
  ['root', writeRoot(root), (bytes: Uint8Array) => writeRoot(parsePublicRoot(bytes))],
  ['page', writePage(files), (bytes: Uint8Array) => writePage(parsePage(bytes, root, 0))],
] as const) {
  test(`a fuzzed ${name} is refused, or is the only encoding of its value`, () => {
    const random = new Random(name);
    const outcomes = { accepted: 0, refused: 0 };
    for (let round = 0; round < 3000; round++) {
      const bytes = mutate(original, random);
      try {
        assert.equal(rewrite(bytes).toHex(), bytes.toHex());
        outcomes.accepted++;
      } catch (cause) {
        if (!(cause instanceof FormatError)) throw new Error(`Seed ${SEED} gives ${bytes.toHex()}`, { cause });
        outcomes.refused++;
      }
    }
    assert.ok(outcomes.accepted > 100 && outcomes.refused > 100, JSON.stringify(outcomes));
  });
}
