using Microsoft.Extensions.Logging;
using Walrus.Client.Committees;
using Walrus.Core.Identifiers;
using Walrus.Grains.Nodes;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Nodes;
using Walrus.Ledger.Transactions;
using Walrus.Node.Expiry;
using Walrus.Node.Healing;
using Walrus.Node.Shards;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Lifecycle;

/// <summary>
/// Follows the ledger for a node, in the turns of its grain. It enters epochs, drives the node's <see cref="NodeRepair"/>, releases the
/// shards that were lost, and attests the epoch when its shards are complete (control plane 5.2 to 5.5).
/// </summary>
internal sealed partial class NodeFollower(
    LocalNode node, IPersistentState<NodeMemory> memory, LedgerReplica replica, CommitteeDirectory committees, ShardRelease release,
    NodeHealer healer, NodeMaintenance maintenance, AccountSubmitters submitters, FollowedLedger ledger, NetworkClock clock, ILogger logger)
{
    private static readonly TimeSpan ReleaseRetry = TimeSpan.FromMinutes(1);

    private readonly NodeCursors _cursors = new(node, memory, healer, maintenance, replica, clock);
    private readonly NodeRepair _repair = healer.Repair;
    private readonly NodeAttester _attester = new(node, replica, committees, submitters, logger);
    private readonly NodeStanding _standing = new(() => memory.State);
    private NodeEpoch _epoch = NodeEpoch.None;
    // Stays set if entering an epoch fails, so that the next wake-up tries again.
    private bool _isEntering;
    // The height at which the node entered the epoch. It is set while old shards are waiting to be released.
    private ulong? _releaseAt;
    private ulong _signedHeight;
    // The time when the node last postponed deleting old shards because their new owners were not ready. It is zero if no deletion is
    // postponed.
    private long _releaseDelayedAt;

    /// <summary>The node's status, as named in HTTP API 7.7.</summary>
    public string Status =>
        memory.State.StoreId != Guid.Empty && HasOtherStore() ? nameof(NodeStatusKind.RecoveryCatchUp) : _standing.Text;

    /// <summary>The number of certified blobs that the node does not hold completely.</summary>
    public int Backlog => _repair.CountUnseen() + healer.Backlog;

    /// <summary>The position of the next unprocessed event.</summary>
    public ulong Cursor => _repair.Cursor.Followed;

    /// <summary>The shards that now belong to other nodes but that this node still serves.</summary>
    public IEnumerable<ShardIndex> ReadOnlyShards => _epoch.Plan.Lost.Union(_epoch.Plan.Old.Where(node.Store.HoldsAnyOf));

    private bool IsReleaseDue => _releaseDelayedAt is not 0 and var delayed && clock.Underlying.GetElapsedTime(delayed) >= ReleaseRetry;

    /// <summary>Records that the node is stopped and is therefore missing writes.</summary>
    public void RecordAbsence() => _repair.RecordAbsence();

    /// <summary>Passes the saved cursor to the repair. The first read of the ledger determines whether the cursor is still valid.</summary>
    public void Resume()
    {
        _repair.Resume(memory.State.Repair);
        maintenance.NeedsWake = () => _cursors.AreOutdated || (IsReleaseDue && _releaseAt is null);
    }

    /// <summary>Processes the ledger's changes since the last call.</summary>
    public async Task FollowAsync()
    {
        if (!await ledger.IsOursAsync())
            return;
        if (!_cursors.IsResumed)
            await _cursors.ResumeAsync(ledger);
        if (_epoch.Epoch < replica.Read(static machine => machine.Epoch) || HasOtherStore() || _cursors.Stores.HasChanged || _isEntering)
            await EnterAsync();
        if (!maintenance.HasMore)
            await maintenance.ExpireAsync(CancellationToken.None);
        await FollowRetentionAsync();
        if (_releaseAt is null && (healer.Handover.TakeNewlyConfirmed() || IsReleaseDue))
            await ReleaseOldShardsAsync();
        await healer.FollowAsync();
        if (IsHere())
            await AnnounceCompletionAsync();
        else if (MayAttestWithoutGainedShards())
            await _attester.AttestAsync(_epoch.Epoch, memory.State.StoreId);
        if (_cursors.IsSaveDue)
            await _cursors.SaveAsync();
        await ledger.KeepAsync();
    }

    /// <summary>
    /// Updates the node's status, and attests if its shards are complete. The status is updated first, so that a node never reports that it
    /// is recovering after it has attested.
    /// </summary>
    private async Task AnnounceCompletionAsync()
    {
        if (_standing.HaveMetadata() || _standing.Recover())
            await _cursors.SaveAsync();
        if (IsHere() && !_epoch.Plan.Owned.IsEmpty)
            await _attester.AttestAsync(_epoch.Epoch, memory.State.StoreId);
    }

    /// <summary>
    /// Returns whether a node that is out of space may report ready without its new shards. The report lets the epoch end, so that the
    /// shards can be reassigned. Independent operators never do this, because their peers trust the report.
    /// </summary>
    private bool MayAttestWithoutGainedShards() => _repair.CannotTakeGainedShards && !HasOtherStore() && !replica.OrdersByCommittee;

    private async Task EnterAsync()
    {
        ShardIndex[] held = await Task.Run(ListHeldShards);
        _isEntering = true;
        _epoch = replica.Read(machine => NodeEpoch.Of(machine, node.Name, held));
        IEnumerable<ShardIndex> urgent = node.DiskFailure is null ? [] : _epoch.Plan.Lost.Intersect(held);
        healer.Handover.Track(_epoch.Plan, replica.Read(static machine => machine.NextEventPosition), urgent);
        if (_cursors.Stores.HasChanged)
            await maintenance.RecheckAsync();
        StoreContinuity continuity = RecognizeStore(out Guid store);
        _standing.Enter(_epoch, lostStore: continuity == StoreContinuity.Lost);
        _repair.Enter(_epoch, isRecovering: _standing.Status.Kind == NodeStatusKind.RecoveryInProgress);
        if (continuity == StoreContinuity.Lost)
            _repair.StartOver();
        else if (continuity == StoreContinuity.Doubtful)
            _repair.Recheck();
        node.Shards.RepairedStore = store;

        // Save now, so that the old cursor is never stored with the new store's id and never covers a deleted shard.
        await _cursors.SaveAsync(store);
        if (replica.Retention is null)
            await ReleaseOldShardsAsync();
        else
            _releaseAt = replica.Read(static machine => machine.Head.Height);
        _isEntering = false;
    }

    /// <summary>
    /// Lists the shards for which the store holds any sliver. This runs outside the grain, because it can be slow for a shard with only a
    /// few blobs.
    /// </summary>
    private ShardIndex[] ListHeldShards() => [.. Enumerable.Range(0, committees.Current.Parameters.Shards)
        .Select(static index => new ShardIndex(index)).Where(node.Store.HoldsAnyOf)];

    private bool HasOtherStore() => memory.State.StoreId != node.Store.StoreId;

    /// <summary>Determines whether the store was replaced or lost data, at run time or while the node was down (interfaces 8.2).</summary>
    private StoreContinuity RecognizeStore(out Guid found)
    {
        found = node.Store.StoreId;
        StoreContinuity continuity = _cursors.Stores.Accept();
        if (memory.State.StoreId != Guid.Empty && memory.State.StoreId != found)
        {
            Log.ForeignStore(logger, node.Name, memory.State.StoreId, found);
            return StoreContinuity.Lost;
        }

        if (continuity == StoreContinuity.Lost)
            Log.OldStore(logger, node.Name);
        return continuity;
    }

    /// <summary>
    /// Deletes the shards whose deletion was deferred until a checkpoint arrived or enough time had passed on the node's own clock.
    /// </summary>
    private async Task FollowRetentionAsync()
    {
        if (replica.Retention is not { } retention || retention.SignedHeight == _signedHeight)
            return;
        ulong signed = retention.SignedHeight;
        await retention.LoadAsync();
        if (_releaseAt is { } height && retention.Allows(height, replica.Read(static machine => machine.Epoch)))
        {
            await ReleaseOldShardsAsync();
            _releaseAt = null;
        }

        _signedHeight = signed;
    }

    /// <summary>
    /// Deletes shards that the node does not own now and did not own in the previous epoch. If its disk is full, the node also deletes
    /// shards that moved to other nodes in this epoch. It does so only after the new owners have confirmed receiving them.
    /// </summary>
    private async Task ReleaseOldShardsAsync()
    {
        _releaseDelayedAt = 0;

        // Keep the shards after a restore, because the node may own them in a newer copy of the ledger. The next epoch tries again.
        if (replica.Read(static machine => machine.Head.Header.TimestampMs) < memory.State.GraceEndMs)
            return;
        ShardIndex[] former = [.. _epoch.Plan.Old.Union(_epoch.Plan.Lost.Where(healer.Handover.IsConfirmed))];
        if (!await release.ReleaseAsync(node, former, memory.State.Restored))
            _releaseDelayedAt = clock.Underlying.GetTimestamp();
    }

    /// <summary>Returns whether the node holds all data of its newly assigned shards, and all data that it was missing before.</summary>
    private bool IsHere() => _repair.IsComplete && !HasOtherStore();

    private static partial class Log
    {
        [LoggerMessage(3, LogLevel.Warning, "Node {Node} has an old or incomplete copy of its store, and is rebuilding its data.")]
        public static partial void OldStore(ILogger logger, string node);

        [LoggerMessage(
            1, LogLevel.Warning, "Node {Node} has a different store (was {Known}, now {Found}), and is rebuilding its data.")]
        public static partial void ForeignStore(ILogger logger, string node, Guid known, Guid found);
    }
}

