using Walrus.Client.Json;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Node.Healing;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests how a running server updates its recovery copies and reports their status.</summary>
[LinuxOnly]
public sealed class RecoveryCopyTests
{
    [Fact]
    public async Task Stores_succeed_while_every_copy_is_hung_full_or_read_only_and_the_status_says_so()
    {
        await using RecoverySite site = new();
        site.Limits = site.Limits with { Alarm = TimeSpan.FromSeconds(1) };
        await site.FoundAsync();
        Action[] faults =
        [
            () => site.Hardware.HangWrites(static _ => true),
            () => site.Hardware.FailWrites(static _ => true, DeviceFaultKind.NoSpace),
            () => site.Hardware.FailWrites(static _ => true, DeviceFaultKind.ReadOnly),
        ];
        foreach ((int index, Action fault) in faults.Index())
        {
            fault();
            await site.Users.PutBothSizesAsync($"early-{index}");
            await site.WaitForAsync("no copy counts", static recovery => recovery is { State: RecoveryBody.Behind, Copies: 0 });
            await site.Users.PutBothSizesAsync($"late-{index}");
            await site.Gateway.WaitForAsync("the server is degraded", static status => status.Has("recovery_behind"));
            site.Hardware.Repair();
            await site.Services.WaitForCopiesAsync(4);
        }

        const string Ready = "The data folder can be rebuilt from the disks. 4 disks have a current copy, and 2 more disks may fail.";
        await site.Gateway.WaitForAsync(
            "all is well", static status => !status.Has("recovery_behind") && status.DescribeRecovery() == Ready);
        await site.CrashAsync();
        site.LoseDataFolder();
        await site.RecoverAsync();
    }

    [Fact]
    public async Task Another_disk_gets_the_copy_of_one_that_stays_behind_or_fails()
    {
        await using RecoverySite site = new(disks: 5);
        site.Limits = site.Limits with { Patience = TimeSpan.FromSeconds(6) };
        await site.FoundAsync();
        await site.Services.WaitForCopiesAsync(4);
        await Until("four disks have a copy", () => site.Disks.Count(HasCopy) == 4);
        (SimulatedDisk slow, SimulatedDisk spare) = (site.Disks.First(HasCopy), site.Disks.Single(static disk => !HasCopy(disk)));

        site.Hardware.HangWrites(path => path.StartsWith(slow.Folder, StringComparison.Ordinal));
        await site.Users.PutBothSizesAsync("second");
        await site.Services.WaitForCopiesAsync(4);
        await site.Services.Job("recovery_copies").SettleAsync(CancellationToken.None);
        site.Hardware.Repair();
        await Until("the surplus copy is removed", () => HasCopy(spare) && !HasCopy(slow));

        spare.Unplug();
        await Until("the first disk has a copy again", () => HasCopy(slow));
        await site.Services.WaitForCopiesAsync(4);
        await Until("the failed disk can be unmounted", () => spare.ListOpenFiles() is []);
        Assert.False(Directory.Exists(spare.Folder));

        static bool HasCopy(SimulatedDisk disk) => CopyMark.Exists(RecoverySite.FolderOn(disk));
    }

    [Fact]
    public async Task An_idle_server_leaves_its_disks_alone_and_its_copies_stay_current()
    {
        await using RecoverySite site = new();
        site.Limits = site.Limits with { Scrub = ScrubPlan.Default };
        await site.FoundAsync();

        await Until("a block has passed without a call to any disk", async () =>
        {
            (int calls, long position) = (site.Hardware.Calls, site.Ledger.Position);
            await site.Ledger.WaitForPositionAsync(position + 1);
            await site.Services.WaitForCopiesAsync(4);
            return site.Hardware.Calls == calls;
        });
    }

    [Fact]
    public async Task The_scrub_finds_damaged_copies_and_they_are_written_again()
    {
        await using RecoverySite site = new();
        site.Limits = site.Limits with { Scrub = ScrubPlan.Default with { Pause = TimeSpan.Zero } };
        await site.FoundAsync();
        await site.Services.WaitForCopiesAsync(4);

        RecoverySite.Damage(site.Disks[0], "*.journal");
        await Until("the damage is found", () => site.Log.Count(ReportsDamage) == 1);
        await site.Services.WaitForCopiesAsync(4);
        RecoverySite.Damage(site.Disks[1], "names-*");
        await Until("that damage is found too", () => site.Log.Count(ReportsDamage) == 2);
        Directory.Move(RecoverySite.FolderOn(site.Disks[2]).Root, site.PathOf("deleted"));
        await Until("the missing copy is written again", () => CopyMark.Exists(RecoverySite.FolderOn(site.Disks[2])));
        await site.Services.WaitForCopiesAsync(4);
        await site.CrashAsync();
        site.LoseDataFolder();
        site.ReplaceWithBlank(3);

        Assert.DoesNotContain("recovery copy in", (await site.RecoverAsync()).Error, StringComparison.Ordinal);

        static bool ReportsDamage(string line) => line.Contains("is written again", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_with_two_disks_reports_that_its_copies_are_behind()
    {
        await using RecoverySite site = new(disks: 2);
        site.Limits = site.Limits with { Alarm = TimeSpan.Zero };
        await site.FoundAsync();
        site.Hardware.FailWrites(static path => path.Contains("/copy/", StringComparison.Ordinal));
        await site.Users.PutBothSizesAsync("second");

        await site.Gateway.WaitForAsync("the server reports that it has no copy", static status =>
            status is { Status: NetworkStatusBody.Degraded, Processes: [{ Recovery: { State: RecoveryBody.Behind, Copies: 0 } }] });
        Assert.Matches("recovery +No disk has a current copy.*\nbackup +No backup is recorded", await site.Gateway.PrintStatusAsync());
    }
}
