using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.Scenario.Tests.Server.Disks;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>
/// Tests the safety checks for disks that contain recovery copies of the data folder. The checks run in <c>walrus restore</c> and at server
/// startup.
/// </summary>
[LinuxOnly]
public sealed class DiskRestoreTests : IAsyncDisposable
{
    private readonly RecoverySite _site = new();

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task Mistakes_are_refused_with_their_cause()
    {
        (await _site.RunAsync("restore")).WasRefused("Name the archive as FILE, or use --from-disks", exitCode: 2);
        (await _site.RunAsync("restore", "--from-disks", "--only", "names")).WasRefused("Leave out --only", exitCode: 2);
        (await _site.RunAsync("restore", "--from-disks")).WasRefused("There is no recovery copy");
        (await RecoveryChecks.RunAsync(["restore", "--from-disks", "--data", _site.Data])).WasRefused("needs the server's --disks");

        await _site.FoundAsync();
        await _site.Services.WaitForCopiesAsync(4);
        (await _site.RunAsync("restore", "--from-disks")).WasRefused("A server is running");
        _site.Hardware.HangWrites(static _ => true);
        await _site.Users.PutBothSizesAsync("uncopied");
        (await _site.RunAsync("backup", _site.Archive)).Succeeded();
        await _site.CrashAsync();
        (await _site.RunAsync("restore", "--from-disks")).WasRefused("With --replace");
        (await _site.RunAsync("restore", "--from-disks", "--replace")).WasRefused("has transactions that the copies lack");

        _site.LoseDataFolder();
        (await _site.RunAsync("restore", _site.Archive, "--from-disks")).WasRefused("The backup is newer than the copies");
        _site.Disks.ForEach(static disk => RecoverySite.Damage(disk, "*.journal"));
        (await _site.RunAsync("restore", "--from-disks")).WasRefused("Every recovery copy on these disks is damaged");
        _site.Disks.RemoveRange(1, 3);
        (await _site.RunAsync("restore", "--from-disks")).WasRefused("no two shares fit together");
        Assert.False(Directory.Exists(_site.Data));
    }

    [Fact]
    public async Task A_restore_passes_over_damaged_and_missing_disks_and_can_be_repeated_after_an_interruption()
    {
        await _site.FoundAsync();
        (await _site.RunAsync("backup", _site.Archive)).Succeeded();
        await _site.Users.PutAsync("later", S3Users.Large);
        await _site.Services.WaitForCopiesAsync(4);
        await _site.CrashAsync();
        _site.LoseDataFolder();
        RecoverySite.Damage(_site.Disks[0], "*.journal");
        RecoverySite.Damage(_site.Disks[1], "names-*");
        _site.Disks[2].Unplug();

        DirectoryInfo obstacle = Directory.CreateDirectory(Path.Combine(_site.Data, "s3", "recovered-names"));
        (await _site.RunAsync("restore", "--from-disks")).WasRefused("recovered-names");
        Assert.Contains("has not finished", await _site.RefusalAsync(), StringComparison.Ordinal);
        (await _site.RunAsync("restore", _site.Archive, "--replace", "--take-over")).WasRefused("add --discard-newer");
        obstacle.Delete();
        CommandRun run = await _site.RecoverAsync();

        Assert.Contains($"The last change in {RecoverySite.FolderOn(_site.Disks[3]).Copy} is from", run.Error, StringComparison.Ordinal);
        await _site.Gateway.WaitForAsync("the disk is missed", status => status.Disk(_site.Disks[2].Folder).State == DiskBody.Missing);
        await _site.Services.WaitForCopiesAsync(3);
    }

    [Fact]
    public async Task A_disk_that_is_left_out_is_named_and_its_node_heals_onto_the_others()
    {
        await _site.FoundAsync();
        await _site.StopAsync();
        _site.LoseDataFolder();
        _site.Disks.RemoveAt(0);

        Assert.Contains("disk-1 was at", (await _site.RecoverAsync()).Error, StringComparison.Ordinal);
        await _site.Gateway.WaitForAsync("the node has healed", static status => status.IsSettled() && !status.Has("disk_missing"));
    }

    [Fact]
    public async Task A_server_that_has_lost_only_its_names_advises_the_restore_that_loses_none()
    {
        await _site.FoundAsync();
        await _site.Services.WaitForCopiesAsync(4);
        await _site.CrashAsync();
        Directory.Delete(Path.Combine(_site.Data, "s3"), recursive: true);
        await _site.RestartAsync();
        await _site.Gateway.WaitForAsync("the loss is noticed", static status => status.Has("s3_database_outdated"));
        Assert.Contains("restore --from-disks --replace", await _site.Gateway.GetTextAsync("/health"), StringComparison.Ordinal);
        await _site.StopAsync();

        await _site.RecoverAsync("--replace");
    }

