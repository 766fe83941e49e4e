using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Events;

namespace Walrus.Runtime.Operations.History;

/// <summary>The block that ended an epoch.</summary>
/// <param name="Events">The block's events about rewards, the challenge and the next committee.</param>
/// <param name="Mark">The figures of that moment, or null if this process was not running.</param>
internal sealed record EpochEnd(ulong Height, ulong TimestampMs, LedgerEvent[] Events, EpochMark? Mark)
{
    public EpochRewardsPaid Rewards => Events.Select(static item => item.Body).OfType<EpochRewardsPaid>().First();

    public ObjectId[] Members => [.. Rewards.Rewards.Select(static reward => reward.Node)];

    /// <param name="next">The members of the following epoch, or null if they are not known.</param>
    public EpochReportBody Report(ObjectId[]? next, Func<ObjectId, string> nameOf)
    {
        ChallengeSettled? settled = Events.Select(static item => item.Body).OfType<ChallengeSettled>().FirstOrDefault();
        ILookup<ObjectId, ChallengeOutcome> outcomes = (settled is { Applied: true } ? settled.Members : []).ToLookup(static it => it.Node);
        NodeResultBody[] nodes =
        [
            .. Rewards.Rewards.Select(reward => Describe(reward, nameOf(reward.Node), outcomes[reward.Node].FirstOrDefault()))
                .OrderBy(static node => node.Name.Length).ThenBy(static node => node.Name, StringComparer.Ordinal),
        ];
        string challenge = settled is null ? EpochReportBody.None : settled.Applied ? EpochReportBody.Held : EpochReportBody.Ignored;
        return new EpochReportBody(
            Rewards.Epoch.Value, TimestampMs, challenge, nodes,
            [.. (next ?? Members).Except(Members).Select(nameOf)], [.. Members.Except(next ?? Members).Select(nameOf)],
            nodes.Aggregate(0UL, static (sum, node) => sum + node.Reward.Value),
            nodes.Aggregate(0UL, static (sum, node) => sum + node.Penalty.Value),
            Mark is null ? null : new Amount(Mark.StoredBytes), Mark?.MovedShards);
    }

    private static NodeResultBody Describe(NodeReward reward, string name, ChallengeOutcome? outcome)
    {
        if (outcome is null)
            return new NodeResultBody(reward.Node, name, NodeResultBody.Unchallenged, 0, 0, 0, reward.Amount, 0UL);
        string result = outcome.Unproven.IsEmpty ? NodeResultBody.Passed
            : ChallengeStrength.IsFailing(outcome.Proven, outcome.Proven + outcome.Unproven.Length) ? NodeResultBody.Failed
            : NodeResultBody.Partial;
        int refuted = outcome.Unproven.Count(static shard => shard.Reason == UnprovenReason.Refuted);
        ulong lost = outcome.Forfeited + outcome.Penalty;
        return new NodeResultBody(reward.Node, name, result, outcome.Proven, outcome.Unproven.Length, refuted, reward.Amount, lost);
    }
}
