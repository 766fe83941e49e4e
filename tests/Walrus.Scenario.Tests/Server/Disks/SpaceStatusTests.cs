using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Health;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.S3.Model;
using Walrus.Scenario.Tests.Server.Backups;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Tests that the status says how much is stored, what it takes on disk, and about how much more fits.</summary>
public sealed class SpaceStatusTests
{
    // With 10 shards, a full blob takes 110/28 times its size.
    private const double Expansion = 110.0 / 28;
    private const int Size = 1_500_000;

    [Fact]
    public async Task Both_commands_show_the_stored_bytes_their_size_on_disk_and_the_room_in_the_capacity()
    {
        await using BackupNetwork network = new();
        network.Options.AddRange(["--capacity", "20MiB", "--s3-buckets", "files"]);
        await network.StartAsync();
        await network.PutAsync("/files/a", Bytes.Random(1, Size));

        NetworkStatusBody status = await network.Gateway.WaitForAsync(
            "all nodes have the object", static status => (ulong)status.OnDisk!.Bytes >= Size * Expansion);
        S3StatusBody s3 = await network.Management.GetStatusAsync(CancellationToken.None);

        long reserve = network.Services.GetRequiredService<StoreBudget>().Reserve;
        double room = ((ulong)status.Capacity.TotalBytes - (ulong)status.Capacity.UsedBytes - (ulong)reserve) / Expansion;
        Assert.Equal(1, (ulong)status.Room!.FullBytes / room, tolerance: 0.05);
        Assert.Equal(1, s3.Room!.FullBytes / room, tolerance: 0.05);
        Assert.Equal(1, (double)s3.DiskBytes! / (ulong)status.OnDisk!.Bytes, tolerance: 0.1);
        Assert.Matches(
            @"\nstored +1\.4\d MiB .*\non disk +[\d.]+ MiB on 4 nodes\n"
            + @"room +about [\d.]+ MiB in full blobs, or [\d.]+ MiB in balanced ones, or [\d.]+ MiB in compact ones\n",
            await network.Gateway.PrintStatusAsync());
        Assert.Matches(
            @"(?s)\nobjects +1 \(1\.4\d* MiB\)\n.*\non disk +about 5\.6\d* MiB\n.*\nroom for about +[\d.]+ MiB in full buckets",
            (await HostedCommand.RunAsync("s3", "status", "--data", network.Data)).Out);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_room_is_limited_by_the_disks_if_the_capacity_is_larger(bool listsDisks)
    {
        await using BackupNetwork network = new();
        network.Options.AddRange(["--capacity", "1024TiB"]);
        if (listsDisks)
            network.Options.AddRange(["--disks", Directory.CreateDirectory(network.PathOf("disk")).FullName]);
        await network.StartAsync();

        NetworkStatusBody status = await network.Gateway.WaitForAsync("there is room", static status => (ulong)status.Room!.FullBytes > 0);
        S3StatusBody s3 = await network.Management.GetStatusAsync(CancellationToken.None);

        long most = (long)(new DriveInfo(network.Data).TotalSize / Expansion);
        Assert.InRange((long)(ulong)status.Room!.FullBytes, 1, most);
        Assert.InRange(s3.Room!.FullBytes, 1, most);
    }

    [Fact, LinuxOnly]
    public async Task The_fullest_node_sets_the_room_for_compact_blobs()
    {
        const long small = 60 << 20;
        await using SimulatedServer server = new();
        SimulatedDisk[] disks = [.. server.AddDisks("a", "b", "c"), server.Hardware.Add("small", small)];
        await server.RestartAsync(disks, "--capacity", "1TiB");
        NetworkStatusBody status = await server.WaitUntilHealthyAsync();

        // A compact blob stores 1/7 of its size on each shard, and the server reserves 5% of each disk.
        int shards = status.Nodes.Single(node => status.Disk(disks[3].Folder).Nodes.Contains(node.Name)).Shards;
        Assert.Equal(1, (ulong)status.Room!.CompactBytes!.Value / (0.95 * small * 7 / shards), tolerance: 0.01);

        disks[0].Unplug();
        status = await server.Gateway.WaitForAsync("no compact blob fits", static status => (ulong)status.Room!.CompactBytes!.Value == 0);
        Assert.InRange((ulong)status.Room!.FullBytes, 1UL, (ulong)(small * 10 / shards / Expansion));
    }

    [Fact, LinuxOnly]
    public async Task Uploads_and_conversions_leave_room_for_a_snapshot_on_disks_that_another_program_fills()
    {
        await using SimulatedServer server = new();
        SimulatedDisk[] disks = [.. "abcd".Select(name => server.Hardware.Add($"{name}", 100 << 20))];
        await server.RestartAsync(disks, "--capacity", "1TiB", "--roles", "node,gateway,s3", "--s3-port", $"{FreePorts.Take()}");
        await server.WaitUntilHealthyAsync();
        StoreBudget budget = server.Services.GetRequiredService<StoreBudget>();
        StorePlan[] plans = [new(StorePurpose.Upload), new(StorePurpose.Conversion, BucketEncoding.Compact), new(StorePurpose.Snapshot)];

        // As the free space shrinks, uploads are refused first, then conversions, and finally snapshots. Below 5,120 KiB, nodes refuse all
        // blobs.
        foreach ((int kibibytes, int refused) in new[] { (9000, 0), (7000, 1), (5400, 2), (5100, 3) })
        {
            Array.ForEach(disks, disk => disk.Fill(leaving: kibibytes << 10));
            await Until(
                $"{refused} kinds of writes are refused",
                () => plans.Where(plan => budget.Fits(budget.DemandOfBlob(50_000, plan))).SequenceEqual(plans[refused..]));
            if (refused < plans.Length)
                await server.Services.GetRequiredService<CatalogSnapshots>().TakeAsync(CancellationToken.None);
        }
    }

    [Fact]
    public void Nodes_share_a_file_system_in_proportion_to_their_shards() => Assert.Equal(
        [new NodeSpaceBody(1, 100UL), new NodeSpaceBody(3, 350UL), new NodeSpaceBody(2, 0UL)],
        SpaceMeter.Divide([new(400, ["a", "b", "idle"]), new(50, ["b"])], new() { ["a"] = 1, ["b"] = 3, ["diskless"] = 2 }));

    [Theory]
    [InlineData(EncodingType.RS2, 1, double.PositiveInfinity)]
    [InlineData(EncodingType.RS2, 4, 2000)]
    [InlineData(EncodingType.Compact, 1, 1000)]
    public void Full_blobs_need_room_on_a_quorum_of_the_shards_and_compact_blobs_on_all(EncodingType type, int measured, double expected)
    {
        IEnumerable<ProcessSpaceBody> processes =
            from number in Enumerable.Range(1, measured)
            select new ProcessSpaceBody(new OnDiskBody(0UL, Nodes: 1), Shards: 2, FreeBytes: (ulong)number * 200);

        Assert.Equal(expected, SpaceMeter.FindDiskLimit([.. processes.Reverse()], shards: 10, type));
    }

    [Theory]
    [InlineData("a", "a", 1000)]
    [InlineData("a", "b", 1250)]
    [InlineData(null, null, 1250)]
    public void Processes_on_one_file_system_share_its_free_space(string? first, string? second, double expected)
    {
        ProcessSpaceBody[] processes = [Measure(shards: 2, first), Measure(shards: 8, second), Measure(shards: 0, "idle")];

        Assert.Equal(expected, SpaceMeter.FindDiskLimit(processes, shards: 10, EncodingType.Compact));

        static ProcessSpaceBody Measure(int shards, string? fileSystem) =>
            new(new OnDiskBody(0UL, Nodes: 1), shards, FreeBytes: 1000UL, [new(shards, 1000UL)], fileSystem);
    }
}
