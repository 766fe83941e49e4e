using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Node.Services;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.S3.Model;
using Walrus.Scenario.Tests.Server.Disks;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests a disk that stalls for longer than an upload waits, but is not reported as hung yet.</summary>
[LinuxOnly]
public sealed class SlowDiskTests : IAsyncDisposable
{
    private readonly RecoverySite _site = new() { HangTimeout = TimeSpan.FromMinutes(10) };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private CatalogSnapshots Snapshots => _site.Services.GetRequiredService<CatalogSnapshots>();

    private SimulatedDisk SlowDisk => _site.Disks[3];

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task A_recovery_does_not_need_a_snapshot_that_the_disk_lacks()
    {
        await FoundAndStallAsync();
        await Snapshots.TakeFullAsync(Cancel);

        // A server that is short of space deletes superseded snapshots at once.
        await Snapshots.DeleteUnneededAsync(Cancel);
        await _site.Users.PutAsync("after", S3Users.Small);
        await _site.Services.WaitForCopiesAsync(3);

        await LoseDataFolderAndTwoOtherDisksAsync();
    }

    [Fact]
    public async Task A_recovery_does_not_need_that_snapshot_if_nothing_has_changed_since()
    {
        await FoundAndStallAsync();
        await Snapshots.TakeFullAsync(Cancel);
        await _site.Services.WaitForCopiesAsync(3);

        await LoseDataFolderAndTwoOtherDisksAsync();
    }

    [Fact]
    public async Task A_small_file_that_is_locked_meanwhile_survives_the_loss_of_its_quilt()
    {
        await FoundAndStallAsync();
        await _site.Users.PutLockedAsync("deed", 5000);
        await _site.Services.WaitForCopiesAsync(3);

        await LoseDataFolderAndTwoOtherDisksAsync();
    }

    [Fact]
    public async Task The_snapshot_is_not_repeated_and_takes_over_once_the_disk_has_it()
    {
        await FoundAndStallAsync();
        ObjectId? older = (await ReadStateAsync()).Head;
        await Snapshots.TakeAsync(Cancel);
        SnapshotLink? newer = await _site.Services.GetRequiredService<SnapshotIndex>().FindNewestAsync(Cancel);

        Assert.False(await Snapshots.TakeIfChangedAsync(Cancel));
        Assert.Equal(older, (await ReadStateAsync()).Head);

        SlowDisk.Resume();
        await Until("the snapshot takes over", () => Snapshots.TakeIfChangedAsync(Cancel));
        SnapshotState state = await ReadStateAsync();
        Assert.Equal((newer!.Blob.Id, false), (state.Head, state.HasChanges));
    }

    [Fact]
    public async Task A_snapshot_does_not_wait_for_a_disk_that_has_failed()
    {
        await _site.FoundAsync();
        await _site.StopAsync();
        SlowDisk.Unplug();
        await _site.RestartAsync();
        await _site.Users.PutAsync("before", S3Users.Small);

        await Snapshots.TakeAsync(Cancel);

        Assert.False((await ReadStateAsync()).HasChanges);
    }

    [Fact]
    public async Task Files_are_moved_only_into_a_blob_that_the_disk_has()
    {
        await FoundAndStallAsync();
        int blobs = CountCertifiedBlobs();
        NewBlob pack = new(new MemoryBlobSource(new byte[1000]), new StorePlan(StorePurpose.Packing) { IsMove = true });

        Task<Placement[]> storing = Snapshots.StoreAsync(pack, Cancel);
        await Until("the other disks have certified the blob", () => CountCertifiedBlobs() > blobs);
        await _site.Services.WaitForCopiesAsync(3);
        Assert.False(storing.IsCompleted);

        SlowDisk.Resume();
        BlobId stored = (await storing)[0].Location.Blob;
        Assert.All(_site.Services.GetRequiredService<LocalNodes>().All, node => Assert.NotEmpty(node.Store.ListSlivers(stored)));
    }

    [Fact]
    public async Task A_lock_leaves_an_older_file_in_its_place_until_the_disk_has_the_copy()
    {
        await FoundAsync();
        await _site.Users.EnableLocksAsync();

        // A file in a compact blob must move to be locked.
        await _site.Users.Management.SetEncodingAsync(S3Users.Bucket, "compact", Cancel);
        await _site.Users.PutAsync("will", S3Users.Large);

        await AssertWaitsForDiskAsync(() => _site.Users.LockAsync("will"));
    }

    [Fact]
    public async Task A_file_that_is_no_longer_public_stays_in_its_place_until_the_disk_has_the_encrypted_copy()
    {
        await _site.RestartAsync();
        await _site.Users.CreateBucketAsync(isPublic: true);
        await _site.Services.Job("s3_maintenance").StopAsync(Cancel);
        await _site.Users.PutAsync("poster", S3Users.Large);
        await _site.Users.CloseBucketAsync();
        ObjectMaintenance maintenance = _site.Services.GetRequiredService<ObjectMaintenance>();
        long bucket = Assert.Single(await maintenance.FindBusyBucketsAsync());

        await AssertWaitsForDiskAsync(() => maintenance.WalkAsync(bucket, Cancel));
    }

