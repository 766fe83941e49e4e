import { getProposals, getStakes, type WalrusProposal, type WalrusStake } from '../ledger/holders.ts';
import { deriveObjectId } from '../ledger/ids.ts';
import type { Network } from '../network.ts';
import { planStake, planVote } from './staking-plans.ts';

type Signal = AbortSignal | undefined;

export async function stake(network: Network, node: string, amount: bigint, signal: Signal): Promise<string> {
  const { transaction, created, warnings } = await planStake(network.gateway, node, amount, signal);
  for (const warning of warnings) network.warn(warning);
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
  const { ballots } = await planVote(network.gateway, sender, proposalId, support, signal);
  const transactions = ballots.map((ballot) => ballot.transaction);
  await sender.submitAll(transactions, signal);
  return ballots.reduce((sum, ballot) => sum + ballot.principal, 0n);
}
