using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>The end epoch that a store has recorded for a blob. The blob may have been renewed since.</summary>
internal readonly record struct RecordedEnd(Epoch End, BlobId Blob);

/// <summary>A store that can find blobs by end epoch without scanning all blobs.</summary>
internal interface IEndIndex
{
    /// <summary>
    /// Lists one page of the blobs whose recorded end epoch is <paramref name="now"/> or earlier. A short page is the last.
    /// </summary>
    IReadOnlyList<RecordedEnd> ListEnded(Epoch now, RecordedEnd? after, int limit);
}

internal static class EndIndexes
{
    /// <summary>Like <see cref="IEndIndex.ListEnded"/>, but works for any store. A store without the index is scanned.</summary>
    public static IReadOnlyList<RecordedEnd> FindEnded(this ISliverStore store, Epoch now, RecordedEnd? after, int limit) =>
        store is IEndIndex index ? index.ListEnded(now, after, limit) : [.. Scan(store, now, after?.Blob, limit).Take(limit)];

    private static IEnumerable<RecordedEnd> Scan(ISliverStore store, Epoch now, BlobId? after, int pageSize)
    {
        for (; store.ListBlobs(after, pageSize) is { Count: > 0 } page; after = page[^1])
        {
            foreach (BlobId blob in page)
            {
                if (store.FindEnd(blob) is { } end && end <= now)
                    yield return new RecordedEnd(end, blob);
            }
        }
    }
}
