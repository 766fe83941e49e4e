using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Health;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Server.Backups;

/// <summary>Tests how S3 handles snapshots that are on the ledger but no longer on the nodes.</summary>
public sealed class ErasedSnapshotTests(Networks networks)
{
    [Theory]
    [InlineData]
    [InlineData("--only", "ledger")]
    public async Task Snapshots_that_were_erased_after_the_backup_leave_the_restored_ledger(params string[] options)
    {
        await using BackupNetwork network = await StartAsync();
        await network.RunAsync("backup", "one");
        BlobId[] erased = await EraseSnapshotsAsync(network);
        await network.RunAsync("restore", "one", ["--replace", .. options]);

        await network.StartAsync();

        await AssertRecoversAsync(network, erased);
    }

    [Fact]
    public async Task A_database_that_is_rolled_back_with_its_ledger_does_not_build_on_an_erased_snapshot()
    {
        await using BackupNetwork network = await StartAsync();
        await network.StopAsync();
        string[] folders = ["ledger", "s3"];
        Array.ForEach(folders, name => TemporaryFolder.Copy(Path.Combine(network.Data, name), network.PathOf(name)));
        await network.StartAsync();
        BlobId[] erased = await EraseSnapshotsAsync(network);
        foreach (string name in folders)
        {
            Directory.Delete(Path.Combine(network.Data, name), recursive: true);
            Directory.Move(network.PathOf(name), Path.Combine(network.Data, name));
        }

        network.Options.Add("--ledger-was-restored");
        await network.StartAsync();
        await network.StopAsync();
        network.Options.Remove("--ledger-was-restored");
        await network.StartAsync();

        await AssertRecoversAsync(network, erased);
    }

    [Theory]
    [InlineData("disk_missing")]
    [InlineData("disk_failed")]
    [InlineData("disks_replaced")]
    public async Task Nothing_is_deleted_while_the_wrong_disks_may_be_mounted(string problem)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await UploadAsync(bucket, count: 2);
        BlobId[] before = await ListSnapshotsAsync(network.Services(0));
        BlobId[] files = [.. bucket.OwnedBlobs().Select(static blob => blob.BlobId)];
        await EraseAsync(network, [.. before, .. files]);
        bucket.Service<HealthRegistry>().Report(Problems.Get(problem), "These may be the wrong disks.");

        Assert.Equal(before, (await CheckAsync(bucket))[..^1]);

        // A second check must also delete nothing, even though the snapshot from the first check is intact.
        Assert.Equal(before, (await CheckAsync(bucket))[..^1]);

        bucket.Service<HealthRegistry>().Report(Problems.Get(problem), null);
        Assert.DoesNotContain(await CheckAsync(bucket), before.Contains);
        Assert.Equal(files, bucket.OwnedBlobs().Select(static blob => blob.BlobId));
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task An_erased_blob_that_no_object_uses_goes_without_its_grace_period(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("erased", TestBucket.Bytes(100_000));
        await bucket.PutAsync("intact", TestBucket.Bytes(100_001));
        BlobId erased = BlobId.Parse((await bucket.LocateAsync("erased")).BlobIds[0]);
        await bucket.WaitAsync(minutes: 20);
        await bucket.DeleteAsync("erased");
        await EraseAsync(network, [erased]);

        await CheckAsync(bucket);

        Assert.NotEqual(erased, Assert.Single(bucket.OwnedBlobs()).BlobId);
    }

    [Fact]
    public async Task A_restart_without_a_restore_neither_replaces_nor_deletes_missing_snapshots()
    {
        await using BackupNetwork network = await StartAsync();
        BlobId[] before = await ListSnapshotsAsync(network.Services);
        foreach (LocalNode node in network.Services.GetRequiredService<LocalNodes>().All)
            await node.Store.DeleteBlobAsync(before[^1], CancellationToken.None);
        await network.StopAsync();

        await network.StartAsync();
        await network.AdvanceAsync(TimeSpan.FromMinutes(5));

        Assert.Equal(before, await ListSnapshotsAsync(network.Services));
    }

    [Fact]
    public async Task An_erased_first_snapshot_is_replaced_and_deleted()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.WaitAsync(minutes: 5);
        BlobId only = Assert.Single(await ListSnapshotsAsync(network.Services(0)));
        await EraseAsync(network, [only]);

