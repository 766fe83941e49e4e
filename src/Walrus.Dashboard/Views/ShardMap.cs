using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Watching;
using Walrus.Grains.Contracts.Slivers;
using Walrus.Ledger.Committees;

namespace Walrus.Dashboard.Views;

/// <summary>A member with its shards.</summary>
/// <param name="Node">Its id.</param>
/// <param name="Name">Its name.</param>
/// <param name="Stake">FROST that counts for it in the next selection.</param>
/// <param name="Shards">What it holds now.</param>
/// <param name="Arriving">Those of them that it still takes over from others.</param>
/// <param name="Next">How many it will hold in the next epoch.</param>
/// <param name="Answers">Whether it answers; null while that is not known.</param>
public sealed record ShardHolder(
    ObjectId Node, string Name, ulong Stake, ImmutableArray<int> Shards, ImmutableArray<int> Arriving, int Next, bool? Answers);

/// <summary>The assignment of shards to nodes, and the shards that move.</summary>
/// <param name="Shards">All shards.</param>
/// <param name="Holders">The members by name; then who joins with the next epoch.</param>
/// <param name="Moved">Shards that changed hands with this epoch.</param>
/// <param name="Arrived">Those of them that their new holders have.</param>
/// <param name="Leaving">Shards that change hands with the next epoch.</param>
/// <param name="IsNextChosen">Whether the next committee is chosen for good.</param>
public sealed record ShardMap(
    int Shards, ImmutableArray<ShardHolder> Holders, int Moved, int Arrived, ImmutableArray<int> Leaving, bool IsNextChosen)
{
    /// <summary>Time until the rest arrives at the pace so far; null when that cannot be said.</summary>
    public TimeSpan? Left { get; init; }

    /// <summary>Draws the map.</summary>
    public static ShardMap Of(NetworkMoment moment)
    {
        ArgumentNullException.ThrowIfNull(moment);
        LedgerFacts ledger = moment.Ledger;
        ObjectId[] before = Owners(ledger.Previous, ledger.Genesis.Shards);
        ImmutableArray<ShardHolder> holders =
        [
            .. ledger.Current.Members.Select(member => Describe(moment, member, before))
                .OrderBy(static holder => holder.Name, NaturalOrder.Comparer),
            .. (ledger.Next?.Except(ledger.Current) ?? []).Select(node => new ShardHolder(
                node, ledger.NameOf(node), ledger.Nodes[node].Stake, [], [],
                ledger.Next!.Find(node)!.Weight, moment.SignOf(node)?.Answers)),
        ];
        int moved = ledger.Previous is null ? 0 : CountMoves(ledger.Previous, ledger.Current);
        ImmutableArray<int> leaving = ledger.Next is null ? [] : Moves(ledger.Current, ledger.Next);
        int arrived = moved - holders.Sum(static holder => holder.Arriving.Length);
        return new ShardMap(ledger.Genesis.Shards, holders, moved, arrived, leaving, ledger.IsNextChosen)
        {
            Left = Estimate(moment, moved, arrived),
        };
    }

    /// <summary>Shards begin to move when the epoch before has ended.</summary>
    private static TimeSpan? Estimate(NetworkMoment moment, int moved, int arrived) =>
        arrived > 0 && arrived < moved && moment.History.Epochs.FirstOrDefault()?.Ended is { } began && began < moment.Now
            ? (moment.Now - began) * (moved - arrived) / arrived
            : null;

    /// <summary>How many shards change hands between two committees.</summary>
    public static int CountMoves(Committee from, Committee to) => Moves(from, to).Length;

    private static ImmutableArray<int> Moves(Committee from, Committee to)
    {
        ArgumentNullException.ThrowIfNull(from);
        ArgumentNullException.ThrowIfNull(to);
        ObjectId[] before = Owners(from, to.Weight), after = Owners(to, to.Weight);
        return [.. Enumerable.Range(0, to.Weight).Where(shard => before[shard] != after[shard])];
    }

    private static ObjectId[] Owners(Committee? committee, int shards)
    {
        ObjectId[] owners = new ObjectId[shards];
        foreach (CommitteeMember member in committee?.Members ?? [])
        {
            foreach (ShardIndex shard in member.Shards)
                owners[shard.Value] = member.Node;
        }

        return owners;
    }

    private static ShardHolder Describe(NetworkMoment moment, CommitteeMember member, ObjectId[] before)
    {
        LedgerFacts ledger = moment.Ledger;
        bool hasAttested = ledger.Nodes[member.Node].Node.LastSyncDone >= ledger.Status.Epoch;
        HashSet<int> ready = [.. (moment.SignOf(member.Node)?.Report?.Shards ?? [])
            .Where(static shard => shard.Status == ShardStatus.Ready).Select(static shard => (int)shard.Shard.Value)];
        ImmutableArray<int> shards = [.. member.Shards.Select(static shard => (int)shard.Value).Order()];
        ImmutableArray<int> arriving = ledger.Previous is null || hasAttested
            ? []
            : [.. shards.Where(shard => before[shard] != member.Node && !ready.Contains(shard))];
        return new ShardHolder(
            member.Node, ledger.NameOf(member.Node), ledger.Nodes[member.Node].Stake, shards, arriving,
            ledger.Next?.Find(member.Node)?.Weight ?? 0, moment.SignOf(member.Node)?.Answers);
    }
}
