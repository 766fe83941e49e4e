import { mapConcurrently, sum } from '../arrays.ts';
import { type Bytes, concat } from '../encoding/bytes.ts';
import { sha256Of } from '../encoding/hashes.ts';
import type { Piece } from './files.ts';

const PIECES_AT_ONCE = 8;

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

export async function packOf(pieces: readonly Piece[]): Promise<Pack> {
  return {
    digest: await sha256Of(concat(pieces.map((piece) => Uint8Array.fromHex(piece.sha256)))),
    size: sum(pieces, (piece) => piece.length),
    read: async () => concat(await mapConcurrently(pieces, PIECES_AT_ONCE, (piece) => piece.read())),
  };
}

export async function pieceInMemory(bytes: Bytes): Promise<Piece> {
  return { sha256: await sha256Of(bytes), length: bytes.length, read: () => Promise.resolve(bytes) };
}
