import { requireObjectId } from '../encoding/ids.ts';
import { WalrusError } from '../errors.ts';
import {
  FROST_PER_WAL,
  getNodes,
  getProposals,
  getStakes,
  getWarnings,
  mayVoteOn,
  type WalrusProposal,
  type WalrusStake,
} from '../ledger/holders.ts';
import { deriveObjectId } from '../ledger/ids.ts';
import { Transaction } from '../ledger/transaction.ts';
import type { Network } from '../network.ts';

type Signal = AbortSignal | undefined;

export async function stake(network: Network, node: string, amount: bigint, signal: Signal): Promise<string> {
  if (amount < FROST_PER_WAL) throw new RangeError(`A stake must be at least one WAL, which is ${FROST_PER_WAL} FROST, not ${amount}.`);
  // An id is never looked up, because anybody can register a node whose name is another node's id.
  const id = node.startsWith('0x')
    ? requireObjectId(node)
    : (await getNodes(network.gateway, signal)).find(({ name }) => name === node)?.id;
  if (id === undefined) throw new WalrusError('NotFound', `There is no storage node ${JSON.stringify(node)}.`);
  for (const warning of await getWarnings(network.gateway, id, signal)) network.warn(warning);
  const transaction = new Transaction();
  const created = transaction.stake(id, amount);
  return deriveObjectId(await network.requireSender().submit(transaction, signal), created);
}

export async function listStakes(network: Network, signal: Signal): Promise<WalrusStake[]> {
  const { address, height } = network.requireSender();
  return (await getStakes(network.gateway, address, height, signal)).map(({ withdrawEpoch, canVote, votes, warnings, ...figures }) => ({
    ...figures,
    isWithdrawalRequested: withdrawEpoch !== undefined,
    warnings: warnings.map((warning) => warning.message),
  }));
}

export function listProposals(network: Network, signal: Signal): Promise<WalrusProposal[]> {
  return getProposals(network.gateway, network.requireSender().height, signal);
}

export async function vote(network: Network, proposalId: string, support: boolean, signal: Signal): Promise<bigint> {
  const sender = network.requireSender();
  const id = requireObjectId(proposalId);
  if ((await listProposals(network, signal)).every((open) => open.id !== id)) {
    throw new WalrusError('NotFound', `Proposal ${id} is not open. Voting ends with the epoch of a proposal.`);
  }
  const voters = (await getStakes(network.gateway, sender.address, sender.height, signal)).filter((own) => mayVoteOn(own, id));
  if (voters.length === 0) {
    throw new WalrusError('Refused', `Account ${sender.address} has no active stake that has not voted on this proposal.`);
  }
  await sender.submitEach(voters, 1, (transaction, voter) => transaction.voteWithStake(voter.id, id, support), signal);
  return voters.reduce((sum, voter) => sum + voter.principal, 0n);
}
