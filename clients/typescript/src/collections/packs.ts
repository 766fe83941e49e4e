import { mapConcurrently, sum } from '../arrays.ts';
import { type Bytes, concat } from '../encoding/bytes.ts';
import { sha256Of } from '../encoding/hashes.ts';
import { TAG_SIZE } from '../encryption/format.ts';
import type { CollectionCipher } from './cipher.ts';

const PIECES_AT_ONCE = 8;

/** Bytes that go into a pack. They are read again only if that pack is uploaded. */
export interface Piece {
  /** The hash of the plain bytes. */
  readonly sha256: string;
  /** The length of the stored bytes, which `read` returns. */
  readonly length: number;
  read(): Promise<Bytes>;
}

/** The content of a blob of a collection. The digest identifies it before its blob id is known. */
export interface Pack {
  readonly digest: string;
  readonly size: number;
  read(): Promise<Bytes>;
}

/** Step 3 of the layout: a pack ends before a piece that would make it too long. */
export function splitIntoPacks(pieces: readonly Piece[], packSize: number): Piece[][] {
  const packs: Piece[][] = [];
  let open: Piece[] = [];
  let room = 0;
  for (const piece of pieces) {
    if (piece.length > room) {
      open = [];
      room = packSize;
      packs.push(open);
    }
    open.push(piece);
    room -= piece.length;
  }
  return packs;
}

/** The gateway sees the digest, so that of a private pack is keyed. */
export async function packOf(pieces: readonly Piece[], cipher: CollectionCipher | undefined): Promise<Pack> {
  const hashes = concat(pieces.map((piece) => Uint8Array.fromHex(piece.sha256)));
  return {
    digest: cipher ? cipher.mac('pack', hashes).toHex() : await sha256Of(hashes),
    size: sum(pieces, (piece) => piece.length),
    read: async () => concat(await mapConcurrently(pieces, PIECES_AT_ONCE, (piece) => piece.read())),
  };
}

/** A piece as a collection with this cipher stores it. */
export function sealPiece(plain: Piece, cipher: CollectionCipher | undefined): Piece {
  const { sha256, length } = plain;
  return cipher ? { sha256, length: length + TAG_SIZE, read: async () => cipher.sealChunk(await plain.read(), sha256) } : plain;
}

export async function pieceInMemory(bytes: Bytes): Promise<Piece> {
  return { sha256: await sha256Of(bytes), length: bytes.length, read: () => Promise.resolve(bytes) };
}
