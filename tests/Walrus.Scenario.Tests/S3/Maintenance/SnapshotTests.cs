using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Network.Support.S3;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.S3.Model;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

public sealed class SnapshotTests(Networks networks)
{
    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Lost_database_is_restored_from_a_snapshot_and_its_increments(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network), reader = await bucket.WithNewKeyAsync("read-only=true");
        TestBucket narrowed = await bucket.WithPolicyKeyAsync(Keys.Statement("Allow", "GetObject", "ARN/é*"));
        await bucket.WaitAsync(minutes: 1);
        Dictionary<string, byte[]> objects = [];
        for (int file = 0; file < 40; file++)
            await PutAsync($"é{file}", 60_000 + file);
        await PutAsync("large", 100_000);
        Assert.Equal(2, (await SnapshotAsync(bucket)).Length);

        await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        await PutAsync("é0", 10);
        await SnapshotAsync(bucket);
        await bucket.DeleteAsync("é1");
        objects.Remove("é1");
        Assert.InRange(Assert.Single(await SnapshotAsync(bucket)).Size, 1UL, 2000UL);
        (await bucket.SendAsync("POST /_walrus/restore")).Is("409 DatabaseIsCurrent");
        await bucket.DeleteAsync("large");
        await bucket.PutAsync("too late", TestBucket.Bytes(70_000));

        await LoseDatabaseAsync(bucket);
        Assert.Contains("walrus s3 restore", (await bucket.SendAsync("GET /")).Is("503 ServiceUnavailable").Text, StringComparison.Ordinal);
        Assert.Equal(["s3_database_outdated"], bucket.Problems());
        await bucket.WaitAsync(minutes: 90);
        S3SnapshotBody restored = (await bucket.SendAsync("POST /_walrus/restore")).Is("200").Json(S3Json.Default.S3SnapshotBody);

        Assert.Equal((1, objects.Count), (restored.Buckets, restored.Objects));
        Assert.Empty(bucket.Problems());
        await narrowed.AssertHoldsAsync("é1?versionId=null", TestBucket.Bytes(60_001));
        (await narrowed.SendAsync("GET large")).Is("403 AccessDenied");
        await PutAsync("afterwards", 20);
        await bucket.WaitAsync(minutes: 60);
        Assert.False((await bucket.LocateAsync("é2")).IsWaiting);
        Assert.Equal(objects.Keys.Order(StringComparer.Ordinal), await reader.ListAsync());
        foreach ((string key, byte[] bytes) in objects)
            await reader.AssertHoldsAsync(key, bytes);

        Task PutAsync(string key, int size) => bucket.PutAsync(key, objects[key] = TestBucket.Bytes(size));
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task SQLite_snapshot_loads_into_PostgreSQL_unless_its_key_or_version_is_wrong()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("key", [1], "x-amz-meta-a: é");
        using MemoryStream snapshot = new();
        await bucket.Service<CatalogDatabase>().ReadAsync(db => SnapshotFormat.SaveAsync(db, snapshot, onlyChanges: false));
        using PostgresEngine engine = new(await networks.Postgres.CreateDatabaseAsync(networks.NewName()));
        S3Setup right = bucket.Service<S3Setup>(), wrong = new() { Key = new MasterKey(new byte[32]), Folder = "", SpoolFolder = "" };

        await Open(right).WriteAsync(db => SnapshotFormat.LoadAsync(db, new MemoryStream(snapshot.ToArray())), CancellationToken.None);

        Assert.Equal("é", (await FindAsync(right)).Headers["x-amz-meta-a"]);
        Assert.Contains("buckets.key", (await Assert.ThrowsAsync<S3Exception>(() => FindAsync(wrong))).Message, StringComparison.Ordinal);
        await Open(right).WriteAsync(static db => db.Execute("INSERT INTO migration VALUES (99)"), CancellationToken.None);
        Assert.Contains("version 99", (await Assert.ThrowsAsync<S3Exception>(() => FindAsync(right))).Message, StringComparison.Ordinal);

        CatalogDatabase Open(S3Setup options) =>
            ActivatorUtilities.CreateInstance<CatalogDatabase>(bucket.Network.Services(0), engine, options);

