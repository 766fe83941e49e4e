using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Pending;

/// <summary>
/// Buffers verified metadata and slivers until their blobs are registered or abandoned (HTTP API 7.2). This class is thread-safe.
/// </summary>
/// <param name="options">The size and time limits.</param>
/// <param name="store">Writes a registered blob to the store.</param>
internal sealed class PendingUploads(PendingUploadOptions options, Func<PendingBlob, Task> store)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<BlobId, PendingBlob> _blobs = [];
    private int _slivers;
    private long _bytes;

    /// <summary>How long a blob may wait for its registration. Zero disables buffering.</summary>
    public TimeSpan Retention => options.Retention;

    public PendingBlob? Find(BlobId blob)
    {
        lock (_gate)
            return _blobs.GetValueOrDefault(blob);
    }

    public bool Contains(SliverKey key)
    {
        lock (_gate)
            return _blobs.TryGetValue(key.Blob, out PendingBlob? pending) && pending.Slivers.ContainsKey(key);
    }

    /// <summary>Buffers the metadata of a blob. Returns false if it is already buffered.</summary>
    /// <exception cref="StorageNodeRefusalException">The buffer is full (CacheSaturated).</exception>
    public bool TryAdd(VerifiedBlobMetadata metadata, ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            if (_blobs.ContainsKey(metadata.BlobId))
                return false;
            Take(_blobs.Count < options.Blobs, bytes.Length);
            _blobs[metadata.BlobId] = new PendingBlob(metadata, bytes.ToArray());
            return true;
        }
    }

    /// <summary>Buffers a sliver. Returns false if its blob is no longer pending.</summary>
    /// <exception cref="StorageNodeRefusalException">The buffer is full (CacheSaturated).</exception>
    public bool TryAdd(SliverKey key, ReadOnlySpan<byte> sliver)
    {
        lock (_gate)
        {
            if (!_blobs.TryGetValue(key.Blob, out PendingBlob? pending) || pending.Storing is not null)
                return false;
            if (pending.Slivers.ContainsKey(key))
                return true;
            Take(_slivers < options.Slivers, sliver.Length);
            pending.Slivers[key] = sliver.ToArray();
            _slivers++;
            return true;
        }
    }

    /// <exception cref="StorageNodeRefusalException">The sliver is too large to buffer (SliverTooLarge).</exception>
    public void RequireLength(int sliver)
    {
        if (sliver > options.LongestSliver)
            throw new StorageNodeRefusalException(
                StorageNodeReason.SliverTooLarge,
                $"a sliver of {sliver} bytes cannot be buffered before registration: the limit is {options.LongestSliver}");
    }

    /// <summary>
    /// Stores a blob once for all callers, and then removes it from the buffer. A failure can be retried until the blob is abandoned.
    /// </summary>
    public Task StoreAsync(BlobId blob)
    {
        lock (_gate)
            return _blobs.TryGetValue(blob, out PendingBlob? pending) ? pending.Storing ??= StoreAsync(pending) : Task.CompletedTask;
    }

    /// <summary>Removes a blob from the buffer, immediately or after a running write completes.</summary>
    public void GiveUp(BlobId blob)
    {
        lock (_gate)
        {
            if (!_blobs.TryGetValue(blob, out PendingBlob? pending))
                return;
            pending.IsGivenUp = true;
            if (pending.Storing is null)
                Forget(pending);
        }
    }

    private async Task StoreAsync(PendingBlob pending)
    {
        // Yield so that the write does not run under the caller's lock.
        await Task.Yield();
        bool isStored = false;
        try
        {
            await store(pending);
            isStored = true;
        }
        finally
        {
            lock (_gate)
            {
                pending.Storing = null;
                if (isStored || pending.IsGivenUp)
                    Forget(pending);
            }
        }
    }

    private void Take(bool isPlaceFree, int bytes)
    {
        if (!isPlaceFree || _bytes + bytes > options.Bytes)
            throw new StorageNodeRefusalException(
                StorageNodeReason.CacheSaturated,
                "this node cannot buffer more uploads of unregistered blobs; register the blob first");
        _bytes += bytes;
    }

    private void Forget(PendingBlob pending)
    {
        _blobs.Remove(pending.Metadata.BlobId);
        _slivers -= pending.Slivers.Count;
        _bytes -= pending.Bytes;
    }
}
