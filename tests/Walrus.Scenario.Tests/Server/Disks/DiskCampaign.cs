using System.Globalization;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Scenario.Tests.Server.Watching;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Runs the procedures in docs/run/disks.md on a production server under load. Each disk is a small tmpfs.</summary>
[Suite(Suite.Upgrades), Needs(Tool.Root)]
public sealed class DiskCampaign : IAsyncDisposable
{
    private const int Shards = 10;
    private const long DiskBytes = 256 << 20;

    private static readonly ToleranceBody Intact = new(Writes: 1, Reads: 2);

    private readonly TemporaryFolder _root = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly List<string> _mounted = [], _disks = [];
    private readonly HttpClient _gateway;
    private readonly SteadyLoad _load;
    private ServerProcessHandle? _server;

    public DiskCampaign()
    {
        _gateway = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{_ports.Gateway}") };
        _load = new SteadyLoad(_gateway);
    }

    private string Data => Path.Combine(_root.Path, "data");

    [Fact]
    public async Task A_server_from_release_1_6_migrates_to_four_disks_and_survives_disk_failures()
    {
        await StartAsync(await ReleasedServer.BuildAsync(ReleasedServer.Release16));
        await _load.WaitForStoresAsync(60);
        await MoveOntoFourDisksAsync();
        await EraseAsync(_disks[0]);
        await StartWithoutAsync(_disks[1]);
        await FillAndAddAsync(_disks[0]);
        await EraseOneOfTwoAsync(_disks[4]);
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
            await StopAsync(kills: true);
        foreach (string point in _mounted)
            await ServerProcess.RunAsync("umount", point);
        _root.Dispose();
        await _load.DisposeAsync();
        _gateway.Dispose();
    }

    private async Task MoveOntoFourDisksAsync()
    {
        await StopAsync();
        for (int i = 0; i < 4; i++)
            await AddDiskAsync();
        await StartAsync();
        await _gateway.WaitForAsync("the move has begun", status => (ulong)status.Disk(_disks[0]).StoredBytes > 10 * SteadyLoad.BlobBytes);
        await StopAsync(kills: true);
        await StartAsync();
        NetworkStatusBody moved = await ExpectAsync("the slivers have moved", static status =>
            IsIntact(status) && status.Nodes.All(static node => (ulong)node.CapacityBytes is > DiskBytes * 8 / 10 and < DiskBytes));
        Assert.Equal(4, _disks.Select(disk => Assert.Single(moved.Disk(disk).Nodes)).Distinct().Count());
        Assert.InRange(await CountHealedAsync(), 0, 8);
    }

    private async Task EraseAsync(string disk)
    {
        // Rename the folder before deleting it, because the server is still writing to it.
        Directory.Move(Path.Combine(disk, "slivers"), Path.Combine(disk, "erased"));
        Directory.Delete(Path.Combine(disk, "erased"), recursive: true);
        await Until("the erased disk is taken for a blank one", () => Directory.Exists(Path.Combine(disk, "slivers")));
        await _load.ReadAllAsync();
        await ExpectWholeAndStopAsync("the erased disk is healed");
    }

    private async Task StartWithoutAsync(string disk)
    {
        string shelf = Directory.CreateDirectory(Path.Combine(_root.Path, "shelf")).FullName;
        await MoveMountAsync(disk, shelf);
        await StartAsync();
        await ExpectAsync("the missing disk shows", status =>
            IsDegradedBy(status, "disk_missing") && status.Disk(disk).State == DiskBody.Missing && status.DiskTolerance!.Reads == 1);
        await StopAsync();
        Assert.Empty(Directory.GetFileSystemEntries(disk));

        await MoveMountAsync(shelf, disk);
        int missed = _load.Acknowledged.Except((await ListAsync(disk)).Select(static key => key.Blob)).Count();
        await StartAsync();
        await ExpectAsync("the disk is back", IsIntact);
        Assert.InRange(await CountHealedAsync(), 1, missed + 8);
    }

    private async Task FillAndAddAsync(string disk)
    {
        string filler = Path.Combine(disk, "filler");
        await Assert.ThrowsAsync<IOException>(async () =>
        {
            for (long written = 0; written <= DiskBytes; written += 1 << 20)
                await File.AppendAllBytesAsync(filler, new byte[1 << 20]);
        });
        NetworkStatusBody full = await ExpectAsync(
            "the full disk shows", status => IsDegradedBy(status, "disk_full") && status.Disk(disk).State == DiskBody.Full);

        await StopAsync();
        await AddDiskAsync();
        await StartAsync();
        NetworkStatusBody added = await ExpectWholeAndStopAsync("the new disk relieves the full one");
        Assert.Equal(full.Disk(disk).Nodes, added.Disk(_disks[4]).Nodes);
    }

