// Chooses the nodes and stakes for a holder's transactions, and builds them. The client sends them, and the dashboard's wallet asks first.

import { requireObjectId } from '../encoding/ids.ts';
import { WalrusError } from '../errors.ts';
import type { Gateway } from '../gateway/gateway.ts';
import { FROST_PER_WAL, formatWal } from '../ledger/amounts.ts';
import { getNodes, getProposals, getStakes, getWarnings, type ReportedStake, type WalrusProposal } from '../ledger/holders.ts';
import { divideAmongTransactions, Transaction } from '../ledger/transaction.ts';

/** @internal */
export interface StakePlan {
  readonly transaction: Transaction;
  /** The stake's number among the objects that the transaction creates. */
  readonly created: number;
  readonly warnings: readonly string[];
}

/** @internal */
export async function planStake(gateway: Gateway, node: string, amount: bigint, signal?: AbortSignal): Promise<StakePlan> {
  if (amount < FROST_PER_WAL)
    throw new RangeError(`A stake must be at least 1 WAL. The amount is ${formatWal(amount > 0n ? amount : 0n)}.`);
  // An id is never looked up, because anybody can register a node whose name is another node's id.
  const id = node.startsWith('0x') ? requireObjectId(node) : (await getNodes(gateway, signal)).find(({ name }) => name === node)?.id;
  if (id === undefined) throw new WalrusError('NotFound', `There is no storage node ${JSON.stringify(node)}.`);
  const transaction = new Transaction();
  return { transaction, created: transaction.stake(id, amount), warnings: await getWarnings(gateway, id, signal) };
}

/**
 * The votes that fit into one transaction, and their principal.
 * @internal
 */
export interface Ballot {
  readonly transaction: Transaction;
  readonly principal: bigint;
}

/**
 * Votes with every active stake of an account that has not voted on the proposal.
 * @internal
 */
export async function planVote(
  gateway: Gateway,
  { address, height }: { readonly address: string; readonly height: number },
  proposalId: string,
  support: boolean,
  signal?: AbortSignal,
): Promise<{ proposal: WalrusProposal; ballots: [Ballot, ...Ballot[]] }> {
  const id = requireObjectId(proposalId);
  const proposal = (await getProposals(gateway, height, signal)).find((open) => open.id === id);
  if (!proposal) throw new WalrusError('NotFound', `Proposal ${id} is not open. Voting ends with the epoch of a proposal.`);
  const stakes = await getStakes(gateway, address, height, signal);
  const voters = stakes.filter(({ canVote, votes }) => canVote && votes.every((vote) => vote.proposal !== id));
  const [first, ...others] = divideAmongTransactions(voters, 1).map((some) => toBallot(some, id, support));
  if (!first) throw new WalrusError('Refused', `Account ${address} has no active stake that has not voted on this proposal.`);
  return { proposal, ballots: [first, ...others] };
}

function toBallot(voters: readonly ReportedStake[], proposal: string, support: boolean): Ballot {
  const transaction = new Transaction();
  for (const voter of voters) transaction.voteWithStake(voter.id, proposal, support);
  return { transaction, principal: voters.reduce((sum, voter) => sum + voter.principal, 0n) };
}
