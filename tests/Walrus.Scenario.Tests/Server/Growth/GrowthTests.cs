using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Nodes;
using Walrus.Scenario.Tests.Server.Backups.Restoring;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Scenario.Tests.Server.Serving;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Growth;

/// <summary>Tests that the nodes of <c>walrus serve</c> follow its disks.</summary>
[LinuxOnly]
public sealed class GrowthTests : IAsyncDisposable
{
    private readonly GrowingSite _server = new(disks: 4, shards: 60);

    private ServedSite Site => _server.Site;

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task Two_more_disks_bring_their_room_and_a_disk_that_leaves_takes_its_node()
    {
        await _server.FoundAsync();
        ulong before = (await _server.Gateway.WaitForAsync("it is settled", DiskChecks.IsSettled)).BalancedRoom();

        await AddDisksAsync(2);
        Assert.StartsWith(
            "The room of node-4 and node-5 arrives in epoch 2, at ", await _server.WaitForDateAsync("growth"), StringComparison.Ordinal);
        NetworkStatusBody grown = await _server.SettleAsync(nodes: 6);
        Assert.InRange((double)grown.BalancedRoom() / before, 1.4, 1.6);
        Assert.Equal(3, grown.DiskTolerance!.Reads);

        SimulatedDisk leaving = await RemoveFirstDiskAsync();
        await _server.WaitForDateAsync("shrinking");
        await _server.PutAsync();
        NetworkStatusBody during = await _server.Gateway.WaitForAsync("it has its margin", static now => now.DiskTolerance?.Reads == 3);
        Assert.Equal(DiskBody.Emptying, during.Disk(leaving.Folder).State);

        Assert.Equal(DiskBody.Empty, (await _server.SettleAsync(nodes: 5)).Disk(leaving.Folder).State);
        leaving.Unplug();
        await Site.RestartAsync();
        Assert.Equal(5, (await _server.WaitUntilHealthyAsync(nodes: 5)).ListDisks().Count());
        Assert.Equal([12, 12, 12, 12, 12], _server.Shards);
        Assert.Equal(5, (await Site.Server.Services.GetRequiredService<NodeControls>().ListAsync(CancellationToken.None)).Count);
        await _server.AssertReadsAsync();
    }

    [Fact, Suite(Suite.Disks)]
    public async Task A_small_disk_joins_a_node_and_costs_no_room()
    {
        await _server.FoundAsync();
        ulong before = (await _server.Gateway.WaitForAsync("it is settled", DiskChecks.IsSettled)).BalancedRoom();
        SimulatedDisk small = Site.Disks.Add("small", 100 << 20);

        await Site.RestartAsync();

        NetworkStatusBody status = await _server.SettleAsync(nodes: 4);
        Assert.Single(status.Disk(small.Folder).Nodes);
        Assert.InRange((double)status.BalancedRoom() / before, 0.98, 1.1);
        Assert.Equal(2, status.DiskTolerance!.Reads);
    }

    [Fact, Suite(Suite.Disks)]
    public async Task A_dead_disk_that_is_given_up_takes_its_node_once_the_others_have_healed()
    {
        await GrowAsync();
        await Site.StopAsync();
        _server.Listed[0].Unplug();

        await RemoveFirstDiskAsync();
        await _server.WaitForDateAsync("shrinking");

        Assert.Equal(2, (await _server.SettleAsync(nodes: 5)).DiskTolerance!.Reads);
        Array.ForEach(_server.Listed[..2], static disk => disk.Unplug());
        await _server.AssertReadsAsync();
    }

    [Fact, Suite(Suite.Disks)]
    public async Task A_node_stays_while_another_lacks_room_and_keeps_its_disk_if_that_is_listed_again()
    {
        await GrowAsync();
        _server.Listed[1].Fill(leaving: 80 << 20);

        await RemoveFirstDiskAsync();
        await WaitForTextAsync("has no room for them");
        await DevelopmentControls.AdvanceAsync(_server.Gateway, epochs: 2);
        Assert.Equal(6, _server.Shards.Length);

        Site.Removed.Clear();
        await Site.RestartAsync();
        _server.Listed[1].Unfill();
        Assert.DoesNotContain((await _server.SettleAsync(nodes: 6)).Nodes, static node => node.Name == "node-6");
    }

    [Fact, Suite(Suite.Disks)]
    public async Task A_disk_that_is_listed_again_after_its_node_was_retired_gets_a_new_one()
    {
        await GrowAsync();
        SimulatedDisk disk = await RemoveFirstDiskAsync();
        await _server.WaitForDateAsync("shrinking");

        Site.Removed.Clear();
        await Site.RestartAsync();
        await _server.WaitForDateAsync("growth");

        Assert.Equal(["node-6"], (await _server.SettleAsync(nodes: 6)).Disk(disk.Folder).Nodes);
        await Site.RestartAsync();
        await Until("the old store is deleted", () => Directory.GetDirectories(DiskFolders.Slivers(disk.Folder)).Length == 1);
        await _server.AssertReadsAsync();
    }

