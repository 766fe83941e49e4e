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
    /// The position of this epoch's committee selection event. Blobs that were certified before it are eligible. The value is null before
    /// the selection, or if challenges are disabled.
    /// </summary>
    public ulong? SelectionPosition { get; private init; }

    /// <summary>The rounds in which a member revealed a nonce, in ascending order.</summary>
    public ImmutableArray<ChallengeRound> Rounds { get; private init; } = [];

    /// <summary>The members that committed to answers, and the round in which each one committed.</summary>
    public ImmutableSortedDictionary<ObjectId, byte> Answered { get; private init; } = ImmutableSortedDictionary<ObjectId, byte>.Empty;

    /// <summary>The commitment of each shard that has one.</summary>
    public ImmutableSortedDictionary<ShardIndex, Bytes32> Commitments { get; private init; } =
        ImmutableSortedDictionary<ShardIndex, Bytes32>.Empty;

    /// <summary>The shards that each member disputes.</summary>
    public ImmutableSortedDictionary<ObjectId, ImmutableSortedSet<ShardIndex>> Disputes { get; private init; } =
        ImmutableSortedDictionary<ObjectId, ImmutableSortedSet<ShardIndex>>.Empty;

    /// <summary>The largest size, in encoded bytes, that each member's deny list had when a round was opened.</summary>
    public ImmutableSortedDictionary<ObjectId, ulong> DenyListSizes { get; private init; } =
        ImmutableSortedDictionary<ObjectId, ulong>.Empty;

    /// <summary>The nodes that failed the previous epoch's challenge.</summary>
    public ImmutableSortedSet<ObjectId> Failing { get; private init; } = [];

    /// <summary>
    /// The nodes that failed in both of the last two epochs. The next selection skips them, after which they may become candidates again.
    /// </summary>
    public ImmutableSortedSet<ObjectId> Suspended { get; private init; } = [];

    /// <summary>The element of the hash chain that was used last.</summary>
    internal ChainElement? Chain { get; private init; }

    /// <summary>Whether this record is empty, as it is in a network without challenges.</summary>
    internal bool IsNone => SelectionPosition is null && Rounds.IsEmpty && Failing.IsEmpty && Suspended.IsEmpty && Chain is null;

    /// <summary>Returns the round with this number, or null if no member has revealed a nonce in that round yet.</summary>
    public ChallengeRound? FindRound(int number) => Rounds.FirstOrDefault(round => round.Number == number);

    /// <summary>Whether a blob has been continuously certified since before this epoch's committee selection.</summary>
    internal bool IsEligible(BlobInfo? blob) => blob?.CertifiedPosition < SelectionPosition;

    /// <summary>Returns, for each shard, the total weight of the members that dispute it.</summary>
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

    /// <summary>Records the position of the event that selected the next committee, and lifts the suspensions.</summary>
    internal EpochChallenge Selected(ulong position) => this with { SelectionPosition = position, Suspended = [] };

    /// <summary>Returns a copy with the latest round added or replaced.</summary>
    internal EpochChallenge With(ChallengeRound round) =>
        this with { Rounds = Rounds.RemoveAll(other => other.Number == round.Number).Add(round) };

    /// <summary>
    /// Records an opened round and the members' current deny list sizes. <paramref name="element"/> is null if the round was opened without
    /// the hash chain.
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

    /// <summary>Marks a blob as gone in each round that challenges it. Called when an eligible blob is deleted or found invalid.</summary>
    internal EpochChallenge Without(BlobInfo blob) => this with
    {
        Rounds = [.. Rounds.Select(round => round.Opening is { } opening ? round with { Opening = opening.Without(blob) } : round)],
    };

    /// <summary>Returns the challenge state that carries over into the next epoch.</summary>
    internal EpochChallenge Ended(IEnumerable<ObjectId> failing)
    {
        ImmutableSortedSet<ObjectId> now = [.. failing];
        return None with { Failing = now, Suspended = now.Intersect(Failing), Chain = Chain };
    }
}
