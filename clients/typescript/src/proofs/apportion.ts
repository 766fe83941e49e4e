import { demand } from '../errors.ts';

const NODES_FOR_FIXED_CAP = 20;

export function shardCap(nodes: number, shards: number): number {
  return nodes >= NODES_FOR_FIXED_CAP ? Math.floor(shards / 10) : Math.ceil((2 * shards) / nodes);
}

/** The shards of each stake in the first committee: D'Hondt with a cap, where the earlier stake wins a tie (control plane 4.2). */
export function apportion(stakes: readonly bigint[], shards: number): number[] {
  demand(
    stakes.some((stake) => stake > 0n),
    'no node has stake',
  );
  const cap = shardCap(stakes.length, shards);
  const nodes = stakes.map((stake) => ({ stake, shards: 0 }));
  for (let given = 0; given < shards; given++) {
    const open = nodes.filter((node) => node.shards < cap);
    demand(open.length > 0, 'its nodes cannot take all shards');
    const winner = open.reduce((best, node) => (node.stake * BigInt(best.shards + 1) > best.stake * BigInt(node.shards + 1) ? node : best));
    winner.shards++;
  }
  return nodes.map((node) => node.shards);
}
