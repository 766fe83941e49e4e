using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Backups.Targets;
using Walrus.Hosting.Files;
using Walrus.Hosting.Hardware;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Maintenance;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server.Backups.Restoring;

/// <summary>Tests <c>walrus restore --from</c> on a machine that has nothing but the target and its key.</summary>
[LinuxOnly]
public sealed class TargetRestoreTests(LostServer lost) : IClassFixture<LostServer>
{
    [Fact]
    public async Task One_command_brings_everything_back_on_other_disks()
    {
        await using BlankMachine machine = new(lost, disks: 6);

        CommandRun run = await machine.Commands.RestoreAsync(machine.Options);

        Assert.Contains($"Start the server with `walrus serve --data {machine.Site.Folder.Root}`", run.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(new DataFolder(machine.Site.Folder.Root).RefillSource));
        Assert.Contains("has been restored here before", (await machine.Commands.RestoreAsync(machine.Options)).Error);
        Directory.Delete(machine.Target, recursive: true);
        await machine.Site.RestartAsync();
        await lost.VerifyAsync(machine.Gateway, machine.Site.Root);
        foreach ((BlobId blob, string content) in lost.Blobs)
            Assert.Equal(content, await machine.Gateway.GetStringAsync($"/v1/blobs/{blob}"));
        NetworkStatusBody status =
            await machine.Gateway.WaitForAsync("it is well", static status => status.Status == NetworkStatusBody.Healthy);
        Assert.All([status.Encodings!.Compact!.Blobs, status.Encodings.Balanced!.Blobs], static blobs => Assert.True(blobs >= 2));
        await machine.AssertPassesChallengeAsync();
    }

    [Fact]
    public async Task A_year_later_nothing_expires_while_the_restore_waits_and_an_ordinary_start_continues_it()
    {
        await using BlankMachine machine = new(lost, disks: 2);
        string unplugged = machine.Site.PathOf("unplugged-target");
        ShiftedClock later = new(TimeSpan.FromDays(365));
        (machine.Site.Clock, lost.Users.Clock) = (later, later);
        try
        {
            TargetOperator commands = machine.Commands with
            {
                Clock = later,
                BeforeStart = () => Directory.Move(machine.Target, unplugged),
                Meanwhile = async server =>
                {
                    await AssertWaitsAsync(server, new S3Probe(machine.Site.Folder.Root) { Clock = later });
                    TargetOperator plugged = machine.Commands with { Target = unplugged };
                    (await plugged.TryPruneAsync(machine.Options)).WasRefused("still being restored");
                    TargetOperator.Interrupt(server);
                },
            };
            (await commands.TryRestoreAsync(machine.Options)).WasRefused("The restore has not ended");

            Directory.Move(unplugged, machine.Target);
            await machine.Site.RestartAsync();
            await machine.Gateway.WaitForAsync("the restore has ended", static status => !status.Has("restoring"));
            machine.Site.Server.Services.GetRequiredService<NetworkClock>().Confirmed.Follow();
            await machine.Site.Server.Services.Job("epochs").SettleAsync(CancellationToken.None);
            await machine.Gateway.WaitForAsync("the overdue epoch has ended", status => status.Epoch == lost.Epoch + 1);
            S3Probe root = new(machine.Site.Folder.Root) { Clock = later };
            await lost.VerifyAsync(machine.Gateway, root);
            Assert.Equal("meanwhile", await root.SendAsync(HttpMethod.Get, "/in-full/new"));
            await machine.AssertPassesChallengeAsync();
        }
        finally
        {
            lost.Users.Clock = TimeProvider.System;
        }
    }

