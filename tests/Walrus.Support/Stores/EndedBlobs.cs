using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Support.Stores;

internal static class EndedBlobs
{
    /// <summary>Deletes the blobs whose recorded end has come, as a node does if the ledger agrees. Returns their number.</summary>
    public static async ValueTask<int> DeleteExpiredAsync(this ISliverStore store, Epoch now, CancellationToken cancellationToken = default)
    {
        int deleted = 0;
        foreach (RecordedEnd ended in store.ListParts().SelectMany(part => ListEnded(part, now)))
        {
            await store.DeleteBlobAsync(ended.Blob, cancellationToken);
            deleted++;
        }

        return deleted;
    }

    private static IEnumerable<RecordedEnd> ListEnded(ISliverStore part, Epoch now)
    {
        for (RecordedEnd? after = null; part.FindEnded(now, after, limit: 256) is { Count: > 0 } page; after = page[^1])
        {
            // A store may also list the blobs for which it has no end.
            foreach (RecordedEnd ended in page.Where(static ended => ended.End != default))
                yield return ended;
        }
    }
}
