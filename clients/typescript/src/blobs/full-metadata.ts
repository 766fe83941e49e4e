// Verifies rows of a full blob against its metadata. Each row is a primary sliver, whose root covers its recovery symbols too.

import { itemAt } from '../arrays.ts';
import { BcsReader } from '../encoding/bcs-reader.ts';
import { ledgerHash } from '../encoding/hashes.ts';
import { toBlobId } from '../encoding/ids.ts';
import { demand } from '../errors.ts';
import { fullGeometry, maxBlobSize } from './geometry.ts';
import { HASH_SIZE, leafOf, rootOf, symbolsOf } from './merkle.ts';
import { recoverySymbols } from './recovery-symbols.ts';

const FULL = 1;
const DIGEST = 1;

/** Metadata that matches its blob id. */
export interface FullMetadata {
  readonly size: number;
  readonly symbolSize: number;
  readonly rowSize: number;
  /** For each shard, the root of a primary sliver and then that of a secondary one. */
  readonly pairs: readonly (readonly [Uint8Array, Uint8Array])[];
}

/** Parses a metadata response and verifies that it hashes to the blob id. Returns undefined if the blob has another encoding. */
export function parseFullMetadata(response: Uint8Array, blobId: string, shards: number): FullMetadata | undefined {
  if (response[HASH_SIZE + 1] !== FULL) return undefined;
  return BcsReader.whole(response, (reader) => {
    demand(reader.blobId() === blobId, 'it names another blob');
    demand(reader.uleb() === 0, 'its version is unknown');
    const [size, typeAndSize] = reader.withBytes(() => {
      reader.u8();
      return reader.u53();
    });
    const pairs = reader.vector(() => [readRoot(reader), readRoot(reader)] as const);
    demand(pairs.length === shards && size <= maxBlobSize(shards), `it does not fit a network of ${shards} shards`);
    demand(toBlobId(ledgerHash(typeAndSize, rootOf(pairs.map((pair) => leafOf(...pair))))) === blobId, 'it does not hash to the blob id');
    return { size, ...fullGeometry(size, shards), pairs };
  });
}

export function matchesSliver(metadata: FullMetadata, index: number, bytes: Uint8Array): boolean {
  const sources = symbolsOf(metadata, bytes);
  const symbols = [...sources, ...recoverySymbols(sources, metadata.pairs.length - sources.length)];
  return rootOf(symbols.map((symbol) => leafOf(symbol))).toHex() === itemAt(metadata.pairs, index)[0].toHex();
}

function readRoot(reader: BcsReader): Uint8Array {
  demand(reader.uleb() === DIGEST, 'a sliver has no root');
  return reader.fixed(HASH_SIZE);
}
