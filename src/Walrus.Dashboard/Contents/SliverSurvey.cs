using System.Collections.Immutable;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Blobs;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Dashboard.Contents;

/// <summary>The slivers of a blob that one node holds.</summary>
/// <param name="Node">The node.</param>
/// <param name="Name">The node's name.</param>
/// <param name="Shards">The node's shards, each of which should hold a pair of slivers, or one column of a column blob.</param>
/// <param name="Present">The shards that have all their slivers, or null if the node does not respond.</param>
public sealed record NodeSlivers(ObjectId Node, string Name, ImmutableArray<int> Shards, ImmutableArray<int>? Present);

/// <summary>Queries which slivers of a blob the nodes hold. A node that confirms the whole blob is not queried for each sliver.</summary>
internal sealed class SliverSurvey(LedgerReplica replica, ReadingCommittees committees, StorageNodeClients clients, NetworkClock clock)
{
    private const int QuestionsAtOnce = 4;
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Later = TimeSpan.FromSeconds(10);

    /// <summary>Queries all nodes that should hold part of the blob, and returns the results in committee order.</summary>
    public async Task<ImmutableArray<NodeSlivers>> AskAsync(BlobId blob, CancellationToken cancellation)
    {
        BlobPersistence? persistence = replica.Read(machine => machine.FindBlob(blob) is { } info ? PersistenceOf(info) : null);
        CommitteeSnapshot committee = committees.For(blob);
        return [.. await Task.WhenAll(committee.Members.Select(async member => new NodeSlivers(
            member.NodeId, member.Name, [.. member.Shards.Select(static shard => (int)shard.Value)],
            await AskAsync(committee, member, blob, persistence, cancellation))))];
    }

    /// <summary>
    /// Waits until the nodes should be queried again. If no slivers are missing or being uploaded, it waits until
    /// <paramref name="changed"/> completes.
    /// </summary>
    /// <param name="known">The previous result.</param>
    /// <param name="isArriving">Whether slivers are still being uploaded to the nodes.</param>
    /// <param name="changed">A task that completes when the network changes.</param>
    public async Task PauseAsync(IEnumerable<NodeSlivers> known, bool isArriving, Task changed, CancellationToken cancellation)
    {
        bool isRepaired = known.All(static node => node.Present is not { } present || present.Length == node.Shards.Length);
        Task again = isRepaired && !isArriving
            ? changed
            : Task.WhenAny(changed, Task.Delay(isArriving ? Soon : Later, clock.Underlying, cancellation));
        await again.WaitAsync(cancellation);
    }

    internal bool HasColumns(BlobId blob) => replica.Read(machine => machine.HasColumns(blob));

    internal int ShardsToRead(BlobId blob) =>
        replica.Read(machine => StoredEncodings.ShardsToRead(machine.Genesis.Shards, machine.EncodingOf(blob)));

    private static BlobPersistence? PersistenceOf(BlobInfo info) => info.PermanentTotal is not null
        ? new BlobPersistence(null)
        : info.Objects.Values.FirstOrDefault(static item => item.Deletable) is { } deletable ? new BlobPersistence(deletable.Id) : null;

    private async Task<ImmutableArray<int>?> AskAsync(
        CommitteeSnapshot committee, CommitteeMember member, BlobId blob, BlobPersistence? persistence, CancellationToken cancellationToken)
    {
        StorageNodeClient client = clients.For(member);
        try
        {
            return persistence is { } kind && await ConfirmsAsync(client, blob, kind, cancellationToken)
                ? [.. member.Shards.Select(static shard => (int)shard.Value)]
                : await FindAsync(client, committee, member, blob, cancellationToken);
        }
        catch (StorageNodeException)
        {
            return null;
        }
    }

    private static async Task<bool> ConfirmsAsync(
        StorageNodeClient client, BlobId blob, BlobPersistence persistence, CancellationToken cancellationToken)
    {
        try
        {
            await client.GetConfirmationAsync(blob, persistence, TimeSpan.Zero, cancellationToken);
            return true;
        }
        catch (StorageNodeRefusedException)
        {
            return false;
        }
    }

    private async Task<ImmutableArray<int>?> FindAsync(
        StorageNodeClient client, CommitteeSnapshot committee, CommitteeMember member, BlobId blob, CancellationToken cancellationToken)
    {
        bool hasColumns = HasColumns(blob);
        bool[] isPresent = new bool[member.Shards.Length];
        ParallelOptions limits = new() { MaxDegreeOfParallelism = QuestionsAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, isPresent.Length, limits, async (index, token) =>
        {
            SliverPairIndex pair = committee.Parameters.PairOf(member.Shards[index], blob);
            isPresent[index] = await client.GetSliverStatusAsync(blob, pair, Axis.Primary, token) == StoredStatus.Stored
                && (hasColumns || await client.GetSliverStatusAsync(blob, pair, Axis.Secondary, token) == StoredStatus.Stored);
        });
        return [.. member.Shards.Where((_, index) => isPresent[index]).Select(static shard => (int)shard.Value)];
    }
}
