using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger;
using Walrus.Ledger.Nodes;
using Walrus.Ledger.Queries;
using Walrus.Node.Lifecycle;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Healing;

/// <summary>
/// Checks in the background for blobs that a node may lack after a disk loss, downtime or a new shard assignment. The node's
/// <see cref="RepairCursor"/> records the progress. This class is thread-safe, but only <c>NodeFollower</c> may call <c>Enter</c>,
/// <c>StartOver</c> and <c>MovePast</c>.
/// </summary>
internal sealed partial class NodeRepair(
    LocalNode node, BlobRebuilder rebuilder, LedgerReplica replica, IGrainFactory grains, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan WakeInterval = TimeSpan.FromSeconds(1), StallTime = TimeSpan.FromMinutes(15);

    private readonly Lock _lock = new();
    private volatile RepairCursor _cursor = new();
    private volatile bool _isKnown;
    // The current pass. Results from any other pass are stale and are ignored.
    private RepairPass? _pass;
    private TaskCompletionSource _newWork = new();
    private volatile bool _hasFollowed;
    private OnDemandJob? _job;
    private bool _wasAbsent = true;
    private long _wokenAt;
    private long _progressAt;
    private (long Timestamp, long Done) _measuredFrom;

    public OnDemandJob Job => LazyInitializer.EnsureInitialized(ref _job, () => new("node_repair", node.Name, RunAsync, time, logger));

    public RepairCursor Cursor => _cursor;

    /// <summary>Whether the cursor is initialized, either from saved state or by a call to <c>Enter</c>.</summary>
    public bool IsKnown => _isKnown;

    /// <summary>Completes when the node must check more blobs than it knew of when the current pass began.</summary>
    public Task NewWork => Volatile.Read(ref _newWork).Task;

    /// <summary>The epoch in which the ledger was last restored, or zero.</summary>
    public Epoch Restored { get; set; }

    /// <summary>The node's shards in the epoch that it entered last.</summary>
    public ShardPlan Plan { get; private set; } = NodeEpoch.None.Plan;

    /// <summary>Whether the repair has made no progress for longer than any storage challenge lasts.</summary>
    public bool IsStalled => _cursor.Left > 0 && time.GetElapsedTime(Volatile.Read(ref _progressAt)) > StallTime;

    /// <summary>The next blob to repair, or null if there is none.</summary>
    public BlobId? NextBlob => _cursor is { Left: > 0 } cursor && cursor.BeginPass().Current is { } range
        ? replica.ListCertified(range.From, range.Until, range.HasColumns)
            .Select(static blob => (BlobId?)blob.BlobId).FirstOrDefault()
        : null;

    /// <summary>Whether the node holds everything that an attestation covers. Individual missed uploads are ignored.</summary>
    public bool IsComplete => _isKnown && _cursor.OwedUntil == 0;

    /// <summary>
    /// Whether a full or failing disk stops the node from storing its new shards. Always false if at least half of its shards are incoming,
    /// or if it holds fewer than half of the blobs.
    /// </summary>
    public bool CannotTakeGainedShards => _cursor is { Incoming.IsEmpty: false } cursor
        && 2 * cursor.Incoming.Count(cursor.Shards.Contains) < cursor.Shards.Count
        && node.DiskFailure is not null
        && HoldsHalfOfBlobs();

    /// <summary>The estimated remaining time at the repair's speed so far, or null if it is unknown.</summary>
    public TimeSpan? TimeLeft
    {
        get
        {
            lock (_lock)
            {
                long done = _cursor.Done - _measuredFrom.Done;
                if (Job.IsIdle || done <= 0 || IsStalled)
                    return null;
                double seconds = time.GetElapsedTime(_measuredFrom.Timestamp).TotalSeconds * _cursor.Left / done;
                return TimeSpan.FromSeconds(Math.Min(seconds, int.MaxValue));
            }
        }
    }

    /// <summary>
    /// Resumes the repair from a saved cursor. If there is no cursor, the next call to <c>Enter</c> starts a check of every blob.
    /// </summary>
    public void Resume(byte[]? saved)
    {
        RepairCursor? cursor = RepairCursor.FromBytes(saved);
        Replace(_ => cursor ?? new RepairCursor());
        (_isKnown, _wasAbsent) = (cursor is not null, true);
    }

    /// <summary>Applies the node's shard assignment for an epoch.</summary>
    /// <param name="isRecovering">Whether the node's status is "recovery in progress". This is used only if there is no cursor.</param>
    public void Enter(NodeEpoch epoch, bool isRecovering)
    {
        ImmutableSortedSet<ShardIndex> owned = epoch.Plan.Owned;
        (ulong head, Epoch attested) = replica.Read(machine => (machine.NextEventPosition, LastAttested(machine)));
        RepairCursor before = _cursor;
        bool isTrusted = _isKnown && before.Followed <= head && before.Epoch <= epoch.Epoch;
        Epoch last = isTrusted ? before.Epoch : attested;
        ImmutableSortedSet<ShardIndex> gained = last < epoch.Epoch ? epoch.Plan.Gained : [];
        if (isTrusted)
            gained = gained.Union(owned.Except(before.Shards));
        bool missedEpochs = last.Plus(1) < epoch.Epoch;

        // Without a cursor, any shard may be left over from an unfinished transfer.
        if (!isTrusted && missedEpochs)
            gained = owned;
        bool owes = !gained.IsEmpty || (!isTrusted && (isRecovering || LacksMostBlobs()));

        if (!isTrusted || !gained.IsEmpty || owned.IsEmpty)
        {
            Restart(cursor => Assign(cursor) with { Incoming = cursor.Incoming.Intersect(owned).Union(gained) }, owes);
        }
        else
        {
            Update(Assign);
            if (missedEpochs)
                CoverAbsence(owes: true);
            // Wake the repair, because it may be waiting for shards that the node no longer owns.
            if (!owned.SetEquals(before.Shards))
                Volatile.Read(ref _newWork).TrySetResult();
        }

        Plan = epoch.Plan;
        _isKnown = true;

        RepairCursor Assign(RepairCursor cursor) => cursor with { Epoch = epoch.Epoch, Shards = owned };
    }

    /// <summary>Checks every blob after a data loss, and heals the missing ones. The node does not attest until this is done.</summary>
    public void StartOver() => Restart(static cursor => cursor with { Lacking = cursor.Shards }, owes: true);

    /// <summary>Checks every blob, because some may be missing without having been noticed. This does not delay the attestation.</summary>
    public void Recheck() => Restart(static cursor => cursor, owes: false);

    /// <summary>Records that the node is stopped and is therefore missing writes.</summary>
    public void RecordAbsence() => _wasAbsent = true;

    /// <summary>Defers a blob to a later pass.</summary>
    public void Postpone(ulong position)
    {
        Update(cursor => cursor.Postpone(RepairRange.Of(position)));
        EnsureRunning();
    }

    /// <summary>If the node has been stopped for a while, schedules a background check of the blobs certified in that time.</summary>
    public Task EndAbsenceAsync() =>
        Interlocked.Exchange(ref _wasAbsent, false) ? Task.Run(() => CoverAbsence(owes: false)) : Task.CompletedTask;

    /// <summary>Moves the cursor past a newly certified blob. The node must already hold the blob, or have queued it for healing.</summary>
    public void MovePast(CertifiedBlob blob) => Update(cursor => cursor with { Followed = blob.Position + 1 });

    /// <summary>Records that the node has seen every certified blob. If a repair pass is waiting, starts it.</summary>
    public void RecordCaughtUp()
    {
        _hasFollowed = true;
        EnsureRunning();
    }

    /// <summary>
    /// Returns a lower bound on the number of blobs certified while the node was down, or zero once it has followed the ledger.
    /// </summary>
    public int CountUnseen() => _hasFollowed || node.HasForeignSlivers || _cursor.Shards.IsEmpty
        ? 0
        : replica.ListCertified(_cursor.Followed, ulong.MaxValue).Take(RepairPass.Window).Count();

    /// <summary>
    /// Returns whether the store holds fewer than half of the certified blobs. Returns false after a ledger restore, because that ledger
    /// may list blobs that all nodes have erased, and waiting for them would block epoch changes.
    /// </summary>
    private bool LacksMostBlobs() => !node.LedgerWasRestored && !HoldsHalfOfBlobs();

    private bool HoldsHalfOfBlobs() => 2 * node.Store.GetStatistics().Blobs >= replica.Read(static machine => machine.CertifiedCount);

    private Epoch LastAttested(LedgerMachine machine) =>
        machine.Nodes().FirstOrDefault(known => known.Name == node.Name)?.LastSyncDone ?? default;

    /// <summary>Returns a range for each encoding that is in use. Those with the least redundancy come first.</summary>
    private static RepairRange[] CoverAllBlobs(LedgerMachine machine) =>
    [
        .. from type in EncodingSizes.WeakestFirst
           let blobs = machine.CertifiedTotals(type).Blobs
           where blobs > 0
           let scope = machine.HasColumnBlobs() ? RepairRange.ScopeOf(type) : RepairScope.All
           select new RepairRange(0, machine.NextEventPosition, blobs) { Scope = scope },
    ];

    private void Restart(Func<RepairCursor, RepairCursor> change, bool owes)
    {
        (ulong head, RepairRange[] all) = replica.Read(static machine => (machine.NextEventPosition, CoverAllBlobs(machine)));
        Replace(before =>
        {
            RepairCursor cursor = change(before);
            RepairRange[] ranges = cursor.Shards.IsEmpty ? [] : all;
            return cursor with
            {
                Followed = head,
                Current = ranges.FirstOrDefault(),
                Later = [.. ranges.Skip(1)],
                OwedUntil = owes ? head : cursor.OwedUntil,
                Done = 0,
            };
        });
    }

    /// <summary>Schedules a repair pass for the blobs that the node missed.</summary>
    private void CoverAbsence(bool owes)
    {
        ulong from = _cursor.Followed, head = replica.Read(static machine => machine.NextEventPosition);
        long blobs = replica.ListCertified(from, head).LongCount();
        if (blobs == 0)
            return;
        RepairRange missed = new(from, head, blobs);
        Update(cursor => cursor.Postpone(missed) with { Followed = head, OwedUntil = owes ? head : cursor.OwedUntil });
        Volatile.Read(ref _newWork).TrySetResult();
    }

    /// <summary>Updates the cursor and ends the running pass.</summary>
    private void Replace(Func<RepairCursor, RepairCursor> change)
    {
        lock (_lock)
        {
            _pass?.Abandon();
            _pass = null;
            Update(change);
            _measuredFrom = (time.GetTimestamp(), _cursor.Done);
            _newWork.TrySetResult();
        }
    }

    private void Update(Func<RepairCursor, RepairCursor> change)
    {
        lock (_lock)
        {
            RepairCursor next = change(_cursor).Settle();
            if (next.Done != _cursor.Done || _cursor.Left == 0)
                _progressAt = time.GetTimestamp();
            node.Shards.Repair = new ShardRepair(next.Incoming, next.Lacking, next.Left)
            {
                Covered = next.Epoch == default ? null : next.Shards,
            };
            _cursor = next;
        }
    }

    private bool HasWork => _cursor.Left > 0 && !node.Stopped && !rebuilder.Budget.IsStopped;

    private void EnsureRunning()
    {
        lock (_lock)
        {
            // Until the follower has read the ledger, the replica may not contain all blobs of the saved ranges.
            if (_wasAbsent || (_cursor.Left == 0 && Job.Runner.Failure is null))
                return;
            if (Job.IsIdle)
                _measuredFrom = (time.GetTimestamp(), _cursor.Done);
            Job.Wake();
        }
    }

    private async Task RunAsync()
    {
        if (HasWork && _cursor is { Done: > 0, OwedUntil: > 0 } resumed)
            Log.Resumed(logger, node.Name, resumed.Done, resumed.Left);
        Backoff backoff = RepairPass.CreateBackoff(time);
        while (BeginPass() is ({ } pass, { } newWork))
        {
            Exception? failure = await RunAsync(pass);
            if (!rebuilder.Budget.IsStopped)
                await NodeDriver.TryWakeAsync(grains, node, logger);
            if (failure is null || pass.IsInterrupted)
                continue;
            if (failure == pass.Failure && pass.HasOnlyLosses && _cursor.CanProgress)
                continue;
            Log.Incomplete(logger, node.Name, _cursor.Left, failure);
            Task rest = Task.Delay(pass.Rest, time);
            await Task.WhenAny(newWork, Task.WhenAll(rest, backoff.PauseAsync(CancellationToken.None)));
        }
    }

    /// <summary>Starts the next pass. Returns null, which ends the loop, when no work remains or the node is stopped.</summary>
    private (RepairPass Pass, Task NewWork)? BeginPass()
    {
        lock (_lock)
        {
            if (!HasWork)
                return null;
            Update(static cursor => cursor.BeginPass());
            _newWork = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _pass = new RepairPass(node, _cursor.Current!, this, rebuilder, replica, time, logger);
            return (_pass, _newWork.Task);
        }
    }

    /// <summary>Runs a repair pass, and returns its last failure, if any.</summary>
    private async Task<Exception?> RunAsync(RepairPass pass)
    {
        try
        {
            if (await pass.RunAsync(outcome => AdvanceAsync(pass, outcome)))
                await RecordSyncedAsync(pass, static cursor => cursor with { Current = null });
            else if (pass.IsSuspended)
                Record(pass, static cursor => cursor.Suspend());
            return pass.Failure;
        }
        catch (Exception exception)
        {
            // The ledger could not be read, or the store could not be synced. The next pass continues where this one stopped.
            return exception;
        }
    }

    private async Task AdvanceAsync(RepairPass pass, BlobOutcome outcome)
    {
        if (_cursor.IsLastOwed(outcome.Position))
            await RecordSyncedAsync(pass, cursor => cursor.Advance(outcome));
        else
            Record(pass, cursor => cursor.Advance(outcome));
    }

    /// <summary>
    /// Records a step that can end the repair or a transfer. The margin then counts this node, and former owners may delete their copies,
    /// so the slivers must first survive a power failure. The steps in between need no sync, because the node still has blobs left.
    /// </summary>
    private async Task RecordSyncedAsync(RepairPass pass, Func<RepairCursor, RepairCursor> change)
    {
        await node.Store.FlushAsync();
        Record(pass, change);
    }

    private void Record(RepairPass pass, Func<RepairCursor, RepairCursor> change)
    {
        Update(cursor => _pass == pass ? change(cursor) : cursor);
        if (time.GetElapsedTime(_wokenAt) < WakeInterval)
            return;

        Job.Runner.RecordProgress();
        // Wake the follower so that it saves the cursor.
        _wokenAt = time.GetTimestamp();
        NodeDriver.TryWakeAsync(grains, node, logger).Ignore();
    }

    private static partial class Log
    {
        [LoggerMessage(4, LogLevel.Warning, "Node {Node} continues its repair (blobs done: {Done}, left: {Left}).")]
        public static partial void Resumed(ILogger logger, string node, long done, long left);

        [LoggerMessage(2, LogLevel.Information, "Node {Node} cannot repair everything yet, and will try again (blobs: {Count}).")]
        public static partial void Incomplete(ILogger logger, string node, long count, Exception failure);
    }
}
