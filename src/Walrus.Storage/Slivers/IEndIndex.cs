using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>The end that a store has noted for a blob. The blob may have been renewed since.</summary>
internal readonly record struct NotedEnd(Epoch End, BlobId Blob);

/// <summary>A store that finds blobs by their ends, without visiting the others.</summary>
internal interface IEndIndex
{
    /// <summary>One page of the blobs whose noted end is <paramref name="now"/> or earlier. A short page is the last.</summary>
    IReadOnlyList<NotedEnd> ListEnded(Epoch now, NotedEnd? after, int limit);
}

internal static class EndIndexes
{
    /// <summary>As <see cref="IEndIndex.ListEnded"/>, for any store. One without such an index is scanned.</summary>
    public static IReadOnlyList<NotedEnd> FindEnded(this ISliverStore store, Epoch now, NotedEnd? after, int limit) =>
        store is IEndIndex index ? index.ListEnded(now, after, limit) : [.. Scan(store, now, after?.Blob, limit).Take(limit)];

    private static IEnumerable<NotedEnd> Scan(ISliverStore store, Epoch now, BlobId? after, int pageSize)
    {
        for (; store.ListBlobs(after, pageSize) is { Count: > 0 } page; after = page[^1])
        {
            foreach (BlobId blob in page)
            {
                if (store.FindEnd(blob) is { } end && end <= now)
                    yield return new NotedEnd(end, blob);
            }
        }
    }
}
