using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

/// <summary>Tests what becomes of the files that a restore has copied from an archive into the database.</summary>
public sealed class BlobReuseTests(Networks networks)
{
    private const int FileBytes = 100_000;

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Files_return_to_a_compact_blob_that_lacks_one_node(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        string[] blobs = await UploadAsync(bucket, count: 4);
        List<ExtentCopy> archive = await CopyFilesAsync(bucket);
        await network.Nodes[3].StopAsync();

        await RestoreAsync(bucket, archive);
        await bucket.WaitAsync(minutes: 10);

        Assert.Equal(blobs, await LocateAsync(bucket, count: 4));
    }

    [Fact]
    public async Task Public_links_survive_if_the_nodes_start_after_S3()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network, isPublic: true);
        string[] blobs = await UploadAsync(bucket, count: 4);
        List<ExtentCopy> archive = await CopyFilesAsync(bucket);
        await Task.WhenAll(network.Nodes.Select(static node => node.StopAsync()));

        await RestoreAsync(bucket, archive);
        await bucket.WaitAsync(minutes: 5);
        await Task.WhenAll(network.Nodes.Select(static node => node.StartAsync()));
        await bucket.WaitAsync(minutes: 60);

        Assert.Equal(blobs, await LocateAsync(bucket, count: 4));
    }

    [Fact]
    public async Task A_server_that_has_filled_up_with_full_blobs_of_restored_files_recovers()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: 16 << 20);
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        int count = (int)((await bucket.GetStatusAsync()).Room!.CompactBytes * 55 / 100 / FileBytes);
        await UploadAsync(bucket, count);
        List<ExtentCopy> archive = await CopyFilesAsync(bucket);
        await network.Nodes[3].StopAsync();
        await RestoreAsync(bucket, archive, remembersBlobs: false);
        await bucket.WaitAsync(minutes: 60);
        (await bucket.SendAsync("PUT probe", TestBucket.Bytes(FileBytes))).Is("403 QuotaExceeded");

        await network.Nodes[3].StartAsync();
        await bucket.WaitAsync(minutes: 180);

        Assert.True(await bucket.DescribeAsync() is { WaitingFiles: 0, Space.FullBytes: 0 }, $"{await bucket.DescribeAsync()}");
        await bucket.PutAsync("probe", TestBucket.Bytes(FileBytes));
        for (int key = 0; key < count; key++)
            await bucket.AssertHoldsAsync($"{key}", TestBucket.Bytes(FileBytes, key));
    }

    /// <summary>Uploads objects, lets maintenance settle, and returns the blob of each.</summary>
    private static async Task<string[]> UploadAsync(TestBucket bucket, int count)
    {
        foreach (int[] keys in Enumerable.Range(0, count).Chunk(16))
            await Task.WhenAll(keys.Select(key => bucket.PutAsync($"{key}", TestBucket.Bytes(FileBytes, key))));
        await bucket.WaitAsync(minutes: 80);
        return await LocateAsync(bucket, count);
    }

    private static async Task<string[]> LocateAsync(TestBucket bucket, int count) => await Task.WhenAll(
        Enumerable.Range(0, count).Select(async key => string.Join(' ', (await bucket.LocateAsync($"{key}")).BlobIds)));

    private static async Task<List<ExtentCopy>> CopyFilesAsync(TestBucket bucket)
    {
        CatalogDatabase catalog = bucket.Service<CatalogDatabase>();
        List<ExtentCopy> copies = [];
        foreach ((long id, long created) in await catalog.QueryAsync(
            static db => db.QueryAsync("SELECT id, created FROM extent", static row => (row.GetInt64(0), row.GetInt64(1)))))
        {
            List<Extent> extent = await catalog.QueryAsync(db => db.FindExtentsAsync([id]));
            byte[]?[] bytes = await bucket.Service<ContentReader>().TryReadStoredAsync(extent, CancellationToken.None);
            copies.Add(new ExtentCopy(id, created, Blob: [], bytes[0]!));
        }

        return copies;
    }

    /// <summary>Leaves the catalog as a restore of the names does. Forgetting the blobs has the effect of losing them.</summary>
    private static Task RestoreAsync(TestBucket bucket, List<ExtentCopy> archive, bool remembersBlobs = true) =>
        bucket.Service<CatalogDatabase>().WriteAsync(
            async db =>
            {
                await db.RunScriptAsync(UnpackedExtents.Create(bucket.Service<ISqlEngine>()));
                await db.UnpackAsync(archive, onlyMoved: false);
                if (!remembersBlobs)
                    db.Execute("DELETE FROM unpacked");
                db.Execute("DELETE FROM change");
                SnapshotState.RecordRestored(db);
                SnapshotState.RecordKnownIds(db);
            },
            CancellationToken.None);
}