    [Fact]
    public async Task Missing_and_damaged_blobs_cost_only_their_objects_until_another_target_has_them()
    {
        await using BlankMachine machine = new(lost, disks: 4);
        string[] paths = ["/in-compact/file", "/in-full/file"];
        BlobId[] blobs = Array.ConvertAll(paths, path => lost.BlobsOfObjects[path]);
        File.Delete(await lost.FindFileAsync(machine.Target, blobs[0]));
        string damaged = await lost.FindFileAsync(machine.Target, blobs[1]);
        byte[] bytes = await File.ReadAllBytesAsync(damaged);
        bytes[^100] ^= 1;
        await File.WriteAllBytesAsync(damaged, bytes);

        CommandRun run = await machine.Commands.TryRestoreAsync(machine.Options);

        Assert.Equal(1, run.ExitCode);
        Assert.Equal(
            blobs.Order().Select(static blob => $"lost         {blob}"),
            run.Out.Split('\n').Where(static line => line.StartsWith("lost", StringComparison.Ordinal)));
        await machine.AssertPassesChallengeAsync();
        Assert.Equal(paths, (await lost.ListLostObjectsAsync()).Order());
        await machine.Site.Root.SendAsync(HttpMethod.Get, paths[1], expected: HttpStatusCode.ServiceUnavailable);
        Assert.Equal(lost.Objects["/in-balanced/file"], await machine.Site.Root.SendAsync(HttpMethod.Get, "/in-balanced/file"));
        await machine.Gateway.WaitForAsync("the loss shows", static status => status.Has("blobs_unreadable") && !status.Has("restoring"));

        await machine.Site.StopAsync();
        await (machine.Commands with { Target = lost.Target }).RestoreAsync(machine.Options);
        await machine.Site.RestartAsync();
        await lost.VerifyAsync(machine.Gateway, machine.Site.Root);
    }

    [Fact]
    public async Task A_restored_server_prunes_nothing_and_displaces_no_backup_until_it_is_said_to_replace_the_old_one()
    {
        await using BlankMachine machine = new(lost, disks: 1), next = new(lost, disks: 1);
        TargetOperator later = next.Commands with { Target = machine.Target };
        string[] plan = [.. next.Options, "--dry-run"];
        await machine.Commands.RestoreAsync(machine.Options);
        await machine.Site.RestartAsync();

        RestoreHold hold = machine.Site.Server.Services.GetRequiredService<RestoreHold>();
        Assert.True(hold.MayBeDrill);
        (await machine.Commands.TryPruneAsync(machine.Options)).WasRefused("may be a drill");
        Assert.Contains("complete; its server was restored", (await machine.Commands.TryBackUpAsync(machine.Options)).Out);
        (await later.TryRestoreAsync(plan)).WasRefused("Name the backup that you want with --backup");
        Assert.Contains("goes back to backup 1 of", (await later.RestoreAsync([.. plan, "--backup", "1"])).Error);

        Assert.Equal(0, (await machine.Commands.TryPruneAsync([.. machine.Options, "--take-over"])).ExitCode);
        await Until("the running server knows that it is no drill", () => !hold.MayBeDrill);
        Assert.Equal(0, (await machine.Commands.TryPruneAsync(machine.Options)).ExitCode);
        Assert.Equal(0, (await machine.Commands.TryBackUpAsync(machine.Options)).ExitCode);
        Assert.Contains("goes back to backup 3 of", (await later.RestoreAsync(plan)).Error);
    }

    [Fact]
    public async Task A_data_folder_that_has_survived_all_its_disks_is_restored_onto_blank_ones_and_again_onto_its_own()
    {
        await using BlankMachine machine = new(lost, disks: 4), repaired = new(lost, disks: 2);
        await machine.Commands.RestoreAsync([.. machine.Options, "--take-over"]);
        await machine.Site.RestartAsync();
        BackupMonitor backups = machine.Site.Server.Services.GetRequiredService<BackupMonitor>();
        await Until("the server knows the backup of its predecessor", () => backups.Age is not null);
        Assert.Equal(0, (await machine.Commands.TryBackUpAsync(machine.Options)).ExitCode);
        await machine.Site.StopAsync();
        foreach (SimulatedDisk disk in machine.Site.Disks.All)
            Directory.Delete(DiskFolders.Slivers(disk.Folder), recursive: true);
        Directory.Move(machine.Site.Folder.Root, repaired.Site.Folder.Root);
        TargetOperator commands = repaired.Commands with { Target = machine.Target };

        (await commands.TryRestoreAsync(repaired.Options)).WasRefused("With --replace");
        CommandRun run = await commands.RestoreAsync([.. repaired.Options, "--replace"]);

        Assert.Contains("goes back to backup 2 of", run.Error, StringComparison.Ordinal);
        await commands.RestoreAsync([.. repaired.Options, "--replace", "--discard-newer"]);
        await repaired.Site.RestartAsync();
        await lost.VerifyAsync(repaired.Gateway, repaired.Site.Root);
    }

