using Microsoft.Extensions.Logging;
using Walrus.Client.Reading;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Queries;
using Walrus.Node.Shards;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Healing;

/// <summary>One pass over a range of certified blobs. It heals blobs concurrently, and reports their outcomes in order.</summary>
internal sealed partial class RepairPass(
    LocalNode node, RepairRange range, NodeRepair repair, BlobRebuilder rebuilder, LedgerReplica replica, TimeProvider time, ILogger logger)
{
    /// <summary>The maximum number of blobs between the cursor and the most recently started blob.</summary>
    public const int Window = 2 * RepairBudget.MaxBlobs;

    // Each attempt on an unrecoverable blob downloads its remaining slivers, so the pass rests this many times as long as it worked.
    private const int RestFactor = 10;

    // The pause after a pass, for each complete blob that it checked. Millions of complete blobs may lie between blobs that keep failing.
    private static readonly TimeSpan RestPerCompleteBlob = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan TimeSlice = TimeSpan.FromMinutes(5);

    private readonly long _startedAt = time.GetTimestamp();
    private readonly Backoff _backoff = CreateBackoff(time);
    private volatile bool _isAbandoned;
    private int _failuresInARow;
    private long _complete;
    private long _completeInSparseRange;
    private long _restedAt = time.GetTimestamp();
    private bool _isRetryFutile;

    /// <summary>The exception from the most recent blob that failed.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Whether every blob that failed is unrecoverable.</summary>
    public bool HasOnlyLosses { get; private set; } = true;

    /// <summary>Whether the pass ended early to let more urgent ranges run.</summary>
    public bool IsSuspended { get; private set; }

    /// <summary>The minimum time before the failed blobs are retried.</summary>
    public TimeSpan Rest => _completeInSparseRange * RestPerCompleteBlob + RestAfterLosses;

    public bool IsInterrupted => _isAbandoned || node.Stopped || rebuilder.Budget.IsStopped;

    private TimeSpan RestAfterLosses => range is { IsLost: true, HasColumns: true }
        ? new TimeSpan(Math.Min(RestFactor * time.GetElapsedTime(_restedAt).Ticks, TimeSlice.Ticks))
        : TimeSpan.Zero;

    public static Backoff CreateBackoff(TimeProvider time) => new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(10), time);

    public void Abandon() => _isAbandoned = true;

    /// <summary>Heals the blobs of the range, and returns whether it reached the end of the range.</summary>
    public async Task<bool> RunAsync(Func<BlobOutcome, Task> report)
    {
        Queue<Task<BlobOutcome>> started = new();
        using IEnumerator<CertifiedBlob> blobs = replica.ListCertified(range.From, range.Until, range.HasColumns).GetEnumerator();
        while (!IsInterrupted)
        {
            bool hasRoom = started.Count == 0 || (started.Count < Window && !started.Peek().IsCompleted);
            IsSuspended |= HasUrgentWorkWaiting();
            if (hasRoom && !IsSuspended && blobs.MoveNext())
                started.Enqueue(VisitAsync(blobs.Current));
            else if (started.TryDequeue(out Task<BlobOutcome>? oldest))
                await ReportAsync(await oldest, report);
            else
                return !IsSuspended;
        }

        await Task.WhenAll(started);
        return false;
    }

    /// <summary>Unrecoverable blobs must not delay other blobs, and a long pass must not delay the retry of weaker blobs.</summary>
    private bool HasUrgentWorkWaiting()
    {
        if (_isRetryFutile)
            return repair.Cursor.CanProgress;
        return time.GetElapsedTime(_startedAt) > TimeSlice
            && repair.Cursor.Later.Exists(later => later.Encoding?.IsWeakerThan(range.Encoding ?? EncodingType.RS2) == true);
    }

    private async Task ReportAsync(BlobOutcome outcome, Func<BlobOutcome, Task> report)
    {
        if (IsInterrupted)
            return;
        await report(outcome);
        if (outcome.WasComplete)
        {
            _completeInSparseRange += range.IsSparse ? 1 : 0;
            if (++_complete % Window == 0)
                await rebuilder.Budget.GiveWayAsync();
        }
        else if (outcome.Failure is null)
        {
            _failuresInARow = 0;
            _backoff.Reset();
        }
        else
        {
            Failure = outcome.Failure;
            HasOnlyLosses &= outcome.IsLost;
            bool isNewLoss = outcome.IsLost && !range.IsLost;
            if (isNewLoss || ++_failuresInARow % Window != 0)
                return;

            _isRetryFutile = range.IsLost && outcome.IsLost;
            if (_isRetryFutile && repair.Cursor.CanProgress)
                return;

            // The other nodes or the disk are unavailable. The pass continues anyway, because these blobs may be permanently lost.
            Log.Failing(logger, node.Name, _failuresInARow, Failure);
            Task rest = repair.NewWork.WaitAsync(RestAfterLosses, time);
            await _backoff.PauseAsync(CancellationToken.None);
            await rest.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            _restedAt = time.GetTimestamp();
        }
    }

    private async Task<BlobOutcome> VisitAsync(CertifiedBlob certified)
    {
        BlobId blob = certified.BlobId;
        BlobOutcome outcome = new(certified.Position);
        try
        {
            if (range.Encoding is { } wanted && EncodingOf(blob) != wanted)
                return outcome with { WasComplete = true, IsOutOfScope = true };
            // The ledger still lists ended blobs until gradual expiry has removed them.
            if (node.Store.HoldsAll(replica, blob, repair.Cursor.Shards) || !IsCertified(blob))
                return outcome with { WasComplete = true };
            outcome = outcome with { Lacking = node.Store.ListIncompleteShards(replica, blob, repair.Cursor.Shards) };
            if (await CompleteAsync(blob) is not { } rebuilt)
                return new BlobOutcome(certified.Position);
            if (node.Store.HoldsAll(replica, blob, repair.Cursor.Shards) || !IsCertified(blob))
                return outcome with { Lacking = rebuilt };
            return outcome with { Failure = new IOException($"Blob {blob} is still incomplete after its repair.") };
        }
        catch (Exception exception)
        {
            if (IsInterrupted)
                return outcome with { Failure = exception };
            if (!IsCertified(blob))
                return new BlobOutcome(certified.Position);
            return outcome with
            {
                Failure = exception,
                IsLost = rebuilder.AreColumnsLost(blob, exception) || rebuilder.ShowsLoss(exception, repair.Restored, node),
                RetryScope = EncodingOf(blob).HasColumns() ? RepairRange.ScopeOf(EncodingOf(blob)) : RepairScope.All,
            };
        }
    }

    /// <summary>Returns the rebuilt shards, or null if the blob is lost and nothing needs it.</summary>
    private async Task<IReadOnlyList<ShardIndex>?> CompleteAsync(BlobId blob)
    {
        try
        {
            return await Task.Run(() => rebuilder.CompleteAsync(node, blob, CancellationToken.None));
        }
        catch (BlobUnavailableException exception)
        {
            if (await rebuilder.MayGiveUpAsync(node, exception, repair.Restored))
                return null;
            throw;
        }
    }

    private EncodingType EncodingOf(BlobId blob) => replica.Read(machine => machine.EncodingOf(blob));

    private bool IsCertified(BlobId blob) => replica.Read(machine => machine.IsCertified(blob));

    private static partial class Log
    {
        [LoggerMessage(3, LogLevel.Information, "Node {Node} has failed to repair {Count} blobs in a row, and slows down.")]
        public static partial void Failing(ILogger logger, string node, int count, Exception failure);
    }
}
