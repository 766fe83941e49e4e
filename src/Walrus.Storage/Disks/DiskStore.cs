using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;
using Walrus.Storage.Slivers;

namespace Walrus.Storage.Disks;

/// <summary>One node's store on one disk, and that disk's condition.</summary>
internal sealed class DiskStore(string folder, ISliverStore store, TimeProvider time)
{
    /// <summary>How long a disk is skipped for new blobs after it has rejected a write.</summary>
    public static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);

    private volatile string? _readOnlyReason = store.GetStatistics().Unwritable;
    private volatile Refusal? _refusal;

    private sealed record Refusal(string Reason, bool IsForSpace, long Timestamp);

    public string Folder => folder;

    public ISliverStore Store => store;

    /// <summary>Tracks the calls of all stores on this disk.</summary>
    public DiskMonitor Monitor { get; init; } = new(DiskMonitor.DefaultHangTimeout);

    /// <summary>Whether this store's blobs must be moved to the node's other disks.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>Whether the disk was temporarily offline, so that the node may have rebuilt its blobs on other disks.</summary>
    public bool MayHaveDuplicates { get; set; }

    /// <summary>The space available for new blobs, in bytes, as last measured.</summary>
    public long Room { get; set; }

    /// <summary>The failure that took the store out of service. Null if it is in service, or was removed because it is empty.</summary>
    public string? Failure { get; set; }

    public bool IsReadOnly => _readOnlyReason is not null;

    public bool IsFull => Room <= 0 || RecentRefusal is { IsForSpace: true };

    /// <summary>The reason why writes fail, or null if they succeed or fail only for lack of space.</summary>
    public string? WriteError => _readOnlyReason ?? (_refusal is { IsForSpace: false } refusal ? refusal.Reason : null);

    public bool TakesNewBlobs => !IsLeaving && !IsReadOnly && Room > 0 && RecentRefusal is null;

    private Refusal? RecentRefusal => _refusal is { } last && time.GetElapsedTime(last.Timestamp) < RetryPause ? last : null;

    /// <summary>Whether the store has any data for the blob, even if only its end epoch.</summary>
    public bool Knows(BlobId blob) => store.ContainsMetadata(blob) || store.FindEnd(blob) is not null || store.ListSlivers(blob).Count > 0;

    /// <summary>Waits while earlier reads from the disk are slow to complete.</summary>
    /// <exception cref="StoreUnreachableException">The disk is not responding.</exception>
    public async ValueTask WaitToReadAsync(CancellationToken cancellationToken)
    {
        if (!await Monitor.WaitUntilResponsiveAsync(FileAccess.Read, cancellationToken))
            throw new StoreUnreachableException($"The disk of {folder} does not respond.");
    }

    /// <summary>Waits while earlier calls to the disk are slow to complete.</summary>
    /// <exception cref="StoreUnwritableException">The disk is not responding.</exception>
    public async ValueTask WaitToWriteAsync(CancellationToken cancellationToken)
    {
        if (!await Monitor.WaitUntilResponsiveAsync(FileAccess.Write, cancellationToken))
            throw new StoreUnwritableException(folder, "its disk does not respond");
    }

    /// <summary>Makes the disk read-only until the next start.</summary>
    public void StopWrites(string reason) => _readOnlyReason = reason;

    public void RecordRefusal(StoreUnwritableException error) =>
        _refusal = new Refusal(error.Message, error.InnerException is { } cause && DiskFull.Is(cause), time.GetTimestamp());

    /// <summary>
    /// Clears the last write error if the store reports that it is writable. A successful put does not prove that, because a put of
    /// existing data always succeeds.
    /// </summary>
    public void RecordSuccess()
    {
        if (_refusal is not null && store.GetStatistics().Unwritable is null)
            _refusal = null;
    }
}