    [Fact]
    public async Task A_recovery_from_the_disks_asks_which_servers_backup_has_the_keys_and_keeps_the_later_objects()
    {
        await using BlankMachine machine = new(lost, disks: 4), drill = new(lost, disks: 1);
        await drill.Commands.RestoreAsync(drill.Options);
        await drill.Site.RestartAsync();
        Assert.Equal(0, (await drill.Commands.TryBackUpAsync(drill.Options)).ExitCode);
        await drill.Site.StopAsync();
        machine.Site.Options["keys-on-disks"] = "false";
        await machine.Commands.RestoreAsync([.. machine.Options, "--take-over"]);
        await machine.Site.RestartAsync();
        await machine.Site.Root.SendAsync(HttpMethod.Put, "/in-full/later", [.. "after the backup"u8]);
        await machine.Site.StopAsync();
        Directory.Delete(machine.Site.Folder.Root, recursive: true);
        TargetOperator commands = machine.Commands with { Target = drill.Target };

        CommandRun refused = await commands.TryRestoreAsync([.. machine.Options, "--from-disks"]);
        CommandRun run = await commands.RestoreAsync([.. machine.Options, "--from-disks", "--backup", "1"]);

        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains("and may be a drill. Backup 1 of", refused.Error, StringComparison.Ordinal);
        Assert.Contains("Missing keys and options come from backup 1 of", run.Error, StringComparison.Ordinal);
        await machine.Site.RestartAsync();
        await lost.VerifyAsync(machine.Gateway, machine.Site.Root);
        Assert.Equal("after the backup", await machine.Site.Root.SendAsync(HttpMethod.Get, "/in-full/later"));
    }

    [Fact]
    public async Task Mistakes_are_refused_before_anything_is_written()
    {
        await using BlankMachine machine = new(lost, disks: 2);
        TargetOperator commands = machine.Commands;
        string otherKey = machine.Site.PathOf("other.key");
        BackupKey.Generate(otherKey);

        (await (commands with { KeyFile = otherKey }).TryRestoreAsync(machine.Options)).WasRefused("This is not the key");
        (await (commands with { Target = machine.Site.PathOf("nowhere") }).TryRestoreAsync(machine.Options)).WasRefused("no backups in");
        (await commands.TryRestoreAsync(machine.OptionsWithoutDisks)).WasRefused("Name the new disks with --disks");
        (await commands.TryRestoreAsync([.. machine.OptionsWithoutDisks, "--disks", machine.Site.PathOf("typo")])).WasRefused("not exist");
        (await commands.TryRestoreAsync([.. machine.Options, "--backup", "7"])).WasRefused("There is no backup 7");
        (await commands.TryRestoreAsync([.. machine.Options, "--only", "names"])).WasRefused("neither --only", exitCode: 2);
        Assert.Contains("goes back to backup 1 of", (await commands.RestoreAsync([.. machine.Options, "--dry-run"])).Error);
        await File.WriteAllTextAsync(Path.Combine(machine.Target, TargetNames.Of(TargetNames.Archives, 1)), "damaged");
        (await commands.TryRestoreAsync(machine.Options)).WasRefused("Name an earlier one with --backup");

        Assert.False(Directory.Exists(machine.Site.Folder.Root));
    }

    private async Task AssertWaitsAsync(HostedServer server, S3Probe root)
    {
        NetworkClock clock = server.Services.GetRequiredService<NetworkClock>();
        clock.Confirmed.Follow();
        await root.SendAsync(HttpMethod.Put, "/in-full/new", [.. "meanwhile"u8]);
        EpochReport epoch = await server.Services.GetRequiredService<IGrainFactory>().GetGrain<IEpochGrain>(lost.Epoch).WakeAsync();
        Assert.True(epoch is { Stage: EpochStage.Open, Due: { } due } && due < clock.GetUtcNow().AddDays(-300), $"{epoch}");

        foreach (string path in lost.Objects.Keys)
            await root.SendAsync(HttpMethod.Get, path, expected: HttpStatusCode.ServiceUnavailable);
        foreach (string path in lost.Blobs.Keys.Select(static blob => $"/v1/blobs/{blob}").Append(lost.SitePath))
        {
            using HttpResponseMessage response = await server.Gateway.GetAsync(path);
            Assert.Equal((path, HttpStatusCode.ServiceUnavailable), (path, response.StatusCode));
        }

        NetworkStatusBody status = await server.Gateway.WaitForAsync(
            "only the restore and its obstacle show",
            static status => status.Processes[0].Problems is [{ Name: "restoring", Reason: { } reason }]
                && reason.Contains("There are no backups in", StringComparison.Ordinal));
        Assert.Equal((NetworkStatusBody.Degraded, lost.Epoch), (status.Status, status.Epoch));
    }
}
