using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Queries;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Runtime.Operations.Holders;

/// <summary>
/// Describes stakes to their holder. The ledger API, the command, the clients and the dashboard all show these figures. It reads only the
/// holder's own objects. Call its methods under the replica's lock.
/// </summary>
internal sealed class StakeBook(ProofBook proofs)
{
    // Anybody can ask for a page, and the ledger waits while it is computed.
    private const int EpochsPerStake = 30, StakesPerPage = 50;

    /// <summary>Describes the stakes among the next <paramref name="limit"/> objects of an account, but at most 50.</summary>
    /// <param name="before">The epoch before which each stake's earnings begin.</param>
    public StakePageBody ReadPage(LedgerMachine machine, Address owner, ObjectId? after, int limit, uint before = uint.MaxValue)
    {
        ObjectId[] ids = [.. machine.OwnedObjects(owner, after).Take(limit + 1)];
        ObjectId[] stakes = [.. ids.Take(limit).Where(id => machine.FindObject(id) is StakedWal).Take(StakesPerPage + 1)];
        ObjectId? next = stakes.Length > StakesPerPage ? stakes[StakesPerPage - 1] : ids.Length > limit ? ids[limit - 1] : null;
        return new StakePageBody(machine.Epoch.Value, Describe(machine, stakes.Take(StakesPerPage), before), next);
    }

    /// <summary>Describes those of the objects that are stakes.</summary>
    public StakeBody[] Describe(LedgerMachine machine, IEnumerable<ObjectId> objects, uint before = uint.MaxValue)
    {
        NodeWarnings warnings = new(machine, proofs);
        IReadOnlyList<Proposal> proposals = machine.Proposals();
        IEnumerable<StakeView> stakes = objects.Select(machine.FindStake).OfType<StakeView>();
        return [.. stakes.Select(stake => Describe(machine, stake, warnings, proposals, before))];
    }

    private static StakeBody Describe(
        LedgerMachine machine, StakeView stake, NodeWarnings warnings, IReadOnlyList<Proposal> proposals, uint before)
    {
        StakedWal position = stake.Stake;
        StorageNode node = machine.FindNode(position.Node)!;
        IEnumerable<EpochEarningBody> earnings = StakeEarnings.ListByEpoch(machine, stake, before)
            .Take(EpochsPerStake).Select(static past => new EpochEarningBody(past.Epoch.Value, past.Earned));
        IEnumerable<StakeVoteBody> votes =
            from proposal in proposals
            where proposal.HolderVotes.ContainsKey(position.Id)
            select new StakeVoteBody(proposal.Id, proposal.HolderVotes[position.Id]);
        return new StakeBody(
            "stakedWal", position.Id, position.Owner, position.Node, position.Principal, position.ActivationEpoch.Value,
            position.WithdrawEpoch?.Value, node.Name, StateOf(machine, position), StakeEarnings.WorthOf(stake), [.. earnings],
            CanWithdraw: stake.PayoutNow is not null, StakeEarnings.FindWithdrawable(machine, stake).Value,
            CanVote: ProposalRules.IsActive(position, machine.Epoch), [.. votes], warnings.Of(node));
    }

    private static string StateOf(LedgerMachine machine, StakedWal position) =>
        position.ActivationEpoch > machine.Epoch ? StakeBody.Pending
        : !ProposalRules.IsActive(position, machine.Epoch) || machine.CurrentCommittee.Find(position.Node) is null ? StakeBody.Idle
        : position.WithdrawEpoch is null ? StakeBody.Active
        : StakeBody.Leaving;
}
