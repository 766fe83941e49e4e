using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

public sealed class EndIndexTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Paging_lists_each_expired_blob_once_while_blobs_are_deleted(bool isEmbedded)
    {
        await using ISliverStore store = isEmbedded
            ? await EmbeddedSliverStore.OpenAsync(new MemoryDevice(), null, cancellationToken: Cancel)
            : new MemorySliverStore();
        Assert.Empty(store.FindEnded(new Epoch(2), after: null, limit: 3));
        for (byte blob = 0; blob < 15; blob++)
            await store.SetEndAsync(Bytes.Blob(blob), new Epoch(blob / 5u + 1), Cancel);

        List<BlobId> found = [];
        for (RecordedEnd? after = null; store.FindEnded(new Epoch(2), after, limit: 3) is { Count: > 0 } page; after = page[^1])
        {
            found.AddRange(page.Select(noted => noted.Blob));
            await store.DeleteBlobAsync(page[0].Blob, Cancel);
        }

        Assert.Equal(Enumerable.Range(0, 10).Select(blob => Bytes.Blob((byte)blob)), found);
    }
}
