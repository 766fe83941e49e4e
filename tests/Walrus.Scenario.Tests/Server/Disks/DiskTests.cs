using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Nodes;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Slivers;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Tests a development server whose disks are folders on the same file system.</summary>
[LinuxOnly]
public sealed class DiskTests : IAsyncDisposable
{
    private const int Shards = 10;

    private readonly TemporaryFolder _root = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly List<BlobId> _blobs = [];
    private HostedServer? _server;

    private HttpClient Gateway => _server!.Gateway;

    private ISliverStore[] Stores => [.. _server!.Services.GetRequiredService<LocalNodes>().All.Select(static node => node.Store)];

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _root.Dispose();
    }

    [Fact]
    public async Task Changing_the_disk_list_moves_slivers_without_repairs()
    {
        await RestartAsync();
        await StoreAsync(5);
        Guid[] identities = [.. Stores.Select(static store => store.StoreId)];
        Assert.Contains("One more failed disk makes your files unreadable.", await Gateway.PrintStatusAsync(), StringComparison.Ordinal);

        NetworkStatusBody two = await MoveAsync(Create("data", "a"));
        Assert.Equal(Shards / 2, two.Nodes.Where(node => two.Disk(At("a")).Nodes.Contains(node.Name)).Sum(static node => node.Shards));
        NetworkStatusBody four = await MoveAsync(Create("a", "b", "c", "d"));
        Assert.Equal(DiskBody.Empty, four.Disk(At("data")).State);
        Assert.Equal(new ToleranceBody(0, 0), four.DiskTolerance);
        Assert.All(four.WithoutReasons().ListDisks(), static entry => Assert.Null(entry.Disk.Folder));

        await StopAsync();
        Directory.Move(At("a"), At("renamed"));
        Directory.Move(At("b"), At("a"));
        NetworkStatusBody renamed = await MoveAsync(Disks("d", "a", "renamed", "c"));
        Assert.Equal(four.Disk(At("b")).Name, renamed.Disk(At("a")).Name);
        Assert.Equal(four.Disk(At("a")).Nodes, renamed.Disk(At("renamed")).Nodes);
        Assert.Empty(Directory.GetDirectories(At("data/slivers")));
        Assert.Empty(Directory.GetDirectories(At("a"), "index", SearchOption.AllDirectories));

        await MoveAsync(Disks("data"));
        await MoveAsync(Disks("data"));
        await RestartAsync();
        Assert.True(HoldsEverythingOnce());

        async Task<NetworkStatusBody> MoveAsync(string[] disks)
        {
            await RestartAsync(disks);
            Assert.True(HoldsEverything());
            NetworkStatusBody status = await Gateway.WaitForAsync("the slivers have moved", DiskChecks.IsSettled);
            Assert.True(HoldsEverythingOnce());
            Assert.Equal(identities, Stores.Select(static store => store.StoreId));
            return status;
        }
    }

    [Fact]
    public async Task A_missing_disk_is_rebuilt_on_another_disk_and_duplicates_are_dropped_when_it_returns()
    {
        string[] disks = Create("a", "b", "c", "d", "e");
        await RestartAsync(disks);
        await Until("the fifth disk has a blob", async () =>
        {
            await StoreAsync(4);
            return Directory.GetFiles(At("e"), "*.slivers", SearchOption.AllDirectories).Length > 0;
        });

        Directory.Move(At("e"), At("away"));
        await Gateway.WaitForAsync(
            "the failure shows", status => status.Has("disk_failed") && status.Disk(At("e")).State == DiskBody.Failed);
        await Until("the node has healed", HoldsEverythingOnce);

        await RestartAsync(disks);
        string health = await Gateway.GetTextAsync("/health");
        Assert.Contains($"disk_missing: disk-5 is missing: {At("e")} does not exist", health, StringComparison.Ordinal);
        await StoreAsync(1);
        Assert.False(Directory.Exists(At("e")));

        Directory.Move(At("away"), At("e"));
        await RestartAsync(disks);
        await Until("the duplicates are gone", HoldsEverythingOnce);
        Assert.DoesNotContain("disk_", await Gateway.GetTextAsync("/health"), StringComparison.Ordinal);

        // An idle node stops counting toward read tolerance immediately, without waiting for the next block.
        Directory.Move(At("b"), At("away"));
        NetworkStatusBody failed = await Gateway.WaitForAsync("another disk has failed", static status => status.Has("disk_failed"));
        NetworkStatusBody next = await Gateway.WaitForAsync("it responds", static _ => true);
        NodeStatusBody owner = next.Nodes.Single(node => failed.Disk(At("b")).Nodes.Contains(node.Name));
        Assert.False(owner is { State: NodeStatusBody.Up, Repairs: 0 });
    }

    [Fact]
    public async Task An_unlisted_disk_is_reported_missing_until_its_blobs_are_moved_or_repaired()
    {
        await RestartAsync(Create("only"));
        await StoreAsync(2);
        await StopAsync();
        Directory.Move(At("only"), At("away"));
        await RestartAsync([.. Create("a", "b"), "--disks-were-replaced"]);
        NetworkStatusBody lacking = await Gateway.WaitForAsync(
            "the nodes have had time", static status => status.ListJobs().Any(static job => job.Job is { Name: "disk_moves", Steps: > 2 }));
        Assert.True(lacking.Has("disk_missing"));

        Directory.Move(At("away"), At("only"));
        await RestartAsync(Disks("a", "b"));
        await Gateway.WaitForAsync("it is emptied", status => status.Disk(At("only")).State == DiskBody.Empty);
        await StopAsync();
        Directory.Delete(At("b"), recursive: true);
        await RestartAsync(Disks("a"));
        await Gateway.WaitForAsync("the dead one is healed", status => status.Disk(At("b")).State == DiskBody.Empty);
        Assert.True(HoldsEverythingOnce());
    }

    [Fact]
    public async Task A_node_with_a_failed_disk_does_not_count_toward_read_tolerance_without_the_disks_option()
    {
        await RestartAsync();
        await StoreAsync(1);
        await Gateway.WaitForAsync("all nodes count", static status => status.Tolerance.Reads == 2);
        string folder = At("data/slivers/node-0");
        foreach (string path in Directory.GetFiles(folder, "*.slivers").Append(Path.Combine(folder, "store")))
        {
            await using FileStream file = new(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
            await file.WriteAsync(new byte[file.Length]);
        }

        await Assert.ThrowsAsync<StoreUnreachableException>(() => Stores[0].ReadMetadataAsync(_blobs[0]).AsTask());
        await Gateway.WaitForAsync(
            "the node does not count", static status => status.Tolerance.Reads == 1 && status.Nodes[0].Problems is [.., "disk_failed"]);
    }

    [Fact]
    public async Task The_capacity_vote_matches_the_disk_size_unless_the_operator_overrides_it()
    {
        const ulong own = 5UL << 30, given = 3UL << 30;
        await RestartAsync();
        await HostedCommand.OutputAsync(
            "node", "set-votes", "node-0", "--node-capacity", $"{own}", "--url", $"{Gateway.BaseAddress}", "--keys", At("data/keys"));

        await RestartAsync(Create("a"));
        ulong share = (ulong)new DriveInfo(At("a")).TotalSize / 4;
        NetworkStatusBody voted = await Gateway.WaitForAsync(
            "the votes fit the disk", status => status.Nodes[1..].All(node => (ulong)node.CapacityBytes < share));
        Assert.Equal(own, (ulong)voted.Nodes[0].CapacityBytes);

        await RestartAsync([.. Disks("a"), "--capacity", $"{given}"]);
        await Gateway.WaitForAsync(
            "the option counts",
            static status => status.Nodes.Select(static node => (ulong)node.CapacityBytes).ToArray() is [own, given, given, given]);
    }

    [Fact]
    public async Task A_changed_capacity_option_applies_at_once_and_an_unchanged_one_keeps_the_operators_vote()
    {
        await RestartAsync("--capacity", "1MiB");
        await RestartAsync("--capacity", "1GiB");
        await Gateway.WaitForAsync("all have voted", static status => status.Nodes.All(node => (ulong)node.CapacityBytes == 1 << 30));
        await new WalrusTestClient(Gateway).StoreAsync(new byte[1_500_000], epochs: 5);

        await HostedCommand.OutputAsync(
            "node", "set-votes", "node-0", "--node-capacity", "2000000000", "--url", $"{Gateway.BaseAddress}", "--keys", At("data/keys"));
        await RestartAsync("--capacity", "1GiB");
        CapacityVoter voter = _server!.Services.GetRequiredService<CapacityVoter>();
        await Until("the votes were checked", () => voter.Progress is not null);
        Assert.StartsWith("node-0 keeps its operator's vote", voter.Progress, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Invalid_disk_options_are_rejected_and_a_lost_data_folder_can_be_restored()
    {
        await AssertRefusedAsync("Mount its own disk", [.. Create("a"), "--dev", "false"]);
        Assert.Empty(Directory.GetFileSystemEntries(At("a")));
        await RestartAsync(Create("a", "b"));
        await StoreAsync(2);
        await StopAsync();

        await AssertRefusedAsync("--disks is missing");
        await AssertRefusedAsync($"{At("typo")} does not exist", Disks("a", "typo"));
        await AssertRefusedAsync("are the same disk", Disks("a", "b", "a/"));
        await AssertRefusedAsync("only local slivers", [.. Disks("a"), "--slivers", "memory"]);
        await AssertRefusedAsync("list of folders", "--disks", ",");

        await RunAsync("backup", At("backup.zip"), "--data", At("data"));
        Directory.Move(At("data"), At("lost"));
        await AssertRefusedAsync($"is empty, but the slivers in {At("a")}", Disks("a", "b"));
        await RunAsync("restore", At("backup.zip"), "--data", At("data"), "--keys", At("lost/keys"), "--take-over");
        await RestartAsync([.. Disks("b", "a"), "--keys", At("lost/keys")]);
        Assert.True(HoldsEverythingOnce());

        async Task AssertRefusedAsync(string cause, params string[] options) =>
            Assert.Contains(cause, await HostedServer.RefusalAsync(Arguments(options)), StringComparison.Ordinal);

        async Task RunAsync(params string[] arguments)
        {
            (int exitCode, string output) = await ServerProcessHandle.RunToEndAsync([.. arguments, "--s3-port", $"{_ports.NodeBase + 9}"]);
            Assert.True(exitCode == 0, output);
        }
    }

    private string At(string name) => Path.Combine(_root.Path, name);

    private string[] Disks(params string[] names) => ["--disks", string.Join(',', names.Select(At))];

    private string[] Create(params string[] names)
    {
        foreach (string name in names)
            Directory.CreateDirectory(At(name));
        return Disks(names);
    }

    private IEnumerable<string> Arguments(string[] options) =>
        ServerProcessHandle.Arguments(_ports, At("data"), ["--nodes", "4", "--shards", $"{Shards}", .. options]);

    private async Task RestartAsync(params string[] options)
    {
        await StopAsync();
        _server = await HostedServer.StartAsync(Arguments(options), environment: null);
    }

    private ValueTask StopAsync() => _server?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task StoreAsync(int count)
    {
        for (int i = 0; i < count; i++)
            _blobs.Add((await new WalrusTestClient(Gateway).StoreAsync(Bytes.Random(_blobs.Count, 5000), epochs: 5)).BlobId);
        await Until("all nodes have the blobs", HoldsEverythingOnce);
    }

    private bool HoldsEverything() => _blobs.TrueForAll(blob => Stores.Sum(store => store.ListSlivers(blob).Count) == 2 * Shards);

    private bool HoldsEverythingOnce() => HoldsEverything() && Stores.All(store => store.GetStatistics().Blobs == _blobs.Count);
}