    private async Task EraseOneOfTwoAsync(string disk)
    {
        int lost = (await ListAsync(disk)).DistinctBy(static key => key.Blob).Count();
        Directory.Delete(Path.Combine(disk, "slivers"), recursive: true);
        await StartAsync();
        await ExpectAsync("one of a node's two disks is healed", IsIntact);
        double healed = await CountHealedAsync();
        TestContext.Current.TestOutputHelper!.WriteLine($"Of {_load.Acknowledged.Length} blobs, {lost} were lost and {healed} healed.");
        Assert.InRange(healed, lost - 2, lost + 8);
        await ExpectWholeAndStopAsync("all is well");
    }

    private static bool IsIntact(NetworkStatusBody status) =>
        status.IsSettled() && status.DiskTolerance == Intact && status.Processes[0].Problems is [];

    private static bool IsDegradedBy(NetworkStatusBody status, string problem) =>
        status is { Status: NetworkStatusBody.Degraded, DiskTolerance.Writes: 0 } && status.Has(problem);

    /// <summary>Waits for a status, and then checks that uploads still succeed and that every acknowledged blob can be read.</summary>
    private async Task<NetworkStatusBody> ExpectAsync(string reason, Func<NetworkStatusBody, bool> holds)
    {
        NetworkStatusBody status = await _gateway.WaitForAsync(reason, holds);
        TestContext.Current.TestOutputHelper!.WriteLine($"# {reason}\n{await _gateway.PrintStatusAsync()}");
        await _load.WaitForStoresAsync(10);
        await _load.ReadAllAsync();
        return status;
    }

    /// <summary>Kills the server as soon as it reports a healthy status, and verifies that the disks really hold every sliver.</summary>
    private async Task<NetworkStatusBody> ExpectWholeAndStopAsync(string reason)
    {
        BlobId[] blobs = _load.Acknowledged;
        NetworkStatusBody status = await _gateway.WaitForAsync(reason, IsIntact);
        await StopAsync(kills: true);
        List<SliverKey>[] held = await Task.WhenAll(_disks.Select(ListAsync));
        ILookup<BlobId, SliverKey> slivers = held.SelectMany(static keys => keys).Distinct().ToLookup(static key => key.Blob);
        Assert.All(blobs, blob => Assert.Equal(2 * Shards, slivers[blob].Count()));
        return status;
    }

    private static async Task<List<SliverKey>> ListAsync(string disk)
    {
        string folder = Assert.Single(Directory.GetDirectories(Path.Combine(disk, "slivers")));
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(new LocalDevice(folder), indexFolder: null);
        return [.. store.ListBlobs(null, int.MaxValue).SelectMany(blob => store.ListSlivers(blob))];
    }

    /// <summary>
    /// Returns the number of repairs on all nodes since the server started. Uploads that were interrupted by a shutdown add a few repairs.
    /// </summary>
    private async Task<double> CountHealedAsync() => (await Scrape.TakeAsync(_gateway)).Values
        .Where(static series => series.Key.StartsWith("walrus_node_healed_total", StringComparison.Ordinal))
        .Sum(static series => double.Parse(series.Value, CultureInfo.InvariantCulture));

    private async Task AddDiskAsync()
    {
        string point = Directory.CreateDirectory(Path.Combine(_root.Path, $"mnt-{_disks.Count}")).FullName;
        await ServerProcess.RunAsync("mount", "-t", "tmpfs", "-o", $"size={DiskBytes}", "tmpfs", point);
        _mounted.Add(point);
        _disks.Add(point);
    }

    private async Task MoveMountAsync(string from, string to)
    {
        await ServerProcess.RunAsync("mount", "--bind", from, to);
        _mounted.Add(to);
        await ServerProcess.RunAsync("umount", from);
        _mounted.Remove(from);
    }

    private async Task StartAsync(string program = "Walrus.Server.dll")
    {
        string[] disks = _disks is [] ? [] : ["--disks", string.Join(',', _disks)];
        IEnumerable<string> arguments =
            ServerProcessHandle.Arguments(_ports, Data, ["--dev", "false", "--nodes", "4", "--shards", $"{Shards}", .. disks]);
        _server = await ServerProcessHandle.StartAsync(arguments, environment: null, _ports.Gateway, program);
        _load.RecordStartOrStop();
    }

    private async Task StopAsync(bool kills = false)
    {
        await using ServerProcessHandle server = _server!;
        _server = null;
        _load.RecordStartOrStop();
        if (!kills)
            Assert.Equal(0, await server.TerminateAsync());
    }
}
