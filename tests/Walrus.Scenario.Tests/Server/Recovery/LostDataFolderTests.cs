using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;
using Walrus.Node.Expiry;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Storage.Devices;
using Walrus.Storage.Snapshots;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests recovery when the data folder is lost while other operations are in progress.</summary>
[LinuxOnly]
public sealed class LostDataFolderTests : IAsyncDisposable
{
    private readonly RecoverySite _site = new();

    private CatalogSnapshots Snapshots => _site.Services.GetRequiredService<CatalogSnapshots>();

    private IReadOnlyList<LocalNode> Nodes => _site.Services.GetRequiredService<LocalNodes>().All;

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    /// <summary>
    /// The test converts an object to the compact encoding, which moves it to a new blob. Writes to the recovery copies are blocked first,
    /// so the copies still refer to the old blob.
    /// </summary>
    [Fact]
    public async Task An_object_survives_if_its_source_was_deleted_before_any_copy_knew_its_new_place()
    {
        await _site.FoundAsync();
        BlobId source = await LocateAsync("first-large");
        await _site.Services.WaitForCopiesAsync(4);
        _site.Hardware.HangWrites(static _ => true);

        await _site.Users.Management.SetEncodingAsync(S3Users.Bucket, "compact", CancellationToken.None);
        await Until("the object is converted", async () =>
        {
            await _site.Services.Job("s3_maintenance").SettleAsync(CancellationToken.None);
            return await LocateAsync("first-large") != source;
        });
        await DeleteOnLedgerAsync(source);
        await _site.CrashAsync();
        _site.LoseDataFolder();

        await _site.RecoverAsync();
    }

    [Fact]
    public async Task Erasing_waits_for_the_slowest_copy_that_counts()
    {
        _site.Limits = _site.Limits with { MaxLag = TimeSpan.FromHours(1) };
        await _site.FoundAsync();
        BlobId blob = await LocateAsync("first-large");
        await Until("every node has the blob", () => Nodes.All(node => node.Store.ContainsMetadata(blob)));
        await _site.Services.WaitForCopiesAsync(4);
        _site.Hardware.HangWrites(path => path.StartsWith(_site.Disks[0].Folder, StringComparison.Ordinal));

        await _site.Users.DeleteAsync("first-large");
        await DeleteOnLedgerAsync(blob);
        await _site.Services.WaitForCopiesAsync(3);
        await _site.Services.Job("node_expiry").SettleAsync(CancellationToken.None);
        Assert.All(Nodes, node => Assert.True(node.Store.ContainsMetadata(blob)));

        _site.Hardware.Repair();
        await Until("the nodes have erased the blob", () => !Nodes.Any(node => node.Store.ContainsMetadata(blob)));
    }

    [Fact]
    public async Task Changes_around_snapshots_survive()
    {
        await _site.FoundAsync();
        using CancellationTokenSource done = new();
        Task steps = Task.Run(async () =>
        {
            while (!done.IsCancellationRequested)
                await _site.Services.Job("recovery_copies").SettleAsync(CancellationToken.None);
        });
        for (int round = 0; round < 3; round++)
        {
            await Task.WhenAll(Snapshots.TakeAsync(CancellationToken.None), _site.Users.PutAsync("overwritten", S3Users.Small));
            await _site.Users.PutBothSizesAsync($"before-{round}");
            await Snapshots.TakeAsync(CancellationToken.None);
            await _site.Users.PutAsync($"after-{round}", S3Users.Small);
            await _site.Users.DeleteAsync($"before-{round}-small");
        }

        await done.CancelAsync();
        await steps;
        await _site.Services.WaitForCopiesAsync(4);
        Assert.Single(Directory.GetFiles(RecoverySite.FolderOn(_site.Disks[0]).Copy, "names-*"));
        await _site.CrashAsync();
        _site.LoseDataFolder();

        await _site.RecoverAsync();
    }

    /// <summary>
    /// Taking a snapshot deletes all rows of the change log, and SQLite then restarts its row numbers at 1. The job that writes the
    /// recovery copies must not skip the new rows.
    /// </summary>
    [Fact]
    public async Task A_step_that_starts_while_a_snapshot_forgets_its_changes_misses_no_later_change()
    {
        await _site.FoundAsync();
        await _site.Services.WaitForCopiesAsync(4);
        JobRunner copies = _site.Services.Job("recovery_copies");
        await copies.StopAsync(CancellationToken.None);
        await Until("a step has started at that moment", () => TryStepDuringSnapshotAsync(copies));

        await _site.Users.PutBothSizesAsync("next");
        Task current = _site.Services.WaitForCopiesAsync(4);
        await Until("the copies have the new objects", async () =>
        {
            await copies.SettleAsync(CancellationToken.None);
            return current.IsCompletedSuccessfully;
        });
        await _site.CrashAsync();
        _site.LoseDataFolder();

        await _site.RecoverAsync();
    }