        Assert.NotEqual(only, Assert.Single(await CheckAsync(bucket)));
    }

    [Fact]
    public async Task The_check_waits_for_stopped_nodes_and_then_deletes_only_the_erased_snapshot()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await UploadAsync(bucket, count: 3);
        await bucket.Service<CatalogSnapshots>().TakeFullAsync(CancellationToken.None);
        BlobId[] before = await ListSnapshotsAsync(network.Services(0));
        await EraseAsync(network, [before[2]]);

        await Task.WhenAll(network.Nodes.Take(2).Select(static node => node.StopAsync()));
        Assert.Equal(before, await CheckAsync(bucket));

        await Task.WhenAll(network.Nodes.Take(2).Select(static node => node.StartAsync()));
        await bucket.WaitAsync(minutes: 15);
        Assert.Equal(before.Except([before[2]]), await ListSnapshotsAsync(network.Services(0)));
    }

    /// <summary>Uploads objects, and lets maintenance take a snapshot after each one.</summary>
    private static async Task UploadAsync(TestBucket bucket, int count)
    {
        for (int upload = 0; upload < count; upload++)
        {
            await bucket.PutAsync($"{Guid.NewGuid()}", TestBucket.Bytes(100_000));
            await bucket.WaitAsync(minutes: 20);
        }
    }

    private static Task EraseAsync(WalrusNetwork network, IEnumerable<BlobId> blobs) => Task.WhenAll(
        from blob in blobs from node in network.Nodes select node.Store.DeleteBlobAsync(blob, CancellationToken.None).AsTask());

    /// <summary>Triggers the snapshot check that follows a restore. Returns the snapshots that remain afterwards.</summary>
    private static async Task<BlobId[]> CheckAsync(TestBucket bucket)
    {
        await bucket.Service<CatalogDatabase>().WriteAsync(
            static db => ProgressTable.Forget(db, ProgressTable.SnapshotCheck), CancellationToken.None);
        await bucket.WaitAsync(minutes: 15);
        return await ListSnapshotsAsync(bucket.Network.Services(0));
    }

    private static async Task<BackupNetwork> StartAsync()
    {
        BackupNetwork network = new();
        network.Options.AddRange("--epoch", "30d");
        await network.StartAsync();
        await network.CreateBucketsAsync();
        await network.PutAsync("/private/kept", TestBucket.Bytes(100_000));
        await network.AdvanceAsync(TimeSpan.FromMinutes(20));
        return network;
    }

    /// <summary>Replaces all snapshots with a new one, and stops the server. Returns the blobs of the old snapshots.</summary>
    private static async Task<BlobId[]> EraseSnapshotsAsync(BackupNetwork network)
    {
        BlobId[] old = await ListSnapshotsAsync(network.Services);
        Assert.NotEmpty(old);
        for (int key = 0; key < 20; key++)
            await network.PutAsync($"/private/{key}", []);
        await network.Management.TakeSnapshotAsync(CancellationToken.None);
        await network.Services.GetRequiredService<SnapshotRetention>().KeepAsync(TimeSpan.Zero, CancellationToken.None);
        await network.Services.GetRequiredService<BlobDeleter>().DeleteReleasedAsync(CancellationToken.None);
        IReadOnlyList<LocalNode> nodes = network.Services.GetRequiredService<LocalNodes>().All;
        await Until("the nodes have erased the snapshots", () => !nodes.Any(node => old.Any(node.Store.ContainsMetadata)));

        // After a day, the database forgets that it deleted these blobs.
        await network.AdvanceAsync(TimeSpan.FromHours(25));
        await network.StopAsync();
        return old;
    }

    /// <summary>
    /// Asserts that the snapshots in <c>erased</c> are removed from the ledger, and that the new snapshot can restore a lost database.
    /// </summary>
    private static async Task AssertRecoversAsync(BackupNetwork network, BlobId[] erased)
    {
        for (int sweep = 0; sweep < 2; sweep++)
            await network.AdvanceAsync(TimeSpan.FromMinutes(5));
        Assert.DoesNotContain(erased, network.Services.GetRequiredService<BlobAccount>().IsCertified);
        await network.Gateway.WaitForAsync("nothing is left to heal", static status => status.IsSettled());

        await network.StopAsync();
        Array.ForEach(Directory.GetFiles(Path.Combine(network.Data, "s3"), "*.db*"), File.Delete);
        await network.StartAsync();
        await network.Management.RestoreAsync(CancellationToken.None);
        await network.AssertReadsAsync([new("/private/kept", TestBucket.Bytes(100_000))]);
    }

    private static async Task<BlobId[]> ListSnapshotsAsync(IServiceProvider services)
    {
        List<SnapshotLink> heads = await services.GetRequiredService<SnapshotIndex>().ListHeadsAsync(CancellationToken.None);
        return [.. heads.Select(static head => head.Blob.BlobId)];
    }
}
