using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Grains.Health;
using Walrus.Grains.Nodes;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.S3.Tests;
using Walrus.Server.Tests.Disks;
using Walrus.Testing;

namespace Walrus.Server.Tests.Backups;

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

        await AssertRecoversAsync(network, erased);
    }

    [Fact]
    public async Task A_missing_snapshot_is_deleted_only_after_a_restore_and_when_the_nodes_can_be_trusted()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        for (int round = 0; round < 3; round++)
        {
            await bucket.PutAsync("key", [1]);
            await bucket.WaitAsync(minutes: 20);
        }

        await bucket.WaitAsync(minutes: 60);
        BlobId[] all = await ListSnapshotsAsync(network.Services(0));
        await Task.WhenAll(network.Nodes.Select(async node => await node.Store.DeleteBlobAsync(all[0], CancellationToken.None)));
        await AssertRemainAsync(all);

        await Task.WhenAll(network.Nodes.Take(2).Select(static node => node.StopAsync()));
        await bucket.Service<CatalogDatabase>().WriteAsync(static db => ProgressTable.Forget(db, BlobTable.NoBucket), default);
        await AssertRemainAsync(all);

        bucket.Service<HealthRegistry>().Report(MovePause.DisksReplaced, "The disks were replaced.");
        await Task.WhenAll(network.Nodes.Take(2).Select(static node => node.StartAsync()));
        await AssertRemainAsync(all);

        bucket.Service<HealthRegistry>().Report(MovePause.DisksReplaced, reason: null);
        await AssertRemainAsync(all[1..]);

        async Task AssertRemainAsync(BlobId[] expected)
        {
            await bucket.WaitAsync(minutes: 10);
            Assert.Equal(expected, await ListSnapshotsAsync(network.Services(0)));
        }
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

    /// <summary>Asserts that the erased snapshots leave the ledger, and that the new snapshot can restore a lost database.</summary>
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
