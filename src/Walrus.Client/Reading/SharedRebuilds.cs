using Walrus.Client.Buffers;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Reading;

/// <summary>A blob that was decoded whole, with the memory that it takes.</summary>
internal sealed class RebuiltBlob(NativeBlobTarget bytes, MemoryLease lease) : IDisposable
{
    public NativeBlobTarget Bytes => bytes;

    public void Dispose()
    {
        bytes.Dispose();
        lease.Dispose();
    }
}

/// <summary>
/// With more than a third of the shards gone, any missing row costs the whole blob. Download tools and video players ask for its other
/// ranges at once or soon after, so those reads share one rebuild. Safe for concurrent use.
/// </summary>
internal sealed class SharedRebuilds(MemoryBudget memory, TimeProvider time)
{
    /// <summary>How long a blob is kept after its last read.</summary>
    public static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(5);

    /// <summary>Smaller blobs cost too little to keep.</summary>
    public const int MinBlobBytes = 3 << 19;

    // Idle blobs beyond this size are dropped, except for the latest.
    private const long MaxIdleBytes = 96 << 20;

    private readonly Lock _gate = new();
    private readonly Dictionary<(BlobId Blob, bool IsVerified), Share> _shares = [];
    private readonly List<Share> _idle = [];

    /// <inheritdoc cref="MemoryBudget.IsAmple"/>
    public bool IsMemoryAmple => memory.IsAmple;

    /// <summary>Joins a finished rebuild. A running one may fail or take long, and this read may not need it.</summary>
    public Share? TryJoinFinished(BlobId blob, bool skipsRoots)
    {
        lock (_gate)
            return Find(blob, skipsRoots) is { Blob.IsCompletedSuccessfully: true } share ? Enter(share) : null;
    }

    /// <summary>Joins the rebuild of this blob, or else starts one. It runs for as long as any reader waits for it.</summary>
    public Share Join(BlobId blob, bool skipsRoots, Func<CancellationToken, Task<RebuiltBlob>> rebuild, out bool hasStarted)
    {
        lock (_gate)
        {
            Share? share = Find(blob, skipsRoots);
            hasStarted = share is null;
            return share is null ? _shares[(blob, !skipsRoots)] = new Share((blob, !skipsRoots), rebuild) : Enter(share);
        }
    }

    /// <summary>Ends one reader's use. A rebuild that has failed is not joined again.</summary>
    public async ValueTask LeaveAsync(Share share)
    {
        lock (_gate)
        {
            bool isWanted = share.Blob.IsCompletedSuccessfully && !memory.HasWaiters;
            if (--share.Readers == 0 && isWanted)
            {
                Keep(share);
                return;
            }

            if (share.Readers == 0 || share.Blob.IsFaulted)
                Forget(share);
            if (share.Readers > 0)
                return;
        }

        await share.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Takes memory for a read. Idle blobs give theirs back rather than make it wait.</summary>
    public ValueTask<MemoryLease> TakeMemoryAsync(long bytes, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (memory.TryTake(bytes) is { } lease)
            return new(lease);
        lock (_gate)
        {
            // Queued first, so that no blob becomes idle unnoticed.
            ValueTask<MemoryLease> waiting = memory.TakeInTurnAsync(bytes, wait, cancellationToken);
            while (_idle is [var oldest, ..])
                Drop(oldest);
            return waiting;
        }
    }

    /// <summary>A read that skips roots takes a verified rebuild too.</summary>
    private Share? Find(BlobId blob, bool skipsRoots) =>
        _shares.GetValueOrDefault((blob, true)) ?? (skipsRoots ? _shares.GetValueOrDefault((blob, false)) : null);

    private Share Enter(Share share)
    {
        if (share.Readers++ == 0)
            _idle.Remove(share);
        return share;
    }

    private void Keep(Share share)
    {
        _idle.Add(share);
        while (_idle.Count > 1 && _idle.Sum(static idle => idle.Blob.Result.Bytes.Length) > MaxIdleBytes)
            Drop(_idle[0]);
        share.Expiry?.Dispose();
        using (ExecutionContext.SuppressFlow())
            share.Expiry = time.CreateTimer(_ => Expire(share), state: null, IdleTime, Timeout.InfiniteTimeSpan);
    }

    private void Expire(Share share)
    {
        lock (_gate)
        {
            if (_idle.Contains(share))
                Drop(share);
        }
    }

    private void Drop(Share idle)
    {
        _idle.Remove(idle);
        Forget(idle);
        idle.Free();
    }

    private void Forget(Share share)
    {
        if (_shares.GetValueOrDefault(share.Key) == share)
            _shares.Remove(share.Key);
    }

    /// <summary>One rebuild and its readers.</summary>
    internal sealed class Share : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = new();

        public Share((BlobId, bool) key, Func<CancellationToken, Task<RebuiltBlob>> rebuild) =>
            (Key, Blob) = (key, Task.Run(() => rebuild(_stop.Token)));

        public (BlobId, bool) Key { get; }

        public Task<RebuiltBlob> Blob { get; }

        public int Readers { get; set; } = 1;

        public ITimer? Expiry { get; set; }

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync().ConfigureAwait(false);
            await ((Task)Blob).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Free();
        }

        /// <summary>Gives everything back, once the rebuild has ended.</summary>
        public void Free()
        {
            Expiry?.Dispose();
            _stop.Dispose();
            if (Blob.IsCompletedSuccessfully)
                Blob.Result.Dispose();
        }
    }
}
