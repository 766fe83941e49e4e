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

    /// <summary>
    /// The openings and answers of the epoch's challenge. They are read only if a member has no answer for any shard, because the outcome
    /// does not say whether it was silent or lacked all its data. Empty if they are not kept, or too far from the epoch's end.
    /// </summary>
    public LedgerEvent[] Rounds { get; init; } = [];

    public bool HasBlankMember => Events.Select(static item => item.Body).OfType<ChallengeSettled>()
        .Any(static settled => settled.Members.Any(IsBlank));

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

    private static bool IsBlank(ChallengeOutcome member) =>
        member.Proven == 0 && member.Unproven.All(static shard => shard.Reason == UnprovenReason.NotCommitted);

    private bool? HasAnswered(ChallengeOutcome member) => !IsBlank(member) ? true
        : Rounds is [] ? null
        : Rounds.Any(item => item.Body is ChallengeAnswersCommitted answers && answers.Node == member.Node);

    private NodeResultBody Describe(NodeReward reward, string name, ChallengeOutcome? outcome)
    {
        if (outcome is null)
            return new NodeResultBody(reward.Node, name, NodeResultBody.Unchallenged, 0, 0, 0, reward.Amount, 0UL);
        string result = outcome.Unproven.IsEmpty ? NodeResultBody.Passed
            : ChallengeStrength.IsFailing(outcome.Proven, outcome.Proven + outcome.Unproven.Length) ? NodeResultBody.Failed
            : NodeResultBody.Partial;
        int refuted = outcome.Unproven.Count(static shard => shard.Reason == UnprovenReason.Refuted);
        ulong lost = outcome.Forfeited + outcome.Penalty;
        return new NodeResultBody(
            reward.Node, name, result, outcome.Proven, outcome.Unproven.Length, refuted, reward.Amount, lost, HasAnswered(outcome));
    }
}