    [Fact]
    public async Task Names_that_are_still_loading_are_not_reported_as_an_outdated_database()
    {
        await _site.RestartAsync();
        CatalogFence fence = _site.Services.GetRequiredService<CatalogFence>();
        RecoveredNames names = new(Path.Combine(_site.Data, "s3"));
        await names.WriteAsync(static _ => Task.CompletedTask);

        await Assert.ThrowsAsync<S3Exception>(() => fence.CheckAsync(newest: null));

        string health = await _site.Gateway.GetTextAsync("/health");
        Assert.Contains("\ns3_names_loading: S3 is still loading", health, StringComparison.Ordinal);
        Assert.DoesNotContain("s3_database_outdated", health, StringComparison.Ordinal);
        Assert.DoesNotContain(_site.Log, static line => line.Contains("Unhealthy", StringComparison.Ordinal));

        names.Delete();
        await Until("the problem has ended", async () =>
        {
            await fence.CheckAsync(newest: null);
            return !(await _site.Gateway.GetTextAsync("/health")).Contains("s3_names_loading", StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task The_old_data_folder_is_refused_even_before_the_new_one_has_started()
    {
        await _site.FoundAsync();
        await _site.StopAsync();
        Directory.Move(_site.Data, _site.PathOf("old"));
        (await _site.RunAsync("restore", "--from-disks")).Succeeded();
        _site.LoseDataFolder();
        Directory.Move(_site.PathOf("old"), _site.Data);

        Assert.Contains("This ledger was replaced", await _site.RefusalAsync(), StringComparison.Ordinal);

        await _site.RestartAsync("--ledger-was-restored");
        await _site.RestartAsync();
        await _site.Users.VerifyAsync();
    }

    [Fact]
    public async Task Replacing_a_ledger_also_sets_its_copies_aside()
    {
        await _site.FoundAsync();
        (await _site.RunAsync("backup", _site.Archive)).Succeeded();
        await _site.Users.PutAsync("later", S3Users.Large);
        await _site.StopAsync();

        // The first restore leaves a ledger that is older than the recovery copies. A second restore must still succeed.
        (await _site.RunAsync("restore", _site.Archive, "--replace")).Succeeded();
        (await _site.RunAsync("restore", _site.Archive, "--replace")).Succeeded();
        await _site.RestartAsync();

        Assert.Equal(HttpStatusCode.NotFound, await _site.Users.FindAsync("later"));
        await _site.Services.WaitForCopiesAsync(4);
        Assert.All(_site.Disks, static disk => Assert.Single(Directory.GetDirectories(RecoverySite.FolderOn(disk).Root, "replaced_*")));
    }

    [Fact]
    public async Task Going_back_to_a_backup_must_be_deliberate_and_never_overwrites_a_newer_copy()
    {
        await _site.FoundAsync();
        (await _site.RunAsync("backup", _site.Archive)).Succeeded();
        await _site.Users.PutAsync("later", S3Users.Large);
        await _site.StopAsync();
        Directory.Delete(Path.Combine(_site.Data, "ledger"), recursive: true);
        (await _site.RunAsync("restore", _site.Archive, "--replace")).WasRefused("add --discard-newer");

        // Without --disks, the restore cannot discard the newer recovery copies, so the server then refuses to start.
        (await RecoveryChecks.RunAsync(["restore", _site.Archive, "--replace", "--data", _site.Data])).Succeeded();
        Assert.Contains("The ledger lacks blocks of the recovery copy", await _site.RefusalAsync(), StringComparison.Ordinal);

        (await _site.RunAsync("restore", _site.Archive, "--replace")).WasRefused("add --discard-newer");
        (await _site.RunAsync("restore", _site.Archive, "--replace", "--discard-newer")).Succeeded();
        _site.Disks[0].Unplug();
        await _site.RestartAsync();
        Assert.Equal(HttpStatusCode.NotFound, await _site.Users.FindAsync("later"));
        _site.Users.Forget("later");
        await _site.Users.PutBothSizesAsync("other");
        await _site.Services.WaitForCopiesAsync(3);
        await _site.CrashAsync();
        Assert.Single(Directory.GetDirectories(RecoverySite.FolderOn(_site.Disks[1]).Root, "replaced_*"));

        _site.LoseDataFolder();
        _site.Disks[0].PlugIn();
        (await _site.RunAsync("restore", "--from-disks")).WasRefused("Two copies diverge");
        Directory.Move(RecoverySite.FolderOn(_site.Disks[0]).Copy, _site.PathOf("unwanted"));
        await _site.RecoverAsync();
    }
}