    [Fact]
    public async Task A_crash_before_the_mark_leaves_the_previous_point_and_the_copies_continue_from_it()
    {
        await _site.FoundAsync();
        await _site.Services.WaitForCopiesAsync(4);
        _site.Hardware.FailWrites(
            static path => path.Contains("mark-", StringComparison.Ordinal) || path.Contains("commits-", StringComparison.Ordinal));
        await _site.Users.PutAsync("unmarked", S3Users.Large);
        await Until("every copy has records beyond its mark", () => _site.Hardware.Faults >= 12);
        await _site.CrashAsync();
        _site.LoseDataFolder();
        _site.Users.Forget("unmarked");

        await _site.RecoverAsync();

        Assert.Equal(HttpStatusCode.NotFound, await _site.Users.FindAsync("unmarked"));
        await _site.Users.PutBothSizesAsync("later");
        await _site.Services.WaitForCopiesAsync(4);
        Assert.DoesNotContain(_site.Log, static line => line.Contains("recovery copy", StringComparison.Ordinal));
        await _site.CrashAsync();
        _site.LoseDataFolder();
        await _site.RecoverAsync();
    }

    [Fact]
    public async Task The_recovered_server_stores_renews_passes_its_challenges_and_survives_the_same_loss_again()
    {
        _site.Limits = _site.Limits with { SnapshotDistance = 20 };
        await _site.FoundAsync();
        _site.HasControls = true;
        await LoseFolderAndDiskAsync(disk: 0);
        await _site.Gateway.WaitForAsync("the node has healed", static status => status.IsSettled());
        await _site.Users.PutBothSizesAsync("second");

        BlobId blob = await LocateAsync("first-large");
        Epoch end = _site.Ledger.Read(machine => machine.FindEnd(blob))!.Value;
        await DevelopmentControls.AdvanceAsync(_site.Gateway, epochs: 2);
        var events = _site.Ledger.Read(static machine => machine.Events(machine.FirstRetainedEvent, 1000));
        ChallengeSettled settled = events.Select(static entry => entry.Body).OfType<ChallengeSettled>().Last();
        Assert.Equal(4, settled.Members.Count(static member => member.Unproven.IsEmpty));
        await DevelopmentControls.AdvanceAsync(_site.Gateway, epochs: end.Value / 2);
        blob = await LocateAsync("first-large");
        await Until("the blob is renewed", () => _site.Ledger.Read(machine => machine.FindEnd(blob)) > end);
        await Until("the copies have a recent snapshot", async () =>
        {
            LocalLedgerSnapshots copied = new(new LocalDevice(RecoverySite.FolderOn(_site.Disks[0]).Copy));
            return (await copied.ListAsync(CancellationToken.None)).Any(position => position > _site.Ledger.Position * 0.6);
        });

        await LoseFolderAndDiskAsync(disk: 1);
        Assert.InRange(_site.Ledger.Executed, 0, _site.Ledger.Position / 2);
    }

    /// <summary>
    /// Takes a snapshot, and tries to provoke a race: the job that updates the recovery copies should start just before the snapshot clears
    /// the change log. Returns false if that moment was missed.
    /// </summary>
    private async Task<bool> TryStepDuringSnapshotAsync(JobRunner copies)
    {
        CatalogDatabase catalog = _site.Services.GetRequiredService<CatalogDatabase>();
        await _site.Users.PutAsync("changed", S3Users.Small);
        ObjectId? before = (await catalog.QueryAsync(SnapshotState.ReadAsync)).Head;
        Task? step = null;
        Task snapshot = Snapshots.TakeAsync(CancellationToken.None);
        while (!snapshot.IsCompleted)
            await catalog.WriteAsync(InterfereAsync, CancellationToken.None);
        await Task.WhenAll(snapshot, step ?? Task.CompletedTask);
        return step is not null;

        async Task InterfereAsync(SqlSession db)
        {
            if (await catalog.QueryAsync(SnapshotState.ReadAsync) is { HasChanges: true } state && state.Head != before)
                step ??= copies.SettleAsync(CancellationToken.None);
        }
    }

    private async Task LoseFolderAndDiskAsync(int disk)
    {
        await _site.Services.WaitForCopiesAsync(4);
        await _site.CrashAsync();
        _site.LoseDataFolder();
        _site.ReplaceWithBlank(disk);
        await _site.RecoverAsync();
    }

    private async Task<BlobId> LocateAsync(string key) =>
        BlobId.Parse((await _site.Users.Management.GetPlacementAsync(S3Users.Bucket, key, CancellationToken.None)).BlobIds[0]);

    /// <summary>
    /// Takes a snapshot and immediately deletes an unused blob, as a server does when it is out of space. Then runs the nodes' expiry task,
    /// which may erase the blob's slivers.
    /// </summary>
    private async Task DeleteOnLedgerAsync(BlobId blob)
    {
        await Snapshots.TakeAsync(CancellationToken.None);
        await Snapshots.DeleteUnneededAsync(CancellationToken.None);
        Assert.Null(_site.Ledger.Read(machine => machine.FindEnd(blob)));
        await Until("the nodes have seen it", () => Nodes.All(node => node.Ended.ContainsKey(blob) || !node.Store.ContainsMetadata(blob)));
        foreach (NodeMaintenance maintenance in _site.Services.GetRequiredService<NodeMaintenanceRegistry>().All)
            await maintenance.ExpireAsync(CancellationToken.None);
    }
}
