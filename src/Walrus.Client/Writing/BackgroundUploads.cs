namespace Walrus.Client.Writing;

/// <summary>
/// Uploads that have their certificate and still serve the remaining nodes. Their number and memory are limited, so that a silent node
/// cannot starve new uploads. Safe for concurrent use.
/// </summary>
/// <param name="maxBytes">The limit for the slivers that they hold together.</param>
internal sealed class BackgroundUploads(long maxBytes)
{
    private const int MaxUploads = 64;

    private readonly Lock _gate = new();
    private int _count;
    private long _bytes;
    private TaskCompletionSource _evicted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the uploads that are in the background now have to stop.</summary>
    public Task Evicted => Volatile.Read(ref _evicted).Task;

    /// <summary>Admits an upload and keeps its slivers alive until <see cref="Leave"/>; false when there is no room.</summary>
    public bool TryEnter(SliverBatch slivers)
    {
        lock (_gate)
        {
            if (_count == MaxUploads || _bytes + slivers.Bytes > maxBytes)
                return false;
            _count++;
            _bytes += slivers.Bytes;
        }

        slivers.AddReference();
        return true;
    }

    /// <summary>An admitted upload no longer reads its slivers.</summary>
    public void Leave(SliverBatch slivers)
    {
        lock (_gate)
        {
            _count--;
            _bytes -= slivers.Bytes;
        }

        slivers.Dispose();
    }

    /// <summary>
    /// Stops them all, because an upload without a certificate needs their memory. The nodes that they leave out heal themselves.
    /// </summary>
    public void Evict() => Interlocked.Exchange(ref _evicted, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
}
