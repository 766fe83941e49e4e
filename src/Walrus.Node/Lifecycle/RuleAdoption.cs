using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Lifecycle;

/// <summary>
/// Makes the nodes of an upgraded network vote for the rules of earlier releases, if the whole committee is in this cluster and runs this
/// release. Each step sends one proposal or vote, so voting resumes after a restart or the end of an epoch.
/// </summary>
internal sealed partial class RuleAdoption(
    LocalNodes nodes, ClusterNodes cluster, LedgerReplica replica, AccountSubmitters accounts, bool isDevelopment,
    ILogger<RuleAdoption> logger) : IJob
{
    private sealed record Ballot(LocalNode Sender, Command Command);

    public JobOptions Options { get; } = new("rule_adoption") { StartsAtOnce = true, RunsAfterClockStep = true };

    public TimeSpan Period => TimeSpan.FromSeconds(2);

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (replica.Read(machine => !ListMissing(machine).Any()))
            return StepResult.Finished;
        if (replica.Read(FindNext) is null)
            return StepResult.Done;
        await replica.WaitUntilCurrentAsync(cancellationToken);
        if (replica.Read(FindNext) is not { } ballot)
            return StepResult.Done;

        await accounts.For(ballot.Sender.Account).SubmitAsync(new TransactionBuilder().Add(ballot.Command), cancellationToken);
        if (ballot.Command is ProposeChange { Change: GovernedChange.Activate activation })
            LogProposed(logger, activation.Feature);
        return StepResult.More;
    }

    /// <summary>
    /// Lists the rules to adopt. Those of this release wait for the operator, because they would close the way back to the last one. A
    /// development network does not adopt <see cref="Feature.KeptShards"/>, because users' tests expect dead nodes to be expelled.
    /// </summary>
    private IEnumerable<Feature> ListMissing(LedgerMachine machine) => machine.MissingRules()
        .Where(feature => Release.Introducing(feature) < Release.Current && !(isDevelopment && feature == Feature.KeptShards));

    private Ballot? FindNext(LedgerMachine machine)
    {
        if (machine.EpochStatus.StartMs is null || machine.LaggingMembers(Release.Current).Count > 0)
            return null;
        ObjectId[] members = [.. machine.CurrentCommittee.Members.Select(static member => member.Node)];
        ObjectId[] voters = [.. members.Where(HasOwnVote)];
        if (voters is [] || !members.All(IsOfCluster))
            return null;

        // Only one process proposes, because two proposals would divide the votes.
        ObjectId[] proposers = [.. voters.Where(MayPropose)];
        foreach (Feature feature in ListMissing(machine))
        {
            Proposal? proposal = machine.FindProposal(feature);
            if (proposal is null && proposers is [var first, ..] && FindLocal(first) is { } sender)
                return new Ballot(sender, new ProposeChange(first, new GovernedChange.Activate(feature), default));
            if (proposal is not null && voters.Except(proposal.NodeVotes.Keys).Where(IsLocal).ToArray() is [var next, ..])
                return new Ballot(FindLocal(next)!, new VoteOnChange(next, proposal.Id, Support: true));
        }

        return null;

        bool HasOwnVote(ObjectId id) => machine.FindNode(id) is { } node && node.GovernanceAuthority.Account == node.Account;

        bool MayPropose(ObjectId id) => machine.Proposals().Count(open => open.Proposer == id) < ProposalRules.MaxOpenPerNode;

        bool IsOfCluster(ObjectId id) => IsLocal(id) || cluster.Hosts(machine.FindNode(id)!.Name);

        bool IsLocal(ObjectId id) => FindLocal(id) is not null;

        LocalNode? FindLocal(ObjectId id) => nodes.All.FirstOrDefault(node => node.Account.Address == machine.FindNode(id)!.Account);
    }

    [LoggerMessage(1, LogLevel.Information, "The nodes vote for the feature {Feature}, which applies within two epochs.")]
    private static partial void LogProposed(ILogger logger, Feature feature);
}
