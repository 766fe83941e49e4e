using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Grains.Jobs;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;
using Walrus.Ledger.Transactions;

namespace Walrus.Node.Lifecycle;

/// <summary>
/// Makes the nodes of an older development network vote for the rules that every new network has, if the whole committee is in this
/// process. Each step sends one proposal or vote, so voting resumes after a restart or the end of an epoch.
/// </summary>
internal sealed partial class RuleAdoption(
    LocalNodes nodes, LedgerReplica replica, AccountSubmitters accounts, ILogger<RuleAdoption> logger) : IJob
{
    private sealed record Ballot(LocalNode Sender, Command Command);

    public JobOptions Options { get; } = new("rule_adoption") { StartsAtOnce = true, RunsAfterClockStep = true };

    public TimeSpan Period => TimeSpan.FromSeconds(2);

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (replica.Read(static machine => !ListMissing(machine).Any()))
            return StepResult.Finished;
        if (replica.Read(FindNext) is not { } ballot)
            return StepResult.Done;

        await accounts.For(ballot.Sender.Account).SubmitAsync(new TransactionBuilder().Add(ballot.Command), cancellationToken);
        if (ballot.Command is ProposeChange { Change: GovernedChange.Activate activation })
            LogProposed(logger, activation.Feature);
        return StepResult.More;
    }

    // A development network does not adopt KeptShards, because users' tests expect dead nodes to be expelled.
    private static IEnumerable<Feature> ListMissing(LedgerMachine machine) => machine.MissingRules().Except([Feature.KeptShards]);

    private Ballot? FindNext(LedgerMachine machine)
    {
        if (machine.EpochStatus.StartMs is null || machine.LaggingMembers(Release.Current).Count > 0)
            return null;
        ObjectId[] members = [.. machine.CurrentCommittee.Members.Select(static member => member.Node)];
        ObjectId[] voters = [.. members.Where(HasOwnVote)];
        if (voters is [] || members.Any(member => FindLocal(member) is null))
            return null;

        foreach (Feature feature in ListMissing(machine))
        {
            if (machine.FindProposal(feature) is not { } proposal)
                return new Ballot(FindLocal(voters[0])!, new ProposeChange(voters[0], new GovernedChange.Activate(feature), default));
            if (voters.Except(proposal.NodeVotes.Keys).ToArray() is [var next, ..])
                return new Ballot(FindLocal(next)!, new VoteOnChange(next, proposal.Id, Support: true));
        }

        return null;

        bool HasOwnVote(ObjectId id) => machine.FindNode(id) is { } node && node.GovernanceAuthority.Account == node.Account;

        LocalNode? FindLocal(ObjectId id) => nodes.All.FirstOrDefault(node => node.Account.Address == machine.FindNode(id)!.Account);
    }

    [LoggerMessage(1, LogLevel.Information, "The nodes vote for the feature {Feature}, which applies within two epochs.")]
    private static partial void LogProposed(ILogger logger, Feature feature);
}
