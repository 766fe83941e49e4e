using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Challenges;

/// <summary>
/// Makes the nodes of a development network vote to enable storage challenges. This applies if the network predates challenges, or if its
/// epochs are too short for the usual schedule. On other networks, the operators vote themselves (docs/run/governance.md).
/// </summary>
internal sealed partial class ChallengeAdoption(
    LocalNodes nodes, LedgerReplica replica, AccountSubmitters accounts, ILogger<ChallengeAdoption> logger) : IWakingJob
{
    public JobOptions Options { get; } = new("challenge_adoption");

    public Task NextWakeUp() => replica.NextMove();

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (replica.Read(static machine => machine.EpochStatus.StartMs is null))
            return StepResult.Done;
        if (replica.Read(FindVoters) is not { Count: > 0 } voters)
            return StepResult.Finished;
        try
        {
            foreach (GovernedChange change in replica.Read(FindChanges))
            {
                await JointVote.AdoptAsync([.. voters.Keys], change, (node, command) =>
                    accounts.For(voters[node].Account).SubmitAsync(new TransactionBuilder().Add(command), cancellationToken));
                Log.Adopted(logger);
            }
        }
        catch (Exception ex) when (ex is LedgerRefusedException or LedgerSilentException)
        {
            // The network continues without challenges; the next start tries again.
            Log.NotAdopted(logger, ex.Message);
        }

        return StepResult.Finished;
    }

    /// <summary>Returns the committee's nodes if all of them run in this process, and null otherwise.</summary>
    private Dictionary<ObjectId, LocalNode>? FindVoters(LedgerMachine machine)
    {
        Dictionary<ObjectId, LocalNode> voters = machine.CurrentCommittee.Members
            .Select(member => (member.Node, Local: nodes.All.FirstOrDefault(node => node.Name == machine.FindNode(member.Node)?.Name)))
            .Where(static member => member.Local is not null).ToDictionary(static member => member.Node, static member => member.Local!);
        return voters.Count < machine.CurrentCommittee.Members.Count ? null : voters;
    }

    /// <summary>Returns the changes that the network needs for challenges and that no node has proposed yet.</summary>
    private static List<GovernedChange> FindChanges(LedgerMachine machine)
    {
        GovernedChange[] pending =
            [.. machine.ScheduledChanges.Select(static item => item.Change), .. machine.Proposals().Select(static item => item.Change)];
        List<GovernedChange> changes = [];
        if (machine.ChallengeSettings.Rounds == 0 && !pending.Any(IsAboutRounds))
            changes.Add(new GovernedChange.SetParameter(GovernedParameter.ChallengeRounds, GenesisDefaults.ChallengeRounds));
        GovernedChange shorten = new GovernedChange.Activate(Feature.ShortChallenges);
        if (machine.ChallengeSettings.NeedsShortChallenges && !pending.Contains(shorten))
            changes.Add(shorten);
        return changes;
    }

    private static bool IsAboutRounds(GovernedChange change) =>
        change is GovernedChange.SetParameter { Parameter: GovernedParameter.ChallengeRounds };

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Information, "The nodes voted for storage challenges, which begin in two epochs.")]
        public static partial void Adopted(ILogger logger);

        [LoggerMessage(2, LogLevel.Warning, "The nodes could not vote for storage challenges: {Reason}")]
        public static partial void NotAdopted(ILogger logger, string reason);
    }
}
