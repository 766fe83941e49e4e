// What a gateway says of stakes, nodes and proposals. No proof covers any of it.

import * as json from '../encoding/json.ts';
import { WalrusError } from '../errors.ts';
import type { Gateway } from '../gateway/gateway.ts';
import { FROST_PER_WAL, formatWal } from './amounts.ts';

/** WAL that an account has staked with a storage node. Amounts are in FROST. */
export interface WalrusStake {
  readonly id: string;
  readonly node: string;
  readonly nodeName: string;
  /** The amount that was staked. */
  readonly principal: bigint;
  /** The principal with its rewards. If the stake can be withdrawn, this is the payment. */
  readonly worth: bigint;
  /** What the stake earned in each of its last 30 epochs, newest first. */
  readonly earnings: readonly { readonly epoch: number; readonly earned: bigint }[];
  readonly canWithdraw: boolean;
  readonly isWithdrawalRequested: boolean;
  /** The first epoch in which the stake can be withdrawn, if any request that this needs is sent now. */
  readonly withdrawableEpoch: number;
  /** Sentences that say if the node fails proofs, leaves the committee, or has a high or rising commission. */
  readonly warnings: readonly string[];
}

/** A change to the network's rules that is open for votes until the epoch ends. */
export interface WalrusProposal {
  readonly id: string;
  /** The change, in words. */
  readonly title: string;
  /** What the proposed feature does, or the parameter's present value. */
  readonly details: string;
  /** Whether it would pass if the epoch ended now. */
  readonly isPassing: boolean;
}

const stake = json.record({
  id: json.objectId,
  node: json.objectId,
  nodeName: json.text,
  principal: json.amount,
  worth: json.amount,
  earnings: json.list(json.record({ epoch: json.count, earned: json.amount })),
  canWithdraw: json.flag,
  withdrawEpoch: json.optional(json.count),
  withdrawableEpoch: json.count,
  canVote: json.flag,
  votes: json.list(json.record({ proposal: json.objectId })),
  warnings: json.list(json.record({ message: json.text })),
});

const stakePage = json.record({ stakes: json.list(stake), after: json.optional(json.objectId) });

/** @internal */
export type ReportedStake = ReturnType<typeof stake>;

/** @internal */
export async function getStakes(gateway: Gateway, owner: string, minHeight: number, signal?: AbortSignal): Promise<ReportedStake[]> {
  const all: ReportedStake[] = [];
  let after: string | undefined;
  do {
    const page = await gateway.get(`v1/ledger/accounts/${owner}/stakes`, { limit: 1000, after, minHeight }, stakePage, signal);
    if (page.after !== undefined && after !== undefined && page.after <= after) {
      throw new WalrusError('VerificationFailed', "The gateway's list does not end.");
    }
    all.push(...page.stakes);
    after = page.after;
  } while (after !== undefined);
  return all;
}

const proposals = json.record({
  proposals: json.list(json.record({ id: json.objectId, title: json.text, details: json.text, isPassing: json.flag })),
});

/** @internal */
export async function getProposals(gateway: Gateway, minHeight: number, signal?: AbortSignal): Promise<WalrusProposal[]> {
  return (await gateway.get('v1/ledger/proposals', { minHeight }, proposals, signal)).proposals;
}

const nodes = json.record({ nodes: json.list(json.record({ id: json.objectId, name: json.text, account: json.objectId })) });

/** @internal */
export async function getNodes(gateway: Gateway, signal?: AbortSignal): Promise<{ id: string; name: string; account: string }[]> {
  return (await gateway.get('v1/ledger/nodes', {}, nodes, signal)).nodes;
}

const yields = json.record({
  nodes: json.list(json.record({ id: json.objectId, warnings: json.list(json.record({ message: json.text })) })),
});

/** @internal */
export async function getWarnings(gateway: Gateway, node: string, signal?: AbortSignal): Promise<string[]> {
  const found = (await gateway.get('v1/ledger/yields', {}, yields, signal)).nodes.find(({ id }) => id === node);
  return found?.warnings.map(({ message }) => message) ?? [];
}

/**
 * Throws if a stake would take what an account must keep. Without WAL it could send no transaction, so it keeps the fees of the stake, a
 * request and a withdrawal, each of which costs less than a store.
 * @internal
 */
export function requireReserve(balance: bigint, staked: bigint, fees: { readonly storeFee: bigint } | undefined): void {
  const reserve = FROST_PER_WAL / 1000n + 3n * (fees?.storeFee ?? 0n);
  if (staked === 0n || staked + reserve <= balance) return;
  const most = formatWal(balance > reserve ? balance - reserve : 0n);
  const message = `The account must keep ${formatWal(reserve)} to be able to withdraw its stakes. You can stake at most ${most}.`;
  throw new WalrusError('Refused', message, { reason: 'EInsufficientBalance' });
}