/// <summary>Attests on the ledger, once an epoch, that a node holds its shards (control plane 5.4).</summary>
internal sealed partial class NodeAttester(
    LocalNode node, LedgerReplica replica, CommitteeDirectory committees, AccountSubmitters submitters, ILogger logger)
{
    // The epoch in which an attestation was rejected. Without it, a node with the wrong keys would retry forever, because each aborted
    // attestation produces a block that wakes the node.
    private Epoch? _refusedIn;

    /// <summary>Submits the attestation. Nothing happens when it is not due, or the node is stopped.</summary>
    public async Task AttestAsync(Epoch epoch, Guid store)
    {
        if (epoch == _refusedIn || committees.Find(node.Name) is not { } me || !IsDue(me, epoch))
            return;
        await node.Store.FlushAsync();
        // The node may have been stopped since it was woken, even before this epoch began. A disk may have failed during the flush.
        if (node.Stopped || node.Store.StoreId != store)
            return;
        try
        {
            await submitters.For(node.Account).SubmitAsync(new TransactionBuilder().Add(new EpochSyncDone(me.NodeId, epoch)));
        }
        catch (LedgerRefusedException exception)
        {
            // Another activation attested, or the epoch has changed. The next wake-up checks again.
            Log.NotAttested(logger, node.Name, epoch, exception.Reason);
            if (exception.Reason is Reason.ENotOwner or Reason.ENotInCommittee)
                _refusedIn = epoch;
        }
    }

    // A node attests even after a quorum has, because the previous owner keeps a shard until the new owner has it (control plane 5.3).
    private bool IsDue(CommitteeMember me, Epoch epoch) =>
        replica.Read(machine => machine.Epoch == epoch && machine.FindNode(me.NodeId)?.LastSyncDone < epoch);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "Node {Node} did not attest epoch {Epoch}: {Reason}.")]
        public static partial void NotAttested(ILogger logger, string node, Epoch epoch, string reason);
    }
}
