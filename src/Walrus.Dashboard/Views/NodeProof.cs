using System.Collections.Immutable;
using Walrus.Client.Json;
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
    public string? Reason => Proven == Shards ? null
        : WasLeftAlone ? "took part, but too few others did"
        : Proven == 0 ? Cause.Describe()
        : $"{Cause.Describe()} in {Describe([.. Silent.Union(Refuted)])}";

    /// <summary>Whether the node answered the challenge, or null if that is no longer known.</summary>
    internal bool? HasAnswered { get; init; }

    /// <summary>Whether the node was ready for a challenge that could not be opened.</summary>
    internal bool WasLeftAlone { get; init; }

    private ProofCause Cause => new(Shards, Shards - Proven, Refuted.Length, HasAnswered);

    /// <summary>Whether the node proved too few shards to pass the storage challenge.</summary>
    internal bool IsFailing => ChallengeStrength.IsFailing(Proven, Shards);

    /// <summary>Returns the results of all committee members, ordered by name.</summary>
    public static ImmutableArray<NodeProof> All(NetworkMoment moment, ChallengeStory story, bool isNow)
    {
        ArgumentNullException.ThrowIfNull(moment);
        ArgumentNullException.ThrowIfNull(story);
        IEnumerable<NodeProof> nodes = story.Settled is { } settled ? settled.Members.Select(member => Settle(moment, story, member))
            : isNow ? Follow(moment.Ledger)
            : [];
        return [.. nodes.OrderBy(static node => node.Name, NaturalOrder.Comparer)];
    }

    internal static ProofCause CauseOf(ChallengeOutcome member, bool? hasAnswered) => new(
        member.Proven + member.Unproven.Length, member.Unproven.Length, ShardsWith(member, UnprovenReason.Refuted).Length, hasAnswered);

    /// <summary>Returns whether a node answered in a past epoch, or null if the first events of that challenge were not read.</summary>
    internal static bool? FindAnswer(EpochHistory history, uint epoch, ObjectId node) => history.FindChallenge(epoch) switch
    {
        { } story when story.Answers.Any(answers => answers.Node == node) => true,
        { } story when history.Trail.IsWhole || story.Rounds is [{ Number: 0, Opening: not null }, ..] => false,
        _ => null,
    };

    private static NodeProof Settle(NetworkMoment moment, ChallengeStory story, ChallengeOutcome member) => new(
        member.Node, moment.Ledger.NameOf(member.Node),
        story.Answers.FirstOrDefault(answers => answers.Node == member.Node)?.Round + 1, member.Proven,
        ShardsWith(member, UnprovenReason.Refuted), ShardsWith(member, UnprovenReason.NotCommitted), member.Forfeited + member.Penalty)
    {
        HasAnswered = FindAnswer(moment.History, story.Epoch, member.Node),
        WasLeftAlone = story.Rounds.All(static round => round.Opening is null)
            && story.Rounds.Any(round => round.Nonces.Contains(member.Node)),
    };

    private static ImmutableArray<int> ShardsWith(ChallengeOutcome member, UnprovenReason reason) =>
        [.. member.Unproven.Where(shard => shard.Reason == reason).Select(static shard => (int)shard.Shard.Value)];

    /// <summary>Reads the ledger's record of the running challenge, which is complete although the dashboard may miss events.</summary>
    private static IEnumerable<NodeProof> Follow(LedgerFacts ledger)
    {
        int[] against = ledger.Challenge.WeightsAgainst(ledger.Current);
        return
            from member in ledger.Current.Members
            let round = ledger.Challenge.Answered.TryGetValue(member.Node, out byte number) ? number + 1 : (int?)null
            let shards = member.Shards.Order().ToLookup(ledger.Challenge.Commitments.ContainsKey, static shard => (int)shard.Value)
            let refuted = shards[true].Where(shard => ChallengeStrength.IsRefuted(against[shard], ledger.Current.Weight)).ToArray()
            select new NodeProof(
                member.Node, ledger.NameOf(member.Node), round, shards[true].Count() - refuted.Length, [.. refuted], [.. shards[false]],
                Lost: null)
            {
                HasAnswered = round is not null,
            };
    }

    private static string Describe(ImmutableArray<int> shards) => $"{(shards.Length == 1 ? "shard" : "shards")} {Words.Ranges(shards)}";
}
