using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers;

/// <summary>An entry that is stored as an Azure blob.</summary>
/// <param name="Length">The length of the payload in bytes.</param>
/// <param name="Tag">The blob's ETag, which identifies this version of it.</param>
internal sealed record AzureHeld(int Length, ETag Tag)
{
    /// <summary>Creates an instance from the blob's properties.</summary>
    public static AzureHeld Of(long blobLength, ETag tag) =>
        new((int)Math.Clamp(blobLength - LogRecordHeader.Length, 0, SliverStoreLimits.PayloadBytesMax), tag);
}

/// <summary>The contents of one store: its id, its Azure blobs, and an in-memory index of them.</summary>
internal sealed class AzureHoldings(BlobContainerClient container, string prefix, Guid storeId)
{
    private readonly Lock _writer = new();
    private readonly ExpiryIndex _ends = new();
    private long _liveBytes;

    public Guid StoreId { get; } = storeId;

    /// <summary>The naming scheme of the store's Azure blobs.</summary>
    public AzureNames Names { get; } = new(prefix, storeId);

    /// <summary>The entries in Azure.</summary>
    public AzureEntries Entries { get; } = new(container, new AzureNames(prefix, storeId), storeId);

    /// <summary>The in-memory index of the entries.</summary>
    public EntryIndex<AzureHeld> Index { get; } = new();

    /// <summary>The total size of the stored payloads.</summary>
    public long LiveBytes => Interlocked.Read(ref _liveBytes);

    /// <summary>Loads the index by listing the store's blobs in the container.</summary>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        await foreach (BlobItem item in container.GetBlobsAsync(BlobTraits.None, BlobStates.None, Names.Everything, cancellationToken))
        {
            if (Names.TryParseEntry(item.Name, out EntryKey key))
                TryAdd(key, AzureHeld.Of(item.Properties.ContentLength!.Value, item.Properties.ETag!.Value));
            else if (Names.TryParseEnd(item.Name, out Epoch end, out BlobId blob))
                SetEnd(blob, end);
        }
    }

    /// <summary>Adds an entry to the index. Returns false if it already exists.</summary>
    public bool TryAdd(EntryKey key, AzureHeld held)
    {
        lock (_writer)
        {
            if (Index.Contains(key))
                return false;
            Index.Set(key, held);
            _liveBytes += held.Length;
            return true;
        }
    }

    /// <summary>Removes an entry from the index. If <paramref name="expected"/> is given, the entry must still match it.</summary>
    public bool TryRemove(EntryKey key, AzureHeld? expected = null)
    {
        lock (_writer)
        {
            if (!Index.TryFind(key, out AzureHeld? held) || expected is not null && held != expected)
                return false;
            Index.TryRemove(key, out _);
            _liveBytes -= held.Length;
            return true;
        }
    }

    /// <summary>Adds or replaces the index entry for a blob that was just written.</summary>
    public void Set(EntryKey key, AzureHeld held)
    {
        lock (_writer)
        {
            _liveBytes += held.Length - (Index.TryFind(key, out AzureHeld? known) ? known.Length : 0);
            Index.Set(key, held);
        }
    }

    /// <summary>Returns a blob's end epoch.</summary>
    public Epoch? FindEnd(BlobId blob)
    {
        lock (_writer)
            return _ends.Find(blob);
    }

    /// <summary>Sets a blob's end epoch.</summary>
    public void SetEnd(BlobId blob, Epoch end)
    {
        lock (_writer)
            _ends.Set(blob, end);
    }

    /// <summary>Removes a blob's end epoch.</summary>
    public void RemoveEnd(BlobId blob)
    {
        lock (_writer)
            _ends.Remove(blob);
    }

    /// <inheritdoc cref="IEndIndex.ListEnded"/>
    public List<RecordedEnd> ListEnded(Epoch now, RecordedEnd? after, int limit)
    {
        lock (_writer)
            return _ends.ListEnded(now, after, limit);
    }

    /// <summary>Lists the blobs that expire at or before the start of this epoch.</summary>
    public List<BlobId> ListExpired(Epoch now)
    {
        lock (_writer)
            return _ends.ListExpired(now);
    }
}
