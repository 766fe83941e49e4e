import { itemAt, sum } from '../arrays.ts';
import { type Bytes, utf8 } from '../encoding/bytes.ts';
import { sha256Sync } from '../encoding/hashes.ts';
import { compareBlobIds } from '../encoding/ids.ts';
import { WalrusError } from '../errors.ts';
import type { CollectionCipher } from './cipher.ts';
import type { HashedFile } from './hashing.ts';
import { type Chunk, type ListedBlob, MAX_CHUNK_SIZE } from './manifest.ts';
import { type Pack, type Piece, packOf, pieceInMemory, sealPiece, splitIntoPacks } from './packs.ts';
import { type ManifestFile, writePage } from './page.ts';
import { type EarlierVersion, findReusable, findReusablePages } from './reuse.ts';
import { MAX_ROOT_SIZE, type Root } from './root.ts';
import { writePrivateRoot, writeRoot } from './write-root.ts';

export const MAX_PACK_SIZE = 16 << 20;
const MAX_INLINE_SIZE = 256 << 10;
const PAGE_WEIGHT = 128 << 10;
const CHUNKS_FOR_NEW_PAGE = 1024;

type PackContent = 'files' | 'pages';

/** Stores packs, which are blobs that combine files or manifest pages. Returns their blob ids in the same order. */
export type StorePacks = (packs: readonly Pack[], content: PackContent) => Promise<string[]>;

export function chunkSizeOf(maxBlobSize: number): number {
  return Math.min(MAX_CHUNK_SIZE, maxBlobSize);
}

/** Lays out sorted files as collections 2 says, has the packs stored, and returns the root. A cipher makes it private. */
export async function layOut(
  files: readonly HashedFile[],
  maxBlobSize: number,
  earlier: EarlierVersion | undefined,
  store: StorePacks,
  cipher?: CollectionCipher,
): Promise<{ root: Root; bytes: Bytes }> {
  const needed = new Map<string, Piece>();
  for (const piece of files.flatMap((file) => file.pieces)) if (!needed.has(piece.sha256)) needed.set(piece.sha256, piece);
  const places = new Places(Math.min(MAX_PACK_SIZE, maxBlobSize), store, cipher);
  if (earlier) places.reuse(findReusable(files, earlier), earlier.root.blobs);
  await places.pack([...needed.values()], 'files');

  const placed = files.map(({ pieces, ...file }) => ({ ...file, chunks: pieces.map((piece) => places.get(piece)) }));
  const pages = await Promise.all(splitIntoPages(placed, cipher).map((page) => toPage(page, chunkSizeOf(maxBlobSize), cipher)));
  const pagePieces = pages.map((page) => page.piece);
  if (earlier) places.reuse(findReusablePages(pagePieces, earlier), earlier.root.blobs);
  const newPages = pagePieces.filter((piece) => !places.has(piece));
  if (sum(newPages, (piece) => piece.length) > MAX_INLINE_SIZE) await places.pack(newPages, 'pages');

  const root: Root = {
    isPrivate: cipher !== undefined,
    fileCount: files.length,
    size: sum(files, (file) => file.size),
    blobs: places.blobsOf([...needed.values(), ...pagePieces]),
    pages: pages.map(({ firstPath, piece, bytes }) => ({ firstPath, content: places.has(piece) ? places.get(piece) : bytes })),
  };
  const bytes = cipher ? await cipher.sealRoot(...writePrivateRoot(root)) : writeRoot(root);
  if (bytes.length <= Math.min(MAX_ROOT_SIZE, maxBlobSize)) return { root, bytes };
  throw new WalrusError('Refused', `One root cannot list ${root.blobs.size} blobs and ${pages.length} pages. Split the folder.`);
}

/** Step 4. Because the paths decide where pages end, a changed file changes one page. */
export function splitIntoPages(files: readonly ManifestFile[], cipher?: CollectionCipher): ManifestFile[][] {
  const pages: ManifestFile[][] = [];
  let open: ManifestFile[] | undefined;
  let weight = 0;
  for (const file of files) {
    if (!open || file.chunks.length > CHUNKS_FOR_NEW_PAGE) {
      open = [];
      weight = 0;
      pages.push(open);
    }
    open.push(file);
    const path = utf8(file.path);
    weight += 128 + path.length + file.contentType.length + 80 * file.chunks.length;
    const endsPage = cipher ? cipher.mac('page', path)[0] === 0 : sha256Sync(path).startsWith('00');
    if (endsPage || weight >= PAGE_WEIGHT) open = undefined;
  }
  return pages;
}

async function toPage(files: readonly ManifestFile[], limit: number, cipher: CollectionCipher | undefined) {
  const bytes = writePage(files);
  const piece = sealPiece(await pieceInMemory(bytes), cipher);
  // A file of so many chunks is the first of its page.
  const firstPath = itemAt(files, 0).path;
  if (piece.length > limit) throw new WalrusError('Refused', `File ${JSON.stringify(firstPath)} is too large for a collection. Split it.`);
  return { firstPath, bytes, piece };
}

/** Where chunks and pages are stored, by their hashes. */
class Places {
  readonly #chunks = new Map<string, Chunk>();
  readonly #blobs = new Map<string, ListedBlob>();
  readonly #packSize: number;
  readonly #store: StorePacks;
  readonly #cipher: CollectionCipher | undefined;

  constructor(packSize: number, store: StorePacks, cipher: CollectionCipher | undefined) {
    this.#packSize = packSize;
    this.#store = store;
    this.#cipher = cipher;
  }

  has(piece: Piece): boolean {
    return this.#chunks.has(piece.sha256);
  }

  get(piece: Piece): Chunk {
    const chunk = this.#chunks.get(piece.sha256);
    if (!chunk) throw new RangeError(`Chunk ${piece.sha256} has no place.`);
    return chunk;
  }

  reuse(chunks: readonly Chunk[], blobs: ReadonlyMap<string, ListedBlob>): void {
    for (const chunk of chunks) if (!this.#chunks.has(chunk.sha256)) this.#chunks.set(chunk.sha256, chunk);
    for (const [blobId, blob] of blobs) this.#blobs.set(blobId, blob);
  }

  /** Stores the pieces that have no place yet. */
  async pack(pieces: readonly Piece[], content: PackContent): Promise<void> {
    const unplaced = pieces.filter((piece) => !this.has(piece));
    const packs = splitIntoPacks(unplaced, this.#packSize);
    const blobIds = await this.#store(await Promise.all(packs.map((pack) => packOf(pack, this.#cipher))), content);
    for (const [index, pack] of packs.entries()) {
      const blobId = itemAt(blobIds, index);
      let offset = 0;
      for (const { length, sha256: hash } of pack) {
        this.#chunks.set(hash, { blobId, offset, length, sha256: hash });
        offset += length;
      }
      this.#blobs.set(blobId, { blobId, size: offset });
    }
  }

  /** The blobs that hold any of these pieces, by ascending id. */
  blobsOf(pieces: readonly Piece[]): Map<string, ListedBlob> {
    const used = new Set(pieces.map((piece) => this.#chunks.get(piece.sha256)?.blobId));
    return new Map([...this.#blobs].filter(([blobId]) => used.has(blobId)).sort(([a], [b]) => compareBlobIds(a, b)));
  }
}