    [Fact, Suite(Suite.Disks)]
    public async Task A_restore_on_a_blank_machine_has_the_added_nodes_and_not_the_one_that_left()
    {
        await GrowAsync();
        await RemoveFirstDiskAsync();
        await _server.WaitForDateAsync("shrinking");
        string[] nodes = ListMembers(await _server.SettleAsync(nodes: 5));
        TargetOperator commands = new(Site.PathOf("target"), Site.PathOf("backup.key"));
        await commands.BackUpAsync("--data", Site.Folder.Root);
        await Site.StopAsync();

        await using ServedSite blank = new(disks: 5) { IsDevelopment = true };
        blank.Options.Remove("shards");
        foreach (SimulatedDisk disk in blank.Disks.All)
            Directory.CreateDirectory(DiskFolders.Slivers(disk.Folder));
        string[] options = [.. blank.Options.SelectMany(static option => (string[])[$"--{option.Key}", option.Value])];
        commands = commands with { Hardware = blank.Disks };
        await InterruptRestoreAsync(commands, [.. options, .. SimulatedDisks.Option(blank.Disks.All)]);

        // No committee changes during a restore, so a disk that is added now must join a node.
        Directory.CreateDirectory(DiskFolders.Slivers(blank.Disks.Add("added").Folder));
        await commands.RestoreAsync([.. options, .. SimulatedDisks.Option(blank.Disks.All)]);

        await blank.RestartAsync();
        NetworkStatusBody status = await blank.Server.Gateway.WaitForAsync("it is settled", DiskChecks.IsSettled);
        Assert.Equal(nodes, status.ListDisks().Select(static entry => Assert.Single(entry.Disk.Nodes)).Distinct().Order());
        await _server.AssertReadsAsync(blank);
    }

    [Fact, Suite(Suite.Disks)]
    public async Task A_node_that_has_left_runs_again_if_an_older_ledger_is_restored()
    {
        await GrowAsync();
        string archive = Site.PathOf("backup.zip");
        (await RecoveryChecks.RunAsync(["backup", archive, "--data", Site.Folder.Root])).Succeeded();
        await RemoveFirstDiskAsync();
        await _server.WaitForDateAsync("shrinking");
        await _server.SettleAsync(nodes: 5);
        await Site.StopAsync();

        (await RecoveryChecks.RunAsync(["restore", archive, "--replace", "--discard-newer", "--data", Site.Folder.Root])).Succeeded();
        await Site.RestartAsync();
        await WaitForTextAsync("which had left. Restart the server.");
        await Site.RestartAsync();

        Assert.Equal(6, ListMembers(await _server.Gateway.WaitForAsync("all nodes have healed", DiskChecks.IsSettled)).Length);
        await _server.AssertReadsAsync();

        // The earlier shares of the keys said that the node had left.
        await RestoreFromDisksAsync();
        Assert.Empty(Directory.GetFiles(Site.Folder.KeysFolder, "*.left"));
    }

    [Fact, Suite(Suite.Disks)]
    public async Task A_restore_from_the_disks_has_the_added_nodes_and_not_the_one_that_left()
    {
        await GrowAsync();
        SimulatedDisk leaving = await RemoveFirstDiskAsync();
        await _server.WaitForDateAsync("shrinking");
        string[] nodes = ListMembers(await _server.SettleAsync(nodes: 5));
        leaving.Unplug();

        await RestoreFromDisksAsync();
        await Site.RestartAsync();

        NetworkStatusBody status = await _server.Gateway.WaitForAsync("it is settled", DiskChecks.IsSettled);
        Assert.Equal(nodes, status.ListDisks().Select(static entry => Assert.Single(entry.Disk.Nodes)).Order());
        await _server.AssertReadsAsync();
    }

