using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Operations.Jobs;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance;
using Walrus.S3.Model;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

/// <summary>
/// Tests that sweeps and bucket scans do a bounded amount of work per step. Each step uses a new instance, as after a restart.
/// </summary>
public sealed class PacingTests(Networks networks)
{
    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Ledger_events_are_processed_immediately_while_the_audit_advances_page_by_page(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await FillAsync(network);
        CatalogDatabase catalog = bucket.Service<CatalogDatabase>();
        ObjectId lost = (await ReadRowsAsync(bucket)).Last(static row => row.EndEpoch == 500).Object;
        await bucket.Service<BlobAccount>().SubmitAsync([new DeleteBlob(lost)], CancellationToken.None);
        Placement[] stray = await bucket.Service<BlobWriter>()
            .StoreAsync([new MemoryBlobSource(TestBucket.Bytes(100))], new StorePlan(StorePurpose.Upload), CancellationToken.None);

        List<int> wrong = [await SweepAsync(bucket)];
        Assert.Equal(BlobState.Gone, (await catalog.QueryAsync(db => db.FindBlobAsync(lost)))!.State);
        Assert.NotNull(await catalog.QueryAsync(db => db.FindBlobAsync(stray[0].Location.Object)));

        wrong.AddRange(await SweepAsync(bucket), await SweepAsync(bucket));
        Assert.Equal([3, 1, 0], wrong);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    public async Task Cursor_from_a_different_ledger_history_speeds_up_the_audit(ulong ahead)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await FillAsync(network);
        ProgressTable table = bucket.Service<ProgressTable>();
        (SweepProgress? progress, long stamp) = await table.ReadAsync<SweepProgress>(BlobTable.NoBucket);
        progress!.Events = new EventCursor(progress.Events!.Next + ahead, "another");
        await table.SaveAsync(BlobTable.NoBucket, stamp, progress, CancellationToken.None);

        Assert.Equal(0, await SweepAsync(bucket));
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Lifecycle_scan_resumes_between_versions_and_pauses_while_nothing_is_due(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await CreateWithoutMaintenanceAsync(network);
        CatalogDatabase catalog = bucket.Service<CatalogDatabase>();
        await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        string[] keys = [.. Enumerable.Range(0, 990).Select(static key => $"{key}"), .. Enumerable.Repeat("history", 30)];
        foreach (string[] batch in keys.Chunk(15))
            await Task.WhenAll(batch.Select(key => bucket.PutAsync(key, [])));
        await catalog.WriteAsync(static db => db.Execute("UPDATE object_version SET superseded = 1"), CancellationToken.None);
        await bucket.SetAsync("?lifecycle", "LifecycleConfiguration", """
            <Rule><Status>Enabled</Status><Filter/><NoncurrentVersionExpiration>
            <NoncurrentDays>1</NoncurrentDays><NewerNoncurrentVersions>12</NewerNoncurrentVersions></NoncurrentVersionExpiration></Rule>
            """);
        Bucket row = await catalog.QueryAsync(db => db.GetBucketAsync(bucket.Name));

        foreach (int handled in (int[])[0, 0, 20, 0])
        {
            ObjectMaintenance walker = ActivatorUtilities.CreateInstance<ObjectMaintenance>(network.Services(0));
            walker.PagesPerStep = 1;
            Assert.Equal(handled, await walker.WalkAsync(row.Id, CancellationToken.None));
        }

        Assert.Empty(await bucket.Service<ObjectMaintenance>().FindBusyBucketsAsync());
        Assert.Equal(((991L, 0L), (12L, 0L)), await catalog.ReadAsync(db => db.MeasureAsync(row)));
    }

    internal static async Task<TestBucket> CreateWithoutMaintenanceAsync(WalrusNetwork network)
    {
        IEnumerable<JobRunner> jobs = network.Services(0).GetServices<IHostedService>().OfType<JobRunner>();
        await jobs.Single(static job => job.Status.Name == "s3_maintenance").StopAsync(CancellationToken.None);
        return await TestBucket.CreateAsync(network);
    }

    /// <summary>Stores and audits six blobs, and then writes a wrong end epoch into their rows.</summary>
    private static async Task<TestBucket> FillAsync(WalrusNetwork network)
    {
        TestBucket bucket = await CreateWithoutMaintenanceAsync(network);
        for (int key = 0; key < 6; key++)
            await bucket.PutAsync($"{key}", TestBucket.Bytes(70_000, key));
        await SweepAsync(bucket);
        await bucket.Service<CatalogDatabase>().WriteAsync(
            static db => db.Execute("UPDATE blob SET end_epoch = 500 WHERE bucket <> 0"), CancellationToken.None);
        return bucket;
    }

    /// <summary>Runs one sweep, and returns the number of rows that still have the wrong end epoch.</summary>
    private static async Task<int> SweepAsync(TestBucket bucket)
    {
        Reconciler reconciler = ActivatorUtilities.CreateInstance<Reconciler>(bucket.Network.Services(0));
        reconciler.PageSize = 2;
        await reconciler.SweepAsync(CancellationToken.None);
        return (await ReadRowsAsync(bucket)).Count(static row => row is { EndEpoch: 500, State: BlobState.Kept });
    }

    private static Task<List<BlobRow>> ReadRowsAsync(TestBucket bucket) =>
        bucket.Service<CatalogDatabase>().QueryAsync(static db => db.ScanBlobsAsync(after: 0, limit: 100));
}
