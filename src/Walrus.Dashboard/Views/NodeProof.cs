using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Views;

/// <summary>A node's result in a storage challenge.</summary>
/// <param name="Node">Its id.</param>
/// <param name="Name">Its name.</param>
/// <param name="Round">The round in which it answered, from 1; null if it has not.</param>
/// <param name="Proven">Shards that it committed to answers for, and that are not refuted.</param>
/// <param name="Refuted">Shards whose answers others refuted.</param>
/// <param name="Silent">Shards that did not answer for.</param>
/// <param name="Lost">FROST that it lost; null until the epoch has ended.</param>
public sealed record NodeProof(
    ObjectId Node, string Name, int? Round, int Proven, ImmutableArray<int> Refuted, ImmutableArray<int> Silent, ulong? Lost)
{
    /// <summary>All its shards.</summary>
    public int Shards => Proven + Refuted.Length + Silent.Length;

    /// <summary>Why shards are not proven, in words; null when there are none.</summary>
    public string? Reason
    {
        get
        {
            List<string> reasons = [];
            if (!Silent.IsEmpty)
                reasons.Add(Silent.Length == Shards ? "did not answer" : $"no answers for {Describe(Silent)}");
            if (!Refuted.IsEmpty)
                reasons.Add(Refuted.Length == Shards ? "all answers refuted" : $"answers refuted for {Describe(Refuted)}");
            return reasons.Count == 0 ? null : string.Join("; ", reasons);
        }
    }

    /// <summary>All members by name.</summary>
    public static ImmutableArray<NodeProof> All(NetworkMoment moment, ChallengeStory story, bool isNow)
    {
        ArgumentNullException.ThrowIfNull(moment);
        ArgumentNullException.ThrowIfNull(story);
        Dictionary<ObjectId, int> rounds = story.Rounds
            .SelectMany(static round => round.Answers.Select(answers => (answers.Node, Round: round.Number + 1)))
            .ToDictionary(static item => item.Node, static item => item.Round);
        IEnumerable<NodeProof> nodes = story.Settled is { } settled
            ? settled.Members.Select(member => Settle(moment.Ledger, member, RoundOf(member.Node)))
            : isNow ? Follow(moment.Ledger, story, RoundOf) : [];
        return [.. nodes.OrderBy(static node => node.Name, NaturalOrder.Comparer)];

        int? RoundOf(ObjectId node) => rounds.TryGetValue(node, out int round) ? round : null;
    }

    private static NodeProof Settle(LedgerFacts ledger, ChallengeOutcome member, int? round) => new(
        member.Node, ledger.NameOf(member.Node), round, member.Proven,
        ShardsWith(member, UnprovenReason.Refuted), ShardsWith(member, UnprovenReason.NotCommitted), member.Forfeited + member.Penalty);

    private static ImmutableArray<int> ShardsWith(ChallengeOutcome member, UnprovenReason reason) =>
        [.. member.Unproven.Where(shard => shard.Reason == reason).Select(static shard => (int)shard.Shard.Value)];

    private static IEnumerable<NodeProof> Follow(LedgerFacts ledger, ChallengeStory story, Func<ObjectId, int?> roundOf)
    {
        HashSet<ShardIndex> answered = [.. story.Answers.SelectMany(static answers => answers.Shards)];
        HashSet<ShardIndex> refuted = [.. story.Disputes.SelectMany(static dispute => dispute.Refuted)];
        return ledger.Current.Members.Select(member => new NodeProof(
            member.Node, ledger.NameOf(member.Node), roundOf(member.Node),
            member.Shards.Count(shard => answered.Contains(shard) && !refuted.Contains(shard)),
            [.. member.Shards.Where(refuted.Contains).Select(static shard => (int)shard.Value).Order()],
            [.. member.Shards.Where(shard => !answered.Contains(shard)).Select(static shard => (int)shard.Value).Order()],
            Lost: null));
    }

    private static string Describe(ImmutableArray<int> shards) => $"{(shards.Length == 1 ? "shard" : "shards")} {Words.Ranges(shards)}";
}
