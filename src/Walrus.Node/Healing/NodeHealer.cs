using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Walrus.Client.Reading;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Queries;
using Walrus.Node.Healing.Compact;
using Walrus.Node.Lifecycle;
using Walrus.Node.Shards;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Healing;

/// <summary>Provides the healer for each storage node of this process.</summary>
internal sealed class NodeHealers(
    IGrainFactory grains, LedgerReplica replica, CommitteeDirectory committees,
    BlobRebuilder rebuilder, NetworkClock clock, ILogger<NodeHealer> logger)
{
    private readonly ConcurrentDictionary<string, NodeHealer> _healers = new(StringComparer.Ordinal);

    /// <summary>Gets or creates the healer for a node.</summary>
    public NodeHealer For(LocalNode node) =>
        _healers.GetOrAdd(node.Name, _ => new NodeHealer(node, grains, replica, committees, rebuilder, clock, logger));
}

/// <summary>
/// A bounded queue of individual blobs that a node lacks because of a missed upload or damage. They are healed outside the grains' turns,
/// and retried with backoff. Blobs that do not fit in the queue are left to the node's <see cref="NodeRepair"/>.
/// </summary>
internal sealed partial class NodeHealer(
    LocalNode node, IGrainFactory grains, LedgerReplica replica, CommitteeDirectory committees,
    BlobRebuilder rebuilder, NetworkClock clock, ILogger<NodeHealer> logger)
{
    internal const int Capacity = 1024;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(10);

    // A blob is usually certified while the publisher is still uploading this node's slivers.
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(3);

    // An attempt on an unrecoverable column blob downloads all its remaining columns, so the queue retries about one blob per interval.
    private static readonly TimeSpan LostBlobInterval = TimeSpan.FromSeconds(2);

    private static readonly ParallelOptions Concurrency = new() { MaxDegreeOfParallelism = RepairBudget.MaxBlobs };

    private static readonly TimeSpan TimerResolution = TimeSpan.FromMilliseconds(1);

    // This is later than any due time, so a blob that is added again during its recovery is processed again.
    private const long InProgress = long.MaxValue;

    private readonly Lock _lock = new();

    // Maps each blob to the timestamp at which it is due.
    private readonly Dictionary<BlobId, long> _backlog = [];
    private TaskCompletionSource _added = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private OnDemandJob? _job;

    /// <summary>
    /// The number of blobs that remain to be healed. During a repair, this includes the blobs that have not been checked yet.
    /// </summary>
    public int Backlog
    {
        get
        {
            lock (_lock)
                return int.CreateSaturating(_backlog.Count + node.Shards.Repair.BlobsLeft);
        }
    }

    internal OnDemandJob Job =>
        LazyInitializer.EnsureInitialized(ref _job, () => new("node_healing", node.Name, RunAsync, clock.Underlying, logger));

    internal CompactRecovery Recovery => rebuilder.Columns.Recovery;

    internal ColumnHandover Handover { get; } = new();

    internal long Healed => rebuilder.CountHealed(node);

    internal NodeRepair Repair { get; } = new(node, rebuilder, replica, grains, clock.Underlying, logger);

    /// <summary>Queues a newly certified blob for healing after the grace period.</summary>
    public void AddFresh(BlobId blob) => Add(blob, GracePeriod);

    /// <summary>Queues a blob for immediate healing.</summary>
    public void Add(BlobId blob) => Add(blob, TimeSpan.Zero);

    /// <summary>
    /// Queues a blob for immediate healing if it is from an earlier epoch, and for healing after the grace period otherwise.
    /// </summary>
    internal void AddByAge(BlobId blob) => Add(blob, replica.Read(machine => machine.MovesWithShards(blob)) ? TimeSpan.Zero : GracePeriod);

    /// <summary>
    /// Queues a blob for immediate healing. Returns false if the queue is full, in which case a later pass heals the blob.
    /// </summary>
    internal bool TryQueue(BlobId blob) => Add(blob, TimeSpan.Zero);

    /// <summary>Records in the shard table whether a shard lacks a blob. A missing blob is also queued for healing.</summary>
    internal void Recheck(ShardIndex shard, BlobId blob)
    {
        ShardRow row = node.Shards.Open(shard);
        lock (row.CheckLock)
        {
            // Mark the blob as missing before queuing it. Otherwise healing could finish first, and the mark would never be cleared.
            bool lacks = Lacks(shard, blob);
            if (lacks)
                row.AddMissing(blob);
            if (!lacks || !TryQueue(blob))
                row.RemoveMissing(blob);
        }
    }

    /// <summary>
    /// Lists the blobs that a node lacks among the first ones that were certified from the given position on. They reach the
    /// <see cref="Backlog"/> only when the node's follower has checked them.
    /// </summary>
    internal static IEnumerable<BlobId> ListMissing(
        LocalNode node, LedgerReplica replica, ulong from, IReadOnlyCollection<ShardIndex> shards) =>
        replica.ListCertified(from, ulong.MaxValue).Take(Capacity).Select(static blob => blob.BlobId)
            .Where(blob => !node.Store.HoldsAll(replica, blob, shards) || node.Store.HasUnsynced(blob));

    /// <summary>Processes the blobs that were certified since the last call. Only <c>NodeFollower</c> calls this.</summary>
    internal async Task FollowAsync()
    {
        if (node.Stopped)
            return;
        if (Job.Runner.Failure is not null)
            Job.Wake();
        await Repair.EndAbsenceAsync();
        foreach (CertifiedBlob blob in replica.ListCertified(Repair.Cursor.Followed, ulong.MaxValue))
        {
            // Certification needs only a quorum, so this node's slivers may still be on their way to its disk. Check the blob later.
            if (!node.Store.HoldsAll(replica, blob.BlobId, Repair.Cursor.Shards) || node.Store.HasUnsynced(blob.BlobId))
                AddByAge(blob.BlobId);
            Repair.MovePast(blob);
        }

        Repair.RecordCaughtUp();
    }

    /// <summary>
    /// Serializes the repair's progress and the queue of blobs to heal. The caller must then flush the sliver store before saving the
    /// returned bytes.
    /// </summary>
    internal byte[]? Save()
    {
        // Read the cursor before the queue. In the opposite order, a blob that is queued between the two reads would be missed.
        RepairCursor cursor = Repair.Cursor;
        return Repair.IsKnown ? ListQueued().Aggregate(cursor, static (saved, blob) => saved.Postpone(blob)).ToBytes() : null;
    }

    /// <summary>Records that a user has uploaded a blob in full, which ends its grace period.</summary>
    internal void RecordHeld(BlobId blob)
    {
        rebuilder.Budget.RecordUser();
        lock (_lock)
        {
            if (!_backlog.TryGetValue(blob, out long due) || due == InProgress)
                return;
            if (due > clock.GetTimestamp() && node.Shards.Lacking(blob).Length == 0)
                _backlog.Remove(blob);
            else
                _added.TrySetResult();
        }
    }

    /// <summary>
    /// Counts a read as user traffic, but only if this node is under repair. Reads on other nodes in this process may come from the repair
    /// itself.
    /// </summary>
    internal void RecordRead()
    {
        if (node.Shards.Repair.BlobsLeft > 0)
            rebuilder.Budget.RecordUser();
    }

    /// <summary>Lists the certified blobs in the queue.</summary>
    internal IEnumerable<RepairRange> ListQueued()
    {
        BlobId[] queued;
        lock (_lock)
            queued = [.. _backlog.Keys];
        return queued.Select(FindPosition).OfType<ulong>().Order().Select(RepairRange.Of);
    }

    private ulong? FindPosition(BlobId blob) => replica.Read(machine => machine.FindBlob(blob)?.CertifiedPosition);

    private bool Add(BlobId blob, TimeSpan delay)
    {
        if (TryEnqueue(blob, DueAfter(delay)))
            return true;
        if (FindPosition(blob) is { } position)
            Repair.Postpone(position);
        return false;
    }

    private long DueAfter(TimeSpan delay) => clock.GetTimestamp() + (long)(delay.TotalSeconds * clock.TimestampFrequency);

    private bool TryEnqueue(BlobId blob, long due)
    {
        lock (_lock)
        {
            bool isQueued = _backlog.TryGetValue(blob, out long known);
            if (isQueued ? known <= due : _backlog.Count >= Capacity)
                return isQueued;
            _backlog[blob] = due;
            _added.TrySetResult();
            Job.Wake();
            return true;
        }
    }

    private async Task RunAsync()
    {
        Backoff backoff = new(FirstPause, MaxPause, clock.Underlying);
        while (NextTurn() is { } turn)
        {
            int healed = 0;
            IEnumerable<BlobId> weakestFirst =
                turn.Due.OrderBy(blob => EncodingSizes.WeakestFirst.IndexOf(replica.Read(machine => machine.EncodingOf(blob))));
            await Parallel.ForEachAsync(weakestFirst, Concurrency, async (blob, _) =>
            {
                if (await TryHealAsync(blob))
                    Interlocked.Increment(ref healed);
            });
            if (healed > 0)
            {
                // Wake the node so that it saves its cursor.
                await NodeDriver.TryWakeAsync(grains, node, logger);
                Job.Runner.RecordProgress();
                backoff.Reset();
                continue;
            }

            Task pause = turn.Due.Count == 0 ? Task.Delay(turn.Wait, clock.Underlying) : backoff.PauseAsync(CancellationToken.None);
            await Task.WhenAny(turn.Added, pause);
        }
    }

    /// <summary>
    /// Returns the due blobs and the delay until the next one. Returns null, which ends the loop, when the queue is empty.
    /// </summary>
    private Turn? NextTurn()
    {
        lock (_lock)
        {
            if (_backlog.Count == 0 || rebuilder.Budget.IsStopped)
                return null;
            _added = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            long now = clock.GetTimestamp();
            List<BlobId> due = [.. _backlog.Where(entry => entry.Value <= now).Select(static entry => entry.Key)];
            double wait = (_backlog.Values.Min() - now) / (double)clock.TimestampFrequency;
            return new Turn(due, TimeSpan.FromSeconds(Math.Max(wait, 0)) + TimerResolution, _added.Task);
        }
    }

    /// <summary>Returns true if the blob is healed, or if nobody misses it.</summary>
    private async Task<bool> TryHealAsync(BlobId blob)
    {
        if (node.Stopped)
            return false;
        Begin(blob);
        Attempt attempt = await TryAsync(blob);
        End(blob, attempt);
        return attempt == Attempt.Healed;
    }

    private void Begin(BlobId blob)
    {
        lock (_lock)
            _backlog[blob] = InProgress;
    }

    private void End(BlobId blob, Attempt attempt)
    {
        lock (_lock)
        {
            if (_backlog.GetValueOrDefault(blob) != InProgress)
                return;
            if (attempt == Attempt.Healed)
                _backlog.Remove(blob);
            else
                _backlog[blob] = DueAfter(attempt == Attempt.Unrecoverable ? _backlog.Count * LostBlobInterval : TimeSpan.Zero);
        }
    }

    private async Task<Attempt> TryAsync(BlobId blob)
    {
        try
        {
            await HealAsync(blob);
            return Attempt.Healed;
        }
        catch (Exception exception)
        {
            Log.NotHealed(logger, node.Name, blob, exception);
            return rebuilder.AreColumnsLost(blob, exception) ? Attempt.Unrecoverable : Attempt.Failed;
        }
    }

    private async Task HealAsync(BlobId blob)
    {
        try
        {
            if (IsCertified(blob))
                await rebuilder.RebuildAsync(node, blob);
        }
        catch (Exception exception)
        {
            if (exception is BlobUnavailableException loss && await rebuilder.MayGiveUpAsync(node, loss, Repair.Restored))
            {
                Array.ForEach(node.Shards.Lacking(blob), shard => node.Shards.Open(shard).RemoveMissing(blob));
                return;
            }

            UpdateShardTable(blob, isSynced: false);
            throw;
        }

        UpdateShardTable(blob, isSynced: true);
    }

    /// <summary>
    /// Rechecks the shards for which the table and the store disagree about a blob. What a failed attempt has stored is not synced, so it
    /// completes no shard.
    /// </summary>
    private void UpdateShardTable(BlobId blob, bool isSynced)
    {
        ShardIndex[] listed = node.Shards.Lacking(blob);
        ShardIndex[] lacking = IsCertified(blob) ? node.Store.ListIncompleteShards(replica, blob, committees.ShardsOf(node.Name)) : [];
        IEnumerable<ShardIndex> completed = isSynced ? listed.Except(lacking) : [];
        foreach (ShardIndex shard in completed.Concat(lacking.Except(listed)))
            Recheck(shard, blob);
    }

    private bool Lacks(ShardIndex shard, BlobId blob) => committees.Current.HolderOf(shard).Name == node.Name
        && node.Store.ListIncompleteShards(replica, blob, [shard]).Length > 0
        && IsCertified(blob);

    private bool IsCertified(BlobId blob) => replica.Read(machine => machine.IsCertified(blob));

    private enum Attempt
    {
        Healed,
        Failed,
        Unrecoverable,
    }

    private readonly record struct Turn(List<BlobId> Due, TimeSpan Wait, Task Added);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Information, "Node {Node} cannot rebuild its part of blob {Blob} yet.")]
        public static partial void NotHealed(ILogger logger, string node, BlobId blob, Exception failure);
    }
}
