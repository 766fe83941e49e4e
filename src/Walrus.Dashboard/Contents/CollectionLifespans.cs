using System.Collections.Concurrent;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Dashboard.Contents;

/// <summary>
/// Finds how long collections last. A collection ends with its earliest part, and only its root blob lists the parts, so this reads each
/// root once and remembers the list.
/// </summary>
internal sealed class CollectionLifespans(LedgerReplica replica, BlobContents contents) : IDisposable
{
    private const int MaxCollections = 2000, MaxBlobs = 500_000, ReadsAtOnce = 4;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<BlobId, Known> _known = new();
    private readonly SemaphoreSlim _reads = new(ReadsAtOnce);

    /// <summary>Returns the lifespan as of this block or a later one. A large collection is looked up only once per epoch.</summary>
    public async Task<Lifespan> FindAsync(BlobId collection, LedgerHead head, CancellationToken cancellationToken)
    {
        Lifespan root = Lifespan.Read(replica, [collection]);
        if (root.Ends is null)
            return root;
        if (!_known.TryGetValue(collection, out Known? known) || known.IsDueForRetry)
            known = await ReadAsync(collection, cancellationToken);
        if (known.Parts is not (var blobs, var isPrivate))
            return root with { IsOfRootOnly = true };
        if (known.Last is var (seen, last) && !Lifespan.IsOutdated(seen, head, blobs.Length))
            return last;

        Lifespan lifespan = Lifespan.Read(replica, blobs) with { IsPrivate = isPrivate };
        _known.TryUpdate(collection, known with { Last = (head, lifespan) }, known);
        return lifespan;
    }

    public void Dispose() => _reads.Dispose();

    private async Task<Known> ReadAsync(BlobId collection, CancellationToken cancellationToken)
    {
        await _reads.WaitAsync(cancellationToken);
        try
        {
            Known known = new(await contents.ListPartsAsync(collection, cancellationToken), TimeProvider.System.GetTimestamp());
            if (_known.Count >= MaxCollections || _known.Values.Sum(static other => other.Parts?.Blobs.Length ?? 0) >= MaxBlobs)
                _known.Clear();
            return _known[collection] = known;
        }
        finally
        {
            _reads.Release();
        }
    }

    /// <param name="Parts">The collection's blobs, or null if its root could not be read.</param>
    /// <param name="ReadAt">The timestamp of that read.</param>
    private sealed record Known(CollectionParts? Parts, long ReadAt)
    {
        public (LedgerHead Head, Lifespan Lifespan)? Last { get; init; }

        public bool IsDueForRetry => Parts is null && TimeProvider.System.GetElapsedTime(ReadAt) > RetryPause;
    }
}