    [Theory, Suite(Suite.Disks)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_archive_from_before_the_growth_gets_its_shards_back_although_too_few_have_stayed(bool losesDataFolder)
    {
        await _server.FoundAsync();
        byte[] content = Bytes.Random(seed: 0, 100_000);
        string blob = await StoreCompactAsync(content), archive = Site.PathOf("backup.zip");
        (await RecoveryChecks.RunAsync(["backup", archive, "--data", Site.Folder.Root])).Succeeded();
        await AddDisksAsync(3);
        await _server.WaitForDateAsync("growth");
        await _server.SettleAsync(nodes: 7);
        await Site.StopAsync();
        if (losesDataFolder)
            Directory.Delete(Site.Folder.Root, recursive: true);

        string[] target = ["--data", Site.Folder.Root, .. SimulatedDisks.Option(_server.Listed)];
        (await RecoveryChecks.RunAsync(["restore", archive, "--replace", "--discard-newer", "--take-over", .. target])).Succeeded();
        await Site.RestartAsync();

        await Until("the compact blob is back", async () =>
        {
            using HttpResponseMessage response = await _server.Gateway.GetAsync($"/v1/blobs/{blob}");
            return (await response.Content.ReadAsByteArrayAsync()).SequenceEqual(content);
        });
        await _server.WaitForDateAsync("growth");
        await _server.Gateway.WaitForAsync("all nodes have healed", DiskChecks.IsSettled);
        await _server.AssertReadsAsync();
    }

    [Fact, Suite(Suite.Disks)]
    public async Task Without_keys_on_the_disks_a_node_joins_only_after_a_backup_and_no_other_leaves_before()
    {
        Site.Options["keys-on-disks"] = "false";
        await _server.FoundAsync();
        await AddDisksAsync(1);
        await WaitForTextAsync("neither on the disks nor in a backup");
        await RemoveFirstDiskAsync();
        await WaitForTextAsync("only 3 nodes would remain");

        (await RecoveryChecks.RunAsync(["backup", Site.PathOf("backup.zip"), "--data", Site.Folder.Root])).Succeeded();

        await _server.WaitForDateAsync("shrinking");
        Assert.Contains("node-4", ListMembers(await _server.SettleAsync(nodes: 4)));
        await _server.AssertReadsAsync();
    }

    [Fact, Suite(Suite.Disks)]
    public async Task A_restore_from_the_disks_names_the_node_whose_keys_an_old_backup_lacks_and_a_later_one_supplies_them()
    {
        string older = Site.PathOf("older.zip"), later = Site.PathOf("later.zip");
        Site.Options["keys-on-disks"] = "false";
        await _server.FoundAsync();
        (await RecoveryChecks.RunAsync(["backup", older, "--data", Site.Folder.Root])).Succeeded();
        await AddDisksAsync(1);
        (await RecoveryChecks.RunAsync(["backup", later, "--data", Site.Folder.Root])).Succeeded();
        await _server.WaitForDateAsync("growth");
        await _server.SettleAsync(nodes: 5);
        await Site.StopAsync();
        Directory.Delete(Site.Folder.Root, recursive: true);
        string[] restore = ["restore", "--from-disks", "--data", Site.Folder.Root, .. SimulatedDisks.Option(_server.Listed)];

        CommandRun lacking = await RecoveryChecks.RunAsync([.. restore, older]);
        CommandRun completed = await RecoveryChecks.RunAsync([.. restore, later, "--only", "keys"]);

        Assert.Equal((0, 0), (lacking.ExitCode, completed.ExitCode));
        Assert.Contains("The keys of node-4 are missing.", lacking.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("are missing", completed.Error, StringComparison.Ordinal);
        await Site.RestartAsync();
        Assert.Contains("node-4", ListMembers(await _server.Gateway.WaitForAsync("it is settled", DiskChecks.IsSettled)));
    }

    /// <summary>Hides the target once the archive is restored, so that the restore is still waiting for it when it is stopped.</summary>
    private static async Task InterruptRestoreAsync(TargetOperator commands, string[] options)
    {
        string hidden = $"{commands.Target}.hidden";
        TargetOperator interrupted = commands with
        {
            BeforeStart = () => Directory.Move(commands.Target, hidden),
            Meanwhile = static server =>
            {
                TargetOperator.Interrupt(server);
                return Task.CompletedTask;
            },
        };
        Assert.Contains("The restore has not ended.", (await interrupted.TryRestoreAsync(options)).Error, StringComparison.Ordinal);
        Directory.Move(hidden, commands.Target);
    }

    private static string[] ListMembers(NetworkStatusBody status) =>
        [.. status.Nodes.Where(static node => node.Shards > 0).Select(static node => node.Name).Order()];

    private async Task GrowAsync()
    {
        await _server.FoundAsync();
        await AddDisksAsync(2);
        await _server.WaitForDateAsync("growth");
        await _server.SettleAsync(nodes: 6);
    }

    private async Task RestoreFromDisksAsync()
    {
        await Site.Server.Services.Job("recovery_keys").SettleAsync(CancellationToken.None);
        await Site.StopAsync();
        Directory.Delete(Site.Folder.Root, recursive: true);
        string[] disks = SimulatedDisks.Option(_server.Listed);
        (await RecoveryChecks.RunAsync(["restore", "--from-disks", "--data", Site.Folder.Root, .. disks])).Succeeded();
    }

    private async Task<string> StoreCompactAsync(byte[] content)
    {
        using ByteArrayContent body = new(content);
        using HttpResponseMessage response = await _server.Gateway.PutAsync("/v1/blobs?epochs=20&encoding_type=compact", body);
        JsonNode stored = JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!;
        return (string)stored["newlyCreated"]!["blobObject"]!["blobId"]!;
    }

    private Task WaitForTextAsync(string text) => Until($"a job says '{text}'", async () =>
        (await _server.Gateway.GetTextAsync("/v1/network/status")).Contains(text, StringComparison.Ordinal));

    private Task AddDisksAsync(int count)
    {
        Site.AddDisks(count);
        return Site.RestartAsync();
    }

    private async Task<SimulatedDisk> RemoveFirstDiskAsync()
    {
        SimulatedDisk disk = _server.Listed[0];
        Site.Removed.Add(disk);
        await Site.RestartAsync();
        return disk;
    }
}
