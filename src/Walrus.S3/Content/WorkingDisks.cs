using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Model;
using Walrus.Storage.Slivers;

namespace Walrus.S3.Content;

/// <summary>
/// Finds out whether a new blob is on every disk that the status counts on. An upload gives up on a slow disk long before that disk is
/// reported as hung. Until then, the blob must not replace anything that the recovery copies or older blobs protect better.
/// </summary>
internal sealed class WorkingDisks(S3Setup setup, BlobAccount account, LocalNodes nodes, CommitteeDirectory committees, NetworkClock clock)
{
    // A disk that has not taken a blob for this long does not count as working. It must not keep S3 from freeing space.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Returns whether the blob is synced on every working disk. Only a server with recovery copies checks that.</summary>
    public bool Have(BlobId blob) => !setup.HasRecoveryCopies || nodes.All.Where(Works).All(node => Holds(node, blob));

    /// <summary>Returns whether a caller that has waited for the disks since this timestamp should go on without them.</summary>
    public bool AreOverdue(long since) => clock.GetElapsedTime(since) >= Patience;

    public async Task WaitForAsync(IEnumerable<BlobId> blobs, CancellationToken cancellationToken)
    {
        long since = clock.GetTimestamp();
        foreach (BlobId blob in blobs)
        {
            while (!Have(blob) && !AreOverdue(since))
                await PauseAsync(cancellationToken);
        }
    }

    /// <summary>Waits until it is worth checking the disks again.</summary>
    public Task PauseAsync(CancellationToken cancellationToken) => Task.Delay(Pause, clock.Underlying, cancellationToken);

    private static bool Works(LocalNode node) => node is { Stopped: false, IsDiskHung: false, HasForeignSlivers: false, DiskFailure: null };

    private bool Holds(LocalNode node, BlobId blob)
    {
        HashSet<SliverKey> held = [.. node.Store.ListSlivers(blob)];
        EncodingType encoding = account.EncodingOf(blob).ToType();
        return committees.ShardsOf(node.Name).All(shard => encoding.Axes().All(axis => held.Contains(new SliverKey(blob, shard, axis))))
            && !node.Store.ListParts().OfType<ILocalStore>().Any(part => part.HasUnsynced(blob));
    }
}
