using System.Collections.Concurrent;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Collections;

/// <summary>
/// Finds certified blobs that are stored on too few nodes to be read. For example, a restored ledger may list blobs that the nodes have
/// deleted. Any client can trigger the check, so it must be cheap: each node looks up one sliver in its index and signs nothing.
/// </summary>
internal sealed class UnreadableBlobs(LedgerReplica replica, ReadingCommittees committees, StorageNodeClients clients, NetworkClock clock)
{
    private const int BlobsAtOnce = 16;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    public async Task<HashSet<BlobId>> FindAsync(IEnumerable<BlobId> blobs, CancellationToken cancellationToken)
    {
        ConcurrentBag<BlobId> unreadable = [];
        BlobId[] certified = replica.Read(machine => blobs.Distinct().Where(machine.IsCertified).ToArray());
        ParallelOptions turns = new() { MaxDegreeOfParallelism = BlobsAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(certified, turns, async (blob, stop) =>
        {
            if (!await IsReadableAsync(blob, stop))
                unreadable.Add(blob);
        });
        return [.. unreadable];
    }

    private async Task<bool> IsReadableAsync(BlobId blob, CancellationToken cancellationToken)
    {
        CommitteeSnapshot committee = committees.For(blob);
        int needed = committee.Parameters.ShardsToRead(replica.Read(machine => machine.EncodingOf(blob)));
        return await HoldsAsync(committee, blob, needed, cancellationToken)
            || (committee.Fallback is { } other && await HoldsAsync(other, blob, needed, cancellationToken));
    }

    /// <summary>
    /// Returns whether the committee stores the blob on enough shards. Stops waiting for responses once the result is certain.
    /// </summary>
    private async Task<bool> HoldsAsync(CommitteeSnapshot committee, BlobId blob, int needed, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(MaxWait, clock.Underlying);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        int held = 0, possible = committee.Parameters.Shards;
        var responses = QuorumRequests.AskAsync(
            committee.Members, (member, stop) => HasSliverAsync(member, committee.Parameters, blob, stop), wave: null, limit.Token);
        await foreach ((CommitteeMember member, bool hasSliver) in responses)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (hasSliver)
                held += member.Weight;
            else
                possible -= member.Weight;
            if (held >= needed || possible < needed)
                break;
        }

        return held >= needed;
    }

    private async Task<bool> HasSliverAsync(CommitteeMember member, RedStuffParameters parameters, BlobId blob, CancellationToken stop)
    {
        try
        {
            SliverPairIndex pair = parameters.PairOf(member.Shards[0], blob);
            return await clients.For(member).GetSliverStatusAsync(blob, pair, Axis.Primary, stop) == StoredStatus.Stored;
        }
        catch (Exception ex) when (ex is StorageNodeException or ProtocolException || stop.IsCancellationRequested)
        {
            return false;
        }
    }
}
