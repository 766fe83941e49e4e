using Microsoft.Data.Sqlite;
using SQLitePCL;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Catalog;

/// <summary>Counts the work and the space that small files cost in SQLite and on the nodes.</summary>
public sealed class CatalogCostTests
{
    private const int Files = 600, FileBytes = 1000;

    private long _bytesRead;

    [Fact]
    public async Task A_query_is_not_compiled_again_for_another_limit()
    {
        const int RecompiledCount = 5;
        using TemporaryFolder folder = new();
        using SqliteEngine engine = new(folder.Path);
        await using SqlSession db = await engine.BeginAsync(SessionKind.Write);
        await db.RunScriptAsync("CREATE TABLE numbers (n bigint)");

        foreach (int limit in (int[])[1, 2, 3])
        {
            await using var rows = (SqliteDataReader)await db.OpenAsync("SELECT n FROM numbers LIMIT $1", limit);
            Assert.Equal(0, raw.sqlite3_stmt_status(rows.Handle, RecompiledCount, resetFlg: 0));
        }
    }

    /// <summary>A savepoint is what makes each statement of a large write slower than the one before.</summary>
    [Fact]
    public async Task A_large_write_has_no_savepoint_and_its_failure_affects_no_other_write()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new());
        CatalogDatabase catalog = (await TestBucket.CreateAsync(network)).Service<CatalogDatabase>();
        TaskCompletionSource started = new(), queued = new();
        Task blocker = catalog.WriteAsync(BlockAsync, CancellationToken.None);
        await started.Task;

        Task before = catalog.WriteAsync(static db => db.Execute("INSERT INTO numbers VALUES (1)"), CancellationToken.None);
        Task large = catalog.WriteManyAsync(FailAsync, CancellationToken.None);
        Task after = catalog.WriteAsync(static db => db.Execute("INSERT INTO numbers VALUES (10)"), CancellationToken.None);
        queued.SetResult();

        await Task.WhenAll(blocker, before, after, Assert.ThrowsAsync<TimeoutException>(() => large));
        Assert.Equal(11, await catalog.QueryAsync(static db => db.NumberAsync("SELECT sum(n) FROM numbers")));

        async Task BlockAsync(SqlSession db)
        {
            await db.RunScriptAsync("CREATE TABLE numbers (n bigint)");
            started.SetResult();
            await queued.Task;
        }

        static async Task FailAsync(SqlSession db)
        {
            db.Execute("INSERT INTO numbers VALUES (100)");
            await Assert.ThrowsAsync<SqliteException>(() => db.RunScriptAsync("RELEASE one"));
            throw new TimeoutException();
        }
    }

    [Fact]
    public async Task Packed_files_leave_little_in_the_database_and_are_read_together()
    {
        Queue<ISliverStore> stores = [];
        while (stores.Count < 10)
            stores.Enqueue(await EmbeddedSliverStore.OpenAsync(new FaultyDevice(new MemoryDevice(), CountRead), null));
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(new() { Shards = 301, Epoch = TimeSpan.FromDays(30), CreateStore = stores.Dequeue });
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        CatalogDatabase catalog = bucket.Service<CatalogDatabase>();
        long empty = await MeasureAsync(catalog);
        await Parallel.ForAsync(0, Files, async (file, _) => await bucket.PutAsync($"{file}", TestBucket.Bytes(FileBytes, file)));

        await bucket.WaitAsync(minutes: 40);

        Assert.InRange((await MeasureAsync(catalog) - empty) / Files, 1, 450);
        List<Extent> extents = await catalog.ReadAsync(
            static async db => await db.FindExtentsAsync(await db.QueryAsync("SELECT id FROM extent", static row => row.GetInt64(0))));
        Assert.Equal(Files, extents.Count(static extent => extent.Location is not null));
        long before = Volatile.Read(ref _bytesRead);
        Assert.DoesNotContain(null, await bucket.Service<ContentReader>().TryReadStoredAsync(extents, CancellationToken.None));
        Assert.InRange((Volatile.Read(ref _bytesRead) - before) / (Files * FileBytes), 0, 20);
    }

    private static Task<long> MeasureAsync(CatalogDatabase catalog) =>
        catalog.QueryAsync(static db => db.NumberAsync("SELECT page_count * page_size FROM pragma_page_count, pragma_page_size"));

    private DeviceFault CountRead(DeviceOperation call)
    {
        if (call.Kind == DeviceOperationKind.Read)
            Interlocked.Add(ref _bytesRead, call.Length);
        return default;
    }
}
