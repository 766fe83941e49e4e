using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Hardware;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server.Disks;

[LinuxOnly]
public sealed class DiskVoteTests
{
    [Fact]
    public async Task A_new_server_whose_nodes_have_unequal_disks_sells_no_more_than_the_small_nodes_hold()
    {
        await using SimulatedServer server = new();
        SimulatedDisk[] disks = server.AddDisks("a", "b", "c", "d", "e", "f");
        double voteForOneDisk = 0.9 * disks[0].Size;

        // Nodes with two shards get one disk. Nodes with three shards get two disks, so they offer twice the capacity.
        await server.RestartAsync(disks);
        NetworkStatusBody status = await server.Gateway.WaitForAsync(
            "each node has voted for its own disks",
            status => status.Nodes.All(node => Math.Abs((ulong)node.CapacityBytes / voteForOneDisk - (node.Shards - 1)) < 0.01));

        Assert.Equal(status.Shards / 2.0, (ulong)status.Capacity.TotalBytes / voteForOneDisk, tolerance: 0.01);
    }

    [Theory, InlineData(0), InlineData(40 << 20)]
    public async Task Uploads_do_not_change_the_votes_before_or_after_the_free_space_is_measured(int otherBytes)
    {
        const long FreeBytes = 40 << 20;
        await using SimulatedServer server = new();
        server.Hardware.HangTimeout = TimeSpan.FromMinutes(10);
        SimulatedDisk[] disks = [.. Enumerable.Range(0, 4).Select(disk => server.Hardware.Add($"disk{disk}", FreeBytes + otherBytes))];
        Array.ForEach(disks, static disk => disk.Fill(leaving: FreeBytes));
        await server.RestartAsync(disks);
        await server.WaitUntilHealthyAsync();

        (Disk Disk, DiskSpace Space)[] measured =
            [.. server.Services.GetRequiredService<ProcessDisks>().All.Select(static disk => (disk, disk.Space))];
        await server.StoreAsync(count: 7, length: 1_500_000);

        // Go back to the measurements from before the uploads. A measurement that hangs during the uploads would make them wait.
        Array.ForEach(disks, static disk => disk.Hang(DiskCalls.Listing));
        Array.ForEach(measured, static before => before.Disk.Space = before.Space);
        Assert.All(await VoteAsync(server), static vote => Assert.InRange(vote / FreeBytes, 0.88, 0.91));

        Array.ForEach(disks, static disk => disk.Resume());
        await server.RestartAsync(disks);
        await server.WaitUntilHealthyAsync();
        Assert.All(await VoteAsync(server), static vote => Assert.InRange(vote / FreeBytes, 0.88, 0.91));
    }

    [Fact]
    public async Task A_node_does_not_vote_for_the_slivers_of_a_failed_store_on_its_disk()
    {
        await using SimulatedServer server = new();
        server.Hardware.HangTimeout = TimeSpan.FromMinutes(10);
        SimulatedDisk[] disks = [server.Hardware.Add("a", 80 << 20), server.Hardware.Add("b", 80 << 20)];
        await server.RestartAsync(disks);
        await server.StoreAsync(count: 7, length: 1_500_000);
        Disk shared = server.Services.GetRequiredService<ProcessDisks>().All.Single(disk => disk.Folder == disks[0].Folder);
        shared.Check();
        DiskTenant failing = shared.Tenants[0];
        long usable = disks[0].Size - failing.StoredBytes;

        disks[0].Hang(DiskCalls.Listing);
        failing.Set.Fail(failing.Part, "Injected failure.");

        Assert.InRange((await VoteAsync(server)).Max() / usable, 0.85, 0.95);
    }

    [Fact]
    public async Task A_quota_on_one_folder_does_not_lower_the_votes_of_the_other_nodes_on_its_file_system()
    {
        const long PoolBytes = 800 << 20, Quota = 100 << 20;
        await using SimulatedServer server = new();
        await StartOnOneFileSystemAsync(server, PoolBytes, lastSize: Quota, lastFree: Quota);

        double[] votes = await VoteUntilAsync(server, "one vote fits the quota", static votes => votes.Min() <= Quota);

        Assert.All(votes.Order().Skip(1), static vote => Assert.InRange(vote / (PoolBytes / 4), 0.88, 0.91));
    }

    [Fact]
    public async Task A_node_does_not_vote_for_more_than_its_quota_when_the_other_nodes_store_more()
    {
        const long Quota = 8 << 20;
        await using SimulatedServer server = new();
        SimulatedDisk[] folders = await StartOnOneFileSystemAsync(server, size: 800 << 20, lastSize: Quota, lastFree: Quota);
        await VoteUntilAsync(server, "one vote fits the quota", static votes => votes.Min() <= Quota);
        await server.StoreAsync(count: 12, length: 1_500_000);

        await server.RestartAsync(folders);

        Assert.InRange((await VoteAsync(server)).Min(), 1, Quota);
    }

    [Fact]
    public async Task Nodes_on_one_file_system_share_the_lowest_free_space_that_any_of_them_has_measured()
    {
        const long Size = 800 << 20, Lowest = 400 << 20;
        await using SimulatedServer server = new();
        await StartOnOneFileSystemAsync(server, Size, lastSize: Size, lastFree: Lowest);

        double[] votes = await VoteUntilAsync(server, "every node has lowered its vote", static votes => votes.Max() <= Lowest / 4);

        Assert.All(votes, static vote => Assert.InRange(vote / (Lowest / 4), 0.88, 0.91));
    }

    /// <summary>Starts four nodes on one file system. The last node's folder reports its own size and free space.</summary>
    private static async Task<SimulatedDisk[]> StartOnOneFileSystemAsync(SimulatedServer server, long size, long lastSize, long lastFree)
    {
        SimulatedDisk last = server.Hardware.Add("last", lastSize);
        last.Fill(leaving: lastFree);
        SimulatedDisk[] folders = [server.Hardware.Add("a", size), server.Hardware.Add("b", size), server.Hardware.Add("c", size), last];
        Array.ForEach(folders, static folder => folder.Pool = "pool");
        await server.RestartAsync(folders);
        return folders;
    }

    /// <summary>Repeats the vote until the condition is true. Just after a start, a node may need more than one attempt.</summary>
    private static async Task<double[]> VoteUntilAsync(SimulatedServer server, string description, Func<double[], bool> condition)
    {
        double[] votes = [];
        await Until(description, async () => condition(votes = await VoteAsync(server)), () => string.Join(", ", votes));
        return votes;
    }

    /// <summary>Lets the nodes vote, and returns the capacity that each offers.</summary>
    private static async Task<double[]> VoteAsync(SimulatedServer server)
    {
        await server.Services.Job("capacity_vote").SettleAsync(CancellationToken.None);
        LedgerReplica ledger = server.Services.GetRequiredService<LedgerReplica>();
        await ledger.WaitUntilCurrentAsync(CancellationToken.None);
        return ledger.Read(static machine => machine.Nodes().Select(static node => (double)node.Votes.NodeCapacity).ToArray());
    }
}
