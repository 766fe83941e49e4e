using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Contracts;

namespace Walrus.Dashboard.Views;

/// <summary>A committee member and its shards.</summary>
/// <param name="Node">The node's id.</param>
/// <param name="Name">The node's name.</param>
/// <param name="Stake">The stake in FROST that counts in the next committee selection.</param>
/// <param name="Shards">The shards that the node holds now.</param>
/// <param name="Arriving">The shards that the node is still receiving from other nodes.</param>
/// <param name="Next">The number of shards that the node will hold in the next epoch.</param>
/// <param name="Answers">Whether the node responds, or null if that is not known yet.</param>
public sealed record ShardHolder(
    ObjectId Node, string Name, ulong Stake, ImmutableArray<int> Shards, ImmutableArray<int> Arriving, int Next, bool? Answers);

/// <summary>The assignment of shards to nodes, and the shards that move.</summary>
/// <param name="Shards">The total number of shards.</param>
/// <param name="Holders">The members ordered by name, followed by the nodes that join in the next epoch.</param>
/// <param name="Moved">The number of shards that were reassigned in this epoch.</param>
/// <param name="Arrived">The number of reassigned shards that have arrived at their new nodes.</param>
/// <param name="Leaving">The shards that will be reassigned in the next epoch.</param>
/// <param name="IsNextChosen">Whether the next committee is final.</param>
public sealed record ShardMap(
    int Shards, ImmutableArray<ShardHolder> Holders, int Moved, int Arrived, ImmutableArray<int> Leaving, bool IsNextChosen)
{
    /// <summary>The estimated time until the remaining shards arrive at the current rate, or null if it cannot be estimated.</summary>
    public TimeSpan? Left { get; init; }

    /// <summary>Builds the map for the given moment.</summary>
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

    /// <summary>Estimates the remaining transfer time. Shards start to move when the previous epoch ends.</summary>
    private static TimeSpan? Estimate(NetworkMoment moment, int moved, int arrived) =>
        arrived > 0 && arrived < moved && moment.History.Epochs.FirstOrDefault()?.Ended is { } began && began < moment.Now
            ? (moment.Now - began) * (moved - arrived) / arrived
            : null;

    /// <summary>Returns the number of shards that are reassigned between two committees.</summary>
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
