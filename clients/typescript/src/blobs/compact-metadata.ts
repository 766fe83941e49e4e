// Verifies the content of a compact or balanced blob against the row hashes in its metadata, without erasure coding (specification:
// compact 1.3 and 1.4).

import { itemAt } from '../arrays.ts';
import { BcsReader } from '../encoding/bcs-reader.ts';
import { ledgerHash } from '../encoding/hashes.ts';
import { toBlobId } from '../encoding/ids.ts';
import { demand } from '../errors.ts';
import { compactGeometry, maxBlobSize } from './geometry.ts';
import { HASH_SIZE, leafOf, NO_SIBLING, rootOf, symbolsOf } from './merkle.ts';

const COMPACT = 64;
const BALANCED = 65;

/** Metadata that matches its blob id. */
export interface CompactMetadata {
  readonly size: number;
  readonly symbolSize: number;
  /** How many bytes of the blob's content each row holds. */
  readonly rowSize: number;
  readonly columnRoots: readonly Uint8Array[];
  readonly rowHashes: readonly Uint8Array[];
}

/** Returns an upper bound on the size of a blob's metadata, in any encoding, on a network with this many shards. */
export function maxMetadataSize(shards: number): number {
  return HASH_SIZE * (2 + 2 * shards + compactGeometry(maxBlobSize(shards), shards, true).rows);
}

/** Parses a metadata response and verifies that it hashes to the blob id. Returns undefined if it is a full blob. */
export function parseCompactMetadata(response: Uint8Array, blobId: string, shards: number): CompactMetadata | undefined {
  const type = response[HASH_SIZE + 1];
  if (type !== COMPACT && type !== BALANCED) return undefined;
  return BcsReader.whole(response, (reader) => {
    demand(reader.blobId() === blobId, 'it names another blob');
    demand(reader.uleb() === 0, 'its version is unknown');
    const [size, typeAndSize] = reader.withBytes(() => {
      reader.u8();
      return reader.u53();
    });
    const columnRoots = reader.vector(() => reader.fixed(HASH_SIZE));
    const rowHashes = reader.vector(() => reader.fixed(HASH_SIZE));
    const { rows, symbolSize, rowSize } = compactGeometry(size, shards, type === BALANCED);
    demand(columnRoots.length === shards && rowHashes.length === rows, `it does not fit a network of ${shards} shards`);
    // Reject metadata that ends with NO_SIBLING. That value is the Merkle tree's padding, so appending it can leave the root unchanged. A
    // dishonest gateway could append it and claim one more shard, so that the second row passes as the first.
    demand(itemAt(rowHashes, rows - 1).toHex() !== NO_SIBLING.toHex(), 'its last row has no hash');
    demand(toBlobId(ledgerHash(typeAndSize, rootOf([...columnRoots, ...rowHashes]))) === blobId, 'it does not hash to the blob id');
    return { size, symbolSize, rowSize, columnRoots, rowHashes };
  });
}

export function matchesRow(metadata: CompactMetadata, index: number, bytes: Uint8Array): boolean {
  return matchesLeaves(metadata, index, leavesOf(metadata, bytes));
}

/**
 * Returns whether the content matches both the row hashes and the column roots in the metadata. The nodes verify their slivers only against
 * the column roots, so matching row hashes alone would not prove that the nodes store this content.
 */
export function matchesContent(metadata: CompactMetadata, content: Uint8Array): boolean {
  const { size, symbolSize, rowSize, columnRoots, rowHashes } = metadata;
  if (content.length !== size) return false;
  const rows = rowHashes.map((_, index) => leavesOf(metadata, content.subarray(index * rowSize, (index + 1) * rowSize)));
  const matchesColumn = (root: Uint8Array, column: number) => rootOf(rows.map((row) => itemAt(row, column))).toHex() === root.toHex();
  return rows.every((row, index) => matchesLeaves(metadata, index, row)) && columnRoots.slice(0, rowSize / symbolSize).every(matchesColumn);
}

function matchesLeaves({ rowHashes }: CompactMetadata, index: number, leaves: readonly Uint8Array[]): boolean {
  return leafOf(...leaves).toHex() === itemAt(rowHashes, index).toHex();
}

function leavesOf(metadata: CompactMetadata, bytes: Uint8Array): Uint8Array[] {
  return symbolsOf(metadata, bytes).map((symbol) => leafOf(symbol));
}
