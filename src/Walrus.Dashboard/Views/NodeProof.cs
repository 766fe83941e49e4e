using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Views;

/// <summary>A node's result in a storage challenge.</summary>
/// <param name="Node">The node's id.</param>
/// <param name="Name">The node's name.</param>
/// <param name="Round">The one-based round in which the node answered, or null if it has not answered.</param>
/// <param name="Proven">The number of shards whose answers were committed and not refuted.</param>
/// <param name="Refuted">The shards whose answers other nodes refuted.</param>
/// <param name="Silent">The shards for which the node gave no answer.</param>
/// <param name="Lost">The FROST that the node lost, or null until the epoch has ended.</param>
public sealed record NodeProof(
    ObjectId Node, string Name, int? Round, int Proven, ImmutableArray<int> Refuted, ImmutableArray<int> Silent, ulong? Lost)
{
    /// <summary>The node's total number of shards.</summary>
    public int Shards => Proven + Refuted.Length + Silent.Length;

    /// <summary>Explains why shards are unproven, or null if all shards are proven.</summary>
    public string? Reason
    {
        get
        {
            List<string> reasons = [];
            if (!Silent.IsEmpty)
                reasons.Add(DescribeSilence());
            if (!Refuted.IsEmpty)
                reasons.Add(Refuted.Length == Shards ? "all answers refuted" : $"answers refuted for {Describe(Refuted)}");
            return reasons.Count == 0 ? null : string.Join("; ", reasons);
        }
    }

    /// <summary>Whether the node proved too few shards to pass the storage challenge.</summary>
    internal bool IsFailing => ChallengeStrength.IsFailing(Proven, Shards);

    /// <summary>Returns the results of all committee members, ordered by name.</summary>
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

    // When a node answers a challenge, it leaves out any shard that lacks data.
    private string DescribeSilence() => (Round, Silent.Length == Shards) switch
    {
        (null, true) => "did not answer",
        (_, true) => "answered, but lacked data in all its shards",
        _ => $"lacked data in {Describe(Silent)}",
    };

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
