using Walrus.Client.Json;

namespace Walrus.Server.Tests.Disks;

[LinuxOnly]
public sealed class UnequalVotesTests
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
}
