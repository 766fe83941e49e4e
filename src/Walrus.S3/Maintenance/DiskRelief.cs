using Walrus.Client.Health;
using Walrus.Client.StorageNodes;
using Walrus.Client.Writing;
using Walrus.Core.Parameters;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.Storage.Journals;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Maintenance;

/// <summary>The disks on which the nodes of this process keep their slivers.</summary>
internal interface ISliverDisks
{
    /// <summary>Whether a folder is on the same file system as one of these disks.</summary>
    bool ShareSpaceWith(string folder);
}

/// <summary>
/// Frees the space of deleted objects immediately while full disks block uploads. A blob is normally deleted only after a snapshot that no
/// longer references it. If that snapshot does not fit, the blobs are deleted first, and <see cref="RestoreCheck"/> reports them in a later
/// restore.
/// </summary>
/// <remarks>
/// Failed disks and unreachable nodes do not trigger this, because deleting blobs would not help and would leave the last snapshot
/// incomplete.
/// </remarks>
internal sealed class DiskRelief(
    CatalogDatabase catalog, CatalogSnapshots snapshots, SnapshotRetention retention, BlobDeleter deleter, SpoolSpace spool,
    CommitteeProbe probe, LedgerReplica replica, HealthRegistry health, NetworkClock clock, StoreBudget budget,
    ISliverDisks? sliverDisks = null)
{
    // Attempts are spaced out, because each snapshot pays for a registration even if it fails.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(30), MaxCatchUpPause = TimeSpan.FromMinutes(16);

    private DateTimeOffset _nextAttempt, _nextCatchUp;
    private TimeSpan _catchUpPause = Pause;

    // Whether the last snapshot references blobs that were deleted.
    private bool _owesSnapshot;

    /// <summary>Frees space if full disks are blocking uploads, and returns the number of deleted blobs.</summary>
    public async Task<int> RelieveAsync(CancellationToken cancellationToken)
    {
        if (clock.GetUtcNow() < _nextAttempt || !(_owesSnapshot || MayLackSpace()))
            return 0;
        bool hasDeleted = await catalog.QueryAsync(DeletableBlobs.HasReleasedBlobAsync);
        if (!hasDeleted && !_owesSnapshot)
            return 0;

        _nextAttempt = clock.GetUtcNow() + Pause;
        bool areNodesBlocked = await AreNodesBlockedAsync(cancellationToken);
        bool needsRoom = hasDeleted && (areNodesBlocked || budget.AreDisksFull || IsSharedSpoolFull());
        bool canCatchUp = _owesSnapshot && !areNodesBlocked && !spool.IsDiskFull && clock.GetUtcNow() >= _nextCatchUp;
        if (!needsRoom && !canCatchUp)
            return 0;

        _owesSnapshot = !await TrySnapshotAsync(cancellationToken);
        health.Report(Problems.S3DisksFull, !_owesSnapshot ? null
            : "Full disks leave no room for a snapshot of the S3 database, so the space of deleted objects is freed without one. "
            + "A restore would list those objects as lost, and would miss newer ones. Delete more, or free some space.");
        PlanCatchUp(hasFailed: _owesSnapshot && !needsRoom);
        if (!needsRoom)
            return 0;
        return _owesSnapshot ? await MakeRoomForSnapshotAsync(cancellationToken) : await DeleteUnnamedAsync(cancellationToken);
    }

    /// <summary>Clears the health problem in this process, because another process takes over the work.</summary>
    public void HandOver() => health.Report(Problems.S3DisksFull, null);

    public static bool IsDiskFull(NodeUploadResult node) =>
        node.Failure is StorageNodeRefusedException { Envelope: { } envelope } && StorageNodeReasons.SaysDiskFull(envelope);

    private static bool IsForLackOfSpace(Exception failure)
    {
        if (failure is not InsufficientConfirmationsException upload)
            return failure is SpoolFullException { IsDiskFull: true } or S3Exception { IsOutOfRoom: true } || DiskFull.Is(failure);

        // Freeing space helps only if the full nodes would then complete a quorum. A node that has not finished may be broken, so it counts
        // only if the full nodes alone prevent a quorum.
        bool countsUnfinished = !IsQuorum(static node => !IsDiskFull(node));
        return upload.Nodes.Any(IsDiskFull) && IsQuorum(
            node => IsDiskFull(node) || node.State == NodeUploadState.Confirmed || (countsUnfinished && node.Failure is null));

        bool IsQuorum(Func<NodeUploadResult, bool> counts) => ShardWeights.IsQuorum(
            upload.Nodes.Where(counts).Sum(static node => node.Member.Weight), upload.Nodes.Sum(static node => node.Member.Weight));
    }

    /// <summary>
    /// Schedules the next attempt at a postponed snapshot. The backoff applies only if there is nothing to delete, so deletions never wait.
    /// </summary>
    private void PlanCatchUp(bool hasFailed)
    {
        _catchUpPause = hasFailed ? TimeSpan.FromTicks(Math.Min(2 * _catchUpPause.Ticks, MaxCatchUpPause.Ticks)) : Pause;
        _nextCatchUp = hasFailed ? clock.GetUtcNow() + _catchUpPause : default;
    }

    /// <summary>
    /// Returns whether the spool's disk is full and also holds slivers. On any other disk, deleting blobs frees no space.
    /// </summary>
    private bool IsSharedSpoolFull() => spool.IsDiskFull && sliverDisks?.ShareSpaceWith(spool.Folder) == true;

    private bool MayLackSpace() => budget.AreDisksFull || IsSharedSpoolFull()
        || health.FindReason(Problems.NodeDisk) is not null || health.FindReason(Problems.NodesImpaired) is not null;

    /// <summary>Whether too few nodes accept uploads, and at least one of them because of its disk.</summary>
    private async Task<bool> AreNodesBlockedAsync(CancellationToken cancellationToken)
    {
        (Committee committee, int shards) = replica.Read(static machine => (machine.CurrentCommittee, (int)machine.Genesis.Shards));
        ProbeResult[] nodes = await probe.QueryAsync(_ => committee.Members.Select(static member => member.Node), cancellationToken);
        ProbeResult[] responding = Array.FindAll(nodes, static node => node.Health is not null);
        ProbeResult[] writable = Array.FindAll(responding, static node => !node.Health!.Problems.Contains(Problems.NodeDisk.Name));
        int weight = writable.Sum(node => committee.Find(node.Node.Id)!.Weight);
        return writable.Length < responding.Length && !ShardWeights.IsQuorum(weight, shards);
    }

    /// <summary>Takes a snapshot. Returns false if there is no space for it.</summary>
    private async Task<bool> TrySnapshotAsync(CancellationToken cancellationToken)
    {
        try
        {
            await snapshots.TakeIfChangedAsync(cancellationToken);
            return true;
        }
        catch (Exception ex) when (IsForLackOfSpace(ex))
        {
            return false;
        }
    }

    /// <summary>
    /// Frees space for a new snapshot. Tries old snapshots and unreferenced blobs first. As a last resort, deletes the blobs of objects
    /// that users have deleted since the previous snapshot.
    /// </summary>
    private async Task<int> MakeRoomForSnapshotAsync(CancellationToken cancellationToken)
    {
        await retention.KeepAsync(TimeSpan.Zero, cancellationToken);
        int deleted = await DeleteUnnamedAsync(cancellationToken);
        return deleted > 0 ? deleted : await deleter.GiveUpDeletedObjectsAsync(cancellationToken);
    }

    /// <summary>Deletes the released blobs that the last snapshot does not reference.</summary>
    private async Task<int> DeleteUnnamedAsync(CancellationToken cancellationToken)
    {
        int deleted = 0;
        long started = clock.Underlying.GetTimestamp();
        while (clock.Underlying.GetElapsedTime(started) < Pause
            && await deleter.DeleteReleasedAsync(cancellationToken) is > 0 and var batch)
        {
            deleted += batch;
        }

        return deleted;
    }
}
