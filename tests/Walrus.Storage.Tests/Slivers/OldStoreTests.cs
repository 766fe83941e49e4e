using System.Formats.Tar;
using System.IO.Compression;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>Stores that were written by earlier versions open without migration, and reclaim space like new stores.</summary>
public sealed class OldStoreTests : IDisposable
{
    private readonly TemporaryFolder _folder = TemporaryFolder.InMemory();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory, Scenario]
    [InlineData("v1", "stopped")]
    [InlineData("v1", "killed")]
    [InlineData("v2", "stopped")]
    [InlineData("v2", "killed")]
    [InlineData("v3", "stopped")]
    [InlineData("v3", "killed")]
    [InlineData("v4", "stopped")]
    [InlineData("v4", "killed")]
    [InlineData("v5", "stopped")]
    [InlineData("v5", "killed")]
    [InlineData("v6", "stopped")]
    [InlineData("v6", "killed")]
    [InlineData("v7", "stopped")]
    [InlineData("v7", "killed")]
    [InlineData("v8", "stopped")]
    [InlineData("v8", "killed")]
    [InlineData("v9", "stopped")]
    [InlineData("v9", "killed")]
    [InlineData("v10", "stopped")]
    [InlineData("v10", "killed")]
    public async Task An_old_store_opens_without_an_index_rebuild_and_can_be_rewritten(string version, string name)
    {
        string node = Path.Combine(await UnpackAsync(version, name), "data", "slivers", "node-0");
        // The segment size is so small that the first new record closes the segment that the old version wrote.
        var options = new EmbeddedStoreOptions { SegmentBytes = 1000 };
        Dictionary<SliverKey, byte[]> kept = [];
        await using (EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(node, options, Cancel))
        {
            Assert.Equal((0, 0), (store.GetStatistics().IndexRebuilds, store.GetStatistics().DamagedRecords));
            IReadOnlyList<BlobId> blobs = store.ListBlobs(null, 1000);
            Assert.InRange(blobs.Count, 2, 1000);
            foreach (BlobId blob in blobs.Skip(1))
                await store.DeleteBlobAsync(blob, Cancel);
            foreach (SliverKey key in store.ListSlivers(blobs[0]))
                kept.Add(key, (await Bytes.TakeAsync(store.ReadSliverAsync(key, Cancel)))!);
            await store.FlushAsync(Cancel);
            await store.RewriteAsync(Cancel);
        }
        Directory.Delete(Path.Combine(node, "index"), recursive: true);
        await using EmbeddedSliverStore reopened = await EmbeddedSliverStore.OpenAsync(node, options, Cancel);
        Assert.Equal(kept.Keys.Order(), reopened.ListBlobs(null, 1000).SelectMany(reopened.ListSlivers));
        foreach ((SliverKey key, byte[] sliver) in kept)
            Assert.Equal(sliver, await Bytes.TakeAsync(reopened.ReadSliverAsync(key, Cancel)));
    }

    [Theory, Scenario]
    [InlineData("v1", "killed")]
    [InlineData("v2", "stopped")]
    public async Task Bundles_added_to_an_old_store_go_into_a_new_segment_with_a_newer_format_version(string version, string name)
    {
        string node = Path.Combine(await UnpackAsync(version, name), "data", "slivers", "node-0");
        SliverKey[] keys;
        byte[]?[] slivers;
        await using (EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(node, cancellationToken: Cancel))
        {
            SliverKey[] old = [.. store.ListSlivers(store.ListBlobs(null, 1)[0])];
            SliverKey[] added = [old[0] with { Shard = new ShardIndex(998) }, old[0] with { Shard = new ShardIndex(999) }];
            (keys, slivers) = ([.. old, .. added], [.. await store.ReadTogetherAsync(old), .. added.Select(Bytes.For)]);
            Assert.Equal(2, await store.PutTogetherAsync(keys, Bytes.For));
        }
        Assert.Equal(
            [2, 3], Directory.GetFiles(node, "*.slivers").Order(StringComparer.Ordinal).Select(file => (int)File.ReadAllBytes(file)[8]));
        await using EmbeddedSliverStore reopened = await EmbeddedSliverStore.OpenAsync(node, cancellationToken: Cancel);
        Assert.Equal(keys, reopened.ListSlivers(keys[0].Blob));
        Assert.Equal(slivers, await reopened.ReadTogetherAsync(keys));
        Assert.Equal((0, 0), (reopened.GetStatistics().IndexRebuilds, reopened.GetStatistics().DamagedRecords));
    }

    private async Task<string> UnpackAsync(string version, string name)
    {
        await using FileStream archive = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "data", version, name + ".tar.gz"));
        await using GZipStream tar = new(archive, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(tar, _folder.Path, overwriteFiles: true, Cancel);
        return _folder.Path;
    }
}
