import { readFileSync } from 'node:fs';
import type { Hex } from 'viem';

/** What a running network has signed. `now` is the chain's Unix time for each step. */
export interface Network {
  name: string;
  nodes: number;
  network: Hex;
  epochDurationMs: number;
  shards: number;
  now: number;
  checkpoint: Hex;
  members: Hex;
  handovers: { checkpoint: Hex; members: Hex; now: number }[];
  proofs: Proof[];
  reads: Read[];
}

export interface Proof {
  name: string;
  root: Hex;
  blobId?: Hex | null;
  proof: Hex;
  /** The safe date by the C# verifier, or null if that refuses the proof. */
  until: number | null;
  absent: number;
  now: number;
  afterHandovers: number;
}

export interface Read {
  blobId: Hex;
  offset: number;
  length: number;
  size: number;
  proof: Hex;
  bytes: Hex;
}

export function readNetworks(): Network[] {
  const file = process.env.WALRUS_EVM_VECTORS ?? new URL('../../../tests/vectors/evm.json', import.meta.url);
  return (JSON.parse(readFileSync(file, 'utf8')) as { networks: Network[] }).networks;
}