    [Fact]
    public async Task The_margin_leaves_out_the_disk_as_soon_as_it_lacks_a_blob_and_raises_no_alarm()
    {
        await FoundAsync();
        await _site.Gateway.WaitForAsync("reads survive two disks", static status => status.DiskTolerance!.Reads == 2);

        // After a quiet second, the next change makes the node write its bookmark. Its follower then waits for the disk.
        await WaitForFullRoundOfCopiesAsync(4);
        SlowDisk.Hang(DiskCalls.Writes);
        await _site.Users.PutAsync("meanwhile", S3Users.Large);

        NodeHealth[] reports = await Task.WhenAll(_site.Services.GetRequiredService<LocalNodes>().All.Select(ReportHealthAsync));
        Assert.Single(reports, static report => report.EventProgress.Pending > 0);
        NetworkStatusBody reduced =
            await _site.Gateway.WaitForAsync("reads survive one disk", static status => status.DiskTolerance!.Reads == 1);
        Assert.All(reduced.Nodes, static node => Assert.Equal((NodeStatusBody.Up, null), (node.State, node.Problems)));
        SlowDisk.Resume();
        await _site.Gateway.WaitForAsync("the disk has caught up", static status => status.DiskTolerance!.Reads == 2);
    }

    [Fact]
    public async Task An_upload_to_a_full_server_waits_for_the_snapshot_that_frees_the_space_of_deleted_objects()
    {
        const int Length = 1_000_000;
        await _site.RestartAsync("--capacity", "16MiB");
        await _site.Users.CreateBucketAsync();
        await _site.Services.Job("s3_maintenance").StopAsync(Cancel);
        int count = 0;
        while (await _site.Users.TryPutAsync($"{count}", Length))
            count++;
        await Snapshots.TakeAsync(Cancel);
        for (int number = 0; number < count / 2; number++)
            await _site.Users.DeleteAsync($"{number}");

        await AssertWaitsForDiskAsync(() => _site.Users.PutAsync("next", Length));
    }

    /// <summary>Stalls the disk, and checks that the work goes on only when the disk has the first blob that the work stores.</summary>
    private async Task AssertWaitsForDiskAsync(Func<Task> start)
    {
        await _site.Services.WaitForCopiesAsync(4);
        ulong position = _site.Ledger.Read(static machine => machine.NextEventPosition);
        SlowDisk.Hang(DiskCalls.Writes);

        Task work = start();
        await Until("the other disks have certified a blob", () => _site.Ledger.ListCertified(position, ulong.MaxValue).Any());

        // This takes longer than the rest of the work would.
        await WaitForFullRoundOfCopiesAsync(3);
        Assert.False(work.IsCompleted, $"The work has not waited for the disk. {work.Exception}");
        SlowDisk.Resume();
        await work;
        await _site.Users.VerifyAsync();
    }

    private async Task WaitForFullRoundOfCopiesAsync(int copies)
    {
        await _site.Services.WaitForCopiesAsync(copies);
        await _site.Services.WaitForCopiesAsync(copies);
    }

    private Task<NodeHealth> ReportHealthAsync(LocalNode node) =>
        new NodeHealthReporter(node, _site.Ledger, _site.Services.GetRequiredService<IGrainFactory>(), TimeProvider.System)
            .ReportAsync(detailed: false).AsTask();

    private int CountCertifiedBlobs() => _site.Ledger.Read(static machine => machine.CertifiedBlobs(after: (BlobId?)null, 1000).Count);

    private Task<SnapshotState> ReadStateAsync() =>
        _site.Services.GetRequiredService<CatalogDatabase>().QueryAsync(SnapshotState.ReadAsync);

    private async Task FoundAsync()
    {
        await _site.FoundAsync();
        await _site.Services.Job("s3_maintenance").StopAsync(Cancel);
    }

    private async Task FoundAndStallAsync()
    {
        await FoundAsync();
        await Snapshots.TakeAsync(Cancel);
        await _site.Users.PutBothSizesAsync("before");
        await _site.WaitForAsync("every disk has the keys", static recovery => recovery.KeyShares == 4);
        await _site.Services.WaitForCopiesAsync(4);
        SlowDisk.Hang(DiskCalls.Writes);
    }

    private async Task LoseDataFolderAndTwoOtherDisksAsync()
    {
        await _site.CrashAsync();
        _site.LoseDataFolder();
        _site.ReplaceWithBlank(0);
        _site.ReplaceWithBlank(1);
        await _site.RecoverAsync();
        await _site.Users.PutBothSizesAsync("recovered");
    }
}
