using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Grains.Ledger;
using Walrus.Server.Tests.Recovery;

namespace Walrus.Server.Tests.Disks;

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
    public async Task Uploads_since_the_last_measurement_of_free_space_do_not_change_the_votes(int otherBytes)
    {
        const long FreeBytes = 40 << 20;
        await using SimulatedServer server = new();
        server.Hardware.HangTimeout = TimeSpan.FromMinutes(10);
        SimulatedDisk[] disks = [.. Enumerable.Range(0, 4).Select(disk => server.Hardware.Add($"disk{disk}", FreeBytes + otherBytes))];
        Array.ForEach(disks, static disk => disk.Fill(leaving: FreeBytes));
        await server.RestartAsync(disks);
        await server.WaitUntilHealthyAsync();

        // The server can still write, but it cannot measure the free space.
        Array.ForEach(disks, static disk => disk.Hang(DiskCalls.Listing));
        await server.StoreAsync(count: 7, length: 1_500_000);
        await server.Services.Job("capacity_vote").SettleAsync(CancellationToken.None);

        LedgerReplica ledger = server.Services.GetRequiredService<LedgerReplica>();
        await ledger.WaitUntilCurrentAsync(CancellationToken.None);
        ulong highest = ledger.Read(static machine => machine.Nodes().Max(static node => node.Votes.NodeCapacity));
        Assert.InRange((double)highest / FreeBytes, 0.88, 0.91);
    }
}
