using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Committees;

namespace Walrus.Ledger.Challenges;

/// <summary>The ledger's record of the current epoch's storage challenge. Immutable.</summary>
public sealed partial record EpochChallenge
{
    internal static readonly EpochChallenge None = new();

    private EpochChallenge() { }

    /// <summary>
    /// Position of this epoch's selection: blobs certified since before are eligible. Null before it, and without challenges.
    /// </summary>
    public ulong? SelectionPosition { get; private init; }

    /// <summary>The rounds in which a member revealed a nonce, in their order.</summary>
    public ImmutableArray<ChallengeRound> Rounds { get; private init; } = [];

    /// <summary>The members that committed to answers, each with the round in which it did.</summary>
    public ImmutableSortedDictionary<ObjectId, byte> Answered { get; private init; } = ImmutableSortedDictionary<ObjectId, byte>.Empty;

    /// <summary>The commitment of each shard that has one.</summary>
    public ImmutableSortedDictionary<ShardIndex, Bytes32> Commitments { get; private init; } =
        ImmutableSortedDictionary<ShardIndex, Bytes32>.Empty;

    /// <summary>The shards that each member disputes.</summary>
    public ImmutableSortedDictionary<ObjectId, ImmutableSortedSet<ShardIndex>> Disputes { get; private init; } =
        ImmutableSortedDictionary<ObjectId, ImmutableSortedSet<ShardIndex>>.Empty;

    /// <summary>The largest deny list that each member had at an opening, in encoded bytes.</summary>
    public ImmutableSortedDictionary<ObjectId, ulong> DenyListSizes { get; private init; } =
        ImmutableSortedDictionary<ObjectId, ulong>.Empty;

    /// <summary>Nodes that failed in the epoch before.</summary>
    public ImmutableSortedSet<ObjectId> Failing { get; private init; } = [];

    /// <summary>
    /// Nodes that failed in the two epochs before: the next selection passes over them, and then they may join the candidates again.
    /// </summary>
    public ImmutableSortedSet<ObjectId> Suspended { get; private init; } = [];

    /// <summary>The element of the hash chain that was used last.</summary>
    internal ChainElement? Chain { get; private init; }

    /// <summary>Whether there is nothing to remember, as in a network without challenges.</summary>
    internal bool IsNone => SelectionPosition is null && Rounds.IsEmpty && Failing.IsEmpty && Suspended.IsEmpty && Chain is null;

    /// <summary>The round with this number; null until a member has revealed a nonce in it.</summary>
    public ChallengeRound? FindRound(int number) => Rounds.FirstOrDefault(round => round.Number == number);

    /// <summary>Whether a blob has been certified without a gap since before this epoch's selection.</summary>
    public bool IsEligible(BlobInfo? blob) => blob?.CertifiedPosition < SelectionPosition;

    /// <summary>By shard, how many shards the members have that dispute it.</summary>
    internal int[] WeightsAgainst(Committee committee)
    {
        int[] weights = new int[committee.Weight];
        foreach ((ObjectId node, ImmutableSortedSet<ShardIndex> shards) in Disputes)
        {
            int weight = committee.Find(node)!.Weight;
            foreach (ShardIndex shard in shards)
                weights[shard.Value] += weight;
        }

        return weights;
    }

    /// <summary>The next committee was selected by the event at this position; those passed over may come back.</summary>
    internal EpochChallenge Selected(ulong position) => this with { SelectionPosition = position, Suspended = [] };

    /// <summary>With a round as it is now, which is the last.</summary>
    internal EpochChallenge With(ChallengeRound round) =>
        this with { Rounds = Rounds.RemoveAll(other => other.Number == round.Number).Add(round) };

    /// <summary>
    /// With a round that was opened by <paramref name="element"/>, or without the chain, when the lists of denied blobs had these sizes.
    /// </summary>
    internal EpochChallenge Opened(ChallengeRound round, ChainElement? element, IEnumerable<StorageNode> members) => With(round) with
    {
        Chain = element ?? Chain,
        DenyListSizes = DenyListSizes.SetItems(members.Where(static node => node.DenyListSize > 0).Select(
            node => KeyValuePair.Create(node.Id, Math.Max(node.DenyListSize, DenyListSizes.GetValueOrDefault(node.Id))))),
    };

    internal EpochChallenge Committed(ObjectId node, byte round, IEnumerable<ShardCommitment> commitments) => this with
    {
        Answered = Answered.Add(node, round),
        Commitments = Commitments.AddRange(commitments.Select(static item => KeyValuePair.Create(item.Shard, item.Hash))),
    };

    internal EpochChallenge Disputed(ObjectId node, IEnumerable<ShardIndex> shards) => this with
    {
        Disputes = Disputes.SetItem(node, Disputes.GetValueOrDefault(node, []).Union(shards)),
    };

    /// <summary>An eligible blob was deleted, or found invalid: the rounds that ask for it remember it.</summary>
    internal EpochChallenge Without(BlobId blob) => this with
    {
        Rounds = [.. Rounds.Select(round => round.Opening is { } opening ? round with { Opening = opening.Without(blob) } : round)],
    };

    /// <summary>The state that is carried into the next epoch.</summary>
    internal EpochChallenge Ended(IEnumerable<ObjectId> failing)
    {
        ImmutableSortedSet<ObjectId> now = [.. failing];
        return None with { Failing = now, Suspended = now.Intersect(Failing), Chain = Chain };
    }
}