        async Task<StoredObject> FindAsync(S3Setup options) =>
            (await Open(options).ReadAsync(db => db.LookUpAsync("", bucket.Name, "key"))).Object!;
    }

    [Fact]
    public async Task A_snapshot_that_a_concurrent_cleanup_has_just_kept_is_not_released()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        CatalogDatabase catalog = bucket.Service<CatalogDatabase>();
        await bucket.PutAsync("key", [1]);
        NewBlob blob = new(new MemoryBlobSource(TestBucket.Bytes(100)), new StorePlan(StorePurpose.Snapshot));
        Placement newer = (await bucket.Service<CatalogSnapshots>().StoreAsync(blob, default))[0];

        // SQLite never yields, so the slower cleanup starts to read before this write commits.
        Task slower = Task.CompletedTask;
        await catalog.WriteAsync(
            async db =>
            {
                slower = bucket.Service<SnapshotRetention>().KeepAsync(TimeSpan.Zero, CancellationToken.None);
                await db.KeepSnapshotsAsync([newer]);
            },
            CancellationToken.None);
        await slower;

        Assert.Contains(newer.Location.Object, await catalog.QueryAsync(BlobTable.ListLiveSnapshotBlobsAsync));
    }

    [Fact]
    public async Task Snapshots_that_were_superseded_since_the_last_sweep_give_way_to_an_upload()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        for (int round = 0; round < 3; round++)
        {
            await bucket.PutAsync("key", [1]);
            await SnapshotAsync(bucket);
        }

        await Until("nothing is left to free", async () => !await bucket.Service<BlobWriter>().ReclaimAsync(CancellationToken.None));

        Assert.Single(bucket.OwnedBlobs(snapshots: true));
    }

    [Fact]
    public async Task An_unreadable_snapshot_is_skipped_only_on_request()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("older", [1]);
        await SnapshotAsync(bucket);
        await bucket.PutAsync("newer", [2]);
        BlobObject newest = Assert.Single(await SnapshotAsync(bucket));
        await LoseDatabaseAsync(bucket);
        foreach (WalrusTestNode node in network.Nodes)
            await node.Store.DeleteBlobAsync(newest.BlobId, CancellationToken.None);

        Reply refusal = (await bucket.SendAsync("POST /_walrus/restore")).Is("503 ServiceUnavailable");
        Assert.Contains("--skip-unreadable", refusal.Text, StringComparison.Ordinal);
        (await bucket.SendAsync("POST /_walrus/restore-readable")).Is("200");

        Assert.Equal(["older"], await bucket.ListAsync());
    }

    [Fact]
    public async Task Small_incremental_snapshots_are_merged_instead_of_taking_a_full_snapshot()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        for (int key = 0; key < 40; key++)
            await bucket.PutAsync($"{key}", TestBucket.Bytes(1000, key));
        BlobObject full = Assert.Single(await SnapshotAsync(bucket));

        for (int key = 0; key < 8; key++)
        {
            await bucket.DeleteAsync($"{key}");
            BlobObject next = Assert.Single(await SnapshotAsync(bucket));
            List<SnapshotLink> chain = bucket.Service<SnapshotIndex>().ChainOf(next.Id);
            Assert.Equal(full.Id, chain[0].Blob.Id);
            Assert.InRange(chain.Count, 2, 4);
            Assert.InRange(next.Size, 1UL, full.Size / 5);
        }

        string[] keys = await bucket.ListAsync();
        await LoseDatabaseAsync(bucket);
        (await bucket.SendAsync("POST /_walrus/restore")).Is("200");
        Assert.Equal(keys, await bucket.ListAsync());
    }

    [Fact]
    public async Task Snapshot_label_copied_by_another_account_is_ignored()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        BlobAccount account = bucket.Service<BlobAccount>();
        await bucket.WaitAsync(minutes: 1);
        BlobObject real = Assert.Single(bucket.OwnedBlobs(snapshots: true));
        ObjectId fake = (await network.Client.StoreAsync("fake".ToUtf8(), owner: network.Holder.Address)).Object!.Value;

        await network.Holder.SubmitAsync(new ReplaceAttributes(fake, real.Attributes!), new TransferObject(fake, account.Address));
        await account.SubmitAsync([new DeleteBlob(real.Id)], CancellationToken.None);

        (await bucket.SendAsync("POST /_walrus/restore")).Is("404 NoSuchSnapshot");
        await bucket.WaitAsync(minutes: 60);
        Assert.NotEqual(fake, Assert.Single(bucket.OwnedBlobs(snapshots: true)).Id);
    }

    [Fact]
    public async Task A_superseded_snapshot_is_kept_for_14_days()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        BlobObject first = Assert.Single(await SnapshotAsync(bucket));
        await network.Clock.AdvanceAsync(TimeSpan.FromDays(10));
        await bucket.PutAsync("key", []);
        BlobObject second = Assert.Single(await SnapshotAsync(bucket));

        await network.Clock.AdvanceAsync(TimeSpan.FromDays(13.9));
        await bucket.WaitAsync(minutes: 40);
        await network.AssertAvailableAsync(first.BlobId);

        await network.Clock.AdvanceAsync(TimeSpan.FromDays(0.1));
        await bucket.WaitAsync(minutes: 40);
        Assert.Equal(second.Id, Assert.Single(bucket.OwnedBlobs(snapshots: true)).Id);
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task Second_new_database_is_rejected_after_the_first_upload()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        using PostgresEngine engine = new(await networks.Postgres.CreateDatabaseAsync(networks.NewName()));
        SecondProcess other = OpenSecondProcess(network, engine);
        await other.RequireCurrentAsync();

        await bucket.PutAsync("key", [1]);

        S3Exception refusal = await Assert.ThrowsAsync<S3Exception>(other.RequireCurrentAsync);
        Assert.Contains("another process", refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<S3Exception>(() => other.Snapshots.TakeAsync(CancellationToken.None));
        await bucket.PutAsync("key", [2]);
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task Copied_database_is_rejected_after_the_original_takes_another_snapshot()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", [1]);
        using PostgresEngine engine = new(await networks.Postgres.CreateDatabaseAsync(networks.NewName()));
        SecondProcess other = OpenSecondProcess(network, engine);
        await other.Restore.RestoreAsync(skipsUnreadable: false, CancellationToken.None);
        for (int failed = 0; failed < 3; failed++)
            await other.Catalog.WriteAsync(static db => SnapshotState.StartAttemptAsync(db, newest: 0, "other"), CancellationToken.None);
        await other.RequireCurrentAsync();

        await SnapshotAsync(bucket);

        await Assert.ThrowsAsync<S3Exception>(other.RequireCurrentAsync);
        await bucket.PutAsync("key", [2]);
    }

    [Theory]
    [InlineData("INSERT INTO migration VALUES (99)", "version 99")]
    [InlineData("UPDATE state SET owner = 'another network'", "belongs to another network")]
    [InlineData("UPDATE state SET snapshot_number = 0", "empty or outdated")]
    public async Task Writes_are_rejected_if_the_database_is_replaced_while_running(string change, string reason)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", [1]);
        await bucket.Service<CatalogDatabase>().WriteAsync(db => db.Execute(change), CancellationToken.None);

        Assert.Equal(503, (await bucket.SendAsync("DELETE key")).Status);

        Assert.Contains(reason, (await bucket.SendAsync("DELETE key")).Is("503 ServiceUnavailable").Text, StringComparison.Ordinal);
        Assert.NotEmpty(bucket.Problems());
        await using SqlSession direct = await bucket.Service<ISqlEngine>().BeginAsync(SessionKind.Read);
        Assert.Equal(1, await direct.CountObjectsAsync());
    }

    /// <summary>Creates the services of a second process with the same key and a different database.</summary>
    private static SecondProcess OpenSecondProcess(WalrusNetwork network, ISqlEngine engine)
    {
        IServiceProvider services = network.Services(0);
        CatalogDatabase catalog = ActivatorUtilities.CreateInstance<CatalogDatabase>(services, engine);
        SnapshotIndex index = ActivatorUtilities.CreateInstance<SnapshotIndex>(services);
        HoldRecovery holds = ActivatorUtilities.CreateInstance<HoldRecovery>(services, catalog, index);
        CatalogFence fence = ActivatorUtilities.CreateInstance<CatalogFence>(services, catalog, index);
        CatalogSnapshots snapshots = ActivatorUtilities.CreateInstance<CatalogSnapshots>(services, catalog, index, holds, fence);
        SnapshotRestore restore = ActivatorUtilities.CreateInstance<SnapshotRestore>(services, catalog, index, fence, snapshots);
        return new SecondProcess(catalog, fence, snapshots, restore);
    }

    /// <summary>Takes a snapshot, and returns its blobs.</summary>
    private static async Task<BlobObject[]> SnapshotAsync(TestBucket bucket)
    {
        BlobObject[] before = bucket.OwnedBlobs(snapshots: true);
        (await bucket.SendAsync("POST /_walrus/snapshot")).Is("200");
        return [.. bucket.OwnedBlobs(snapshots: true).ExceptBy(before.Select(static blob => blob.Id), static blob => blob.Id)];
    }

    /// <summary>
    /// Deletes the database. With SQLite, the process is restarted. With PostgreSQL, the schema is dropped while it runs.
    /// </summary>
    internal static async Task LoseDatabaseAsync(TestBucket bucket)
    {
        S3Setup options = bucket.Service<S3Setup>();
        if (options.PostgresConnection is null)
        {
            await bucket.Network.KillSiloAsync(0);
            Directory.Delete(options.Folder, recursive: true);
            await bucket.Network.RestartSiloAsync(0);
            return;
        }

        CatalogDatabase catalog = bucket.Service<CatalogDatabase>();
        long failures = catalog.Failures;
        await using SqlSession db = await bucket.Service<ISqlEngine>().BeginAsync(SessionKind.Write);
        await db.RunScriptAsync("DROP SCHEMA walrus_s3 CASCADE; COMMIT");

        // A job may notice the loss before this request does. If no snapshot is left, the request then finds a new, empty database.
        await bucket.SendAsync("GET /");
        Assert.True(catalog.Failures > failures, "The server has not noticed that its database is gone.");
    }

    private sealed record SecondProcess(CatalogDatabase Catalog, CatalogFence Fence, CatalogSnapshots Snapshots, SnapshotRestore Restore)
    {
        public async Task RequireCurrentAsync() => await Fence.RequireCurrentAsync(CancellationToken.None);
    }
}
