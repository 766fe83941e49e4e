using Walrus.Client.Buffers;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Reading;

/// <summary>A fully decoded blob, with its memory lease.</summary>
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
/// Lets range reads of a blob share one rebuild. If more than a third of the shards are unavailable, any missing row requires rebuilding
/// the whole blob, and download tools and video players request other ranges at the same time or soon after. This class is thread-safe.
/// </summary>
internal sealed class SharedRebuilds(MemoryBudget memory, TimeProvider time)
{
    /// <summary>How long a blob is kept after its last read.</summary>
    public static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(5);

    /// <summary>The minimum blob size for sharing a rebuild. Smaller blobs are cheap to rebuild.</summary>
    public const int MinBlobBytes = 3 << 19;

    // The maximum total size of idle blobs. The most recent blob is kept even if it exceeds this size.
    private const long MaxIdleBytes = 96 << 20;

    private readonly Lock _gate = new();
    private readonly Dictionary<(BlobId Blob, bool IsVerified), Share> _shares = [];
    private readonly List<Share> _idle = [];

    /// <inheritdoc cref="MemoryBudget.IsAmple"/>
    public bool IsMemoryAmple => memory.IsAmple;

    /// <inheritdoc cref="MemoryBudget.TotalBytes"/>
    public long MemoryBytes => memory.TotalBytes;

    /// <summary>Joins a rebuild only if it has finished. A running rebuild may fail or be slow, and this read may not need it.</summary>
    public Share? TryJoinFinished(BlobId blob, bool skipsRoots)
    {
        lock (_gate)
            return Find(blob, skipsRoots) is { Blob.IsCompletedSuccessfully: true } share ? Enter(share) : null;
    }

    /// <summary>Joins the blob's rebuild, or starts one. The rebuild continues as long as any reader is waiting for it.</summary>
    public Share Join(BlobId blob, bool skipsRoots, Func<CancellationToken, Task<RebuiltBlob>> rebuild, out bool hasStarted)
    {
        lock (_gate)
        {
            Share? share = Find(blob, skipsRoots);
            hasStarted = share is null;
            return share is null ? _shares[(blob, !skipsRoots)] = new Share((blob, !skipsRoots), rebuild) : Enter(share);
        }
    }

    /// <summary>Releases one reader's reference. A failed rebuild is removed, so that no other reader joins it.</summary>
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

    /// <summary>Takes memory for a read. If the read has to wait, idle blobs are evicted to free memory.</summary>
    public ValueTask<MemoryLease> TakeMemoryAsync(long bytes, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (memory.TryTake(bytes) is { } lease)
            return new(lease);
        lock (_gate)
        {
            // Queue the request first, so that a blob that becomes idle from now on sees a waiter and is freed.
            ValueTask<MemoryLease> waiting = memory.TakeInTurnAsync(bytes, wait, cancellationToken);
            while (_idle is [var oldest, ..])
                Drop(oldest);
            return waiting;
        }
    }

    /// <summary>Finds a rebuild. A read that skips Merkle root checks can also use a verified rebuild.</summary>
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

        /// <summary>Releases all resources. The rebuild must have ended.</summary>
        public void Free()
        {
            Expiry?.Dispose();
            _stop.Dispose();
            if (Blob.IsCompletedSuccessfully)
                Blob.Result.Dispose();
        }
    }
}
