import { itemAt } from '../arrays.ts';
import { MAX_SHARDS, MIN_SHARDS } from '../blobs/geometry.ts';
import { BcsReader } from '../encoding/bcs-reader.ts';
import { utf8 } from '../encoding/bytes.ts';
import { ledgerHash } from '../encoding/hashes.ts';
import { toObjectId } from '../encoding/ids.ts';
import * as json from '../encoding/json.ts';
import { demand, FormatError } from '../errors.ts';
import { deriveObjectId } from '../ledger/ids.ts';
import { apportion } from './apportion.ts';
import type { Committee } from './committee.ts';

const MAX_NODES = 150;

/** What a client needs of a network's genesis. */
export interface Genesis {
  readonly networkId: string;
  readonly shards: number;
  /** In milliseconds. */
  readonly epochDuration: number;
  /** The most epochs that the network sells ahead. */
  readonly maxEpochs: number;
  /** The committee of epoch 1. */
  readonly committee: Committee;
}

/** Reads a genesis file: the binary one, or the JSON of `GET /v1/ledger/genesis`. */
export function parseGenesis(file: Uint8Array | string): Genesis {
  try {
    const bytes = binaryOf(file);
    const { nodes, ...limits } = BcsReader.whole(bytes, readGenesis);
    const id = ledgerHash(utf8('walrus-cloud/genesis/1'), bytes);
    const staked = nodes.map((node, index) => ({ ...node, nodeId: deriveObjectId(id, index) })).filter((node) => node.stake > 0n);
    const stakes = staked.map((node) => node.stake);
    const weights = apportion(stakes, limits.shards);
    const members = staked
      .map(({ nodeId, key }, index) => ({ nodeId, key, weight: itemAt(weights, index) }))
      .filter((member) => member.weight > 0)
      .sort((a, b) => (a.nodeId < b.nodeId ? -1 : 1));
    return { networkId: toObjectId(id), ...limits, committee: { epoch: 1, members } };
  } catch (cause) {
    throw cause instanceof FormatError ? new TypeError(`The genesis is invalid: ${cause.message}.`, { cause }) : cause;
  }
}

function binaryOf(file: Uint8Array | string): Uint8Array {
  const text = typeof file === 'string' ? file : new TextDecoder().decode(file);
  if (typeof file !== 'string' && !/^\s*\{\s*"/.test(text)) return file;
  const { genesis } = json.parse(text, json.record({ genesis: json.text }));
  demand(genesis.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(genesis), 'genesis is not base64');
  return Uint8Array.fromBase64(genesis);
}

/** Ledger format 7. Fields that do not decide the first committee are passed over. */
function readGenesis(reader: BcsReader) {
  reader.string(); // name
  const shards = reader.u16();
  const epochDuration = reader.u53();
  const maxEpochs = reader.u32();
  reader.fixed(4 * 8); // prices and capacity
  reader.vector(() => reader.fixed(32 + 8)); // accounts
  const nodes = reader.vector(() => readNode(reader));
  reader.vector(() => reader.fixed(2 + 8)); // parameters
  reader.fixed(32); // end of the challenge chain
  reader.option(() => reader.fixed(32)); // foundation
  demand(shards >= MIN_SHARDS && shards <= MAX_SHARDS, `no network has ${shards} shards`);
  demand(epochDuration > 0 && maxEpochs > 0, 'it has no epochs');
  demand(nodes.length <= MAX_NODES, `it has more than ${MAX_NODES} nodes`);
  return { shards, epochDuration, maxEpochs, nodes };
}

function readNode(reader: BcsReader) {
  reader.string(); // name
  reader.fixed(32); // account
  const key = reader.fixed(48).toHex();
  reader.fixed(96); // proof of possession
  reader.bytes(); // network key
  reader.string(); // URL
  const stake = reader.u64();
  reader.fixed(2 + 4 * 8); // commission and votes
  return { key, stake };
}
