using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Options;
using Walrus.Hosting.Process;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Hosting.Process;

public sealed class ServerProcessTests
{
    private const ulong SmallBlobs = 100_000;

    [Fact]
    public async Task A_development_network_with_1000_shards_has_capacity_for_many_small_blobs()
    {
        using TemporaryFolder folder = new();
        using ConfigurationManager configuration = new();
        configuration["Walrus:Data"] = folder.Path;
        configuration["Walrus:Shards"] = "1000";
        configuration["Walrus:GatewayPort"] = $"{FreePorts.Take()}";
        configuration["Walrus:Nodes"] = "1";
        configuration["Walrus:NodeBasePort"] = $"{FreePorts.Take()}";
        await using ServerProcess process = await HostedServer.OpenAsync(ServerOptions.From(configuration), TimeProvider.System);
        ulong capacity = process.Parts.Founding.Genesis.Nodes.Aggregate(0UL, static (sum, node) => sum + node.Votes.NodeCapacity);
        // Even the smallest blob is charged for a symbol and the metadata on every shard.
        Assert.True(capacity / (66 << 20) > SmallBlobs);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [LinuxOnly]
    public async Task An_unmounted_disk_stops_only_the_node_that_uses_it(int lost)
    {
        using TemporaryFolder folder = new();
        string slivers = Directory.CreateDirectory(Path.Combine(folder.Path, "slivers")).FullName;
        foreach (int node in Enumerable.Range(0, lost))
            Directory.CreateSymbolicLink(Path.Combine(slivers, $"node-{node}"), Path.Combine(folder.Path, "not mounted"));
        using ConfigurationManager configuration = new();
        configuration["Walrus:Data"] = folder.Path;
        configuration["Walrus:Shards"] = "10";
        configuration["Walrus:Nodes"] = "2";
        configuration["Walrus:Roles"] = "node";
        configuration["Walrus:NodeBasePort"] = $"{FreePorts.Take(2)}";
        Task<ServerProcess> opening = HostedServer.OpenAsync(ServerOptions.From(configuration), TimeProvider.System);
        if (lost == 2)
        {
            IOException refused = await Assert.ThrowsAsync<IOException>(() => opening);
            Assert.StartsWith("Storage node node-1 is not running", refused.Message, StringComparison.Ordinal);
            return;
        }

        await using ServerProcess process = await opening;
        Assert.Equal(["node-1"], process.Parts.Nodes.Select(static hosted => hosted.Node.Name));
        string fault = Assert.Single(process.Parts.Faults);
        Assert.StartsWith(
            "Storage node node-0 is not running: "
                + $"its folder {slivers}/node-0 is a link to {folder.Path}/not mounted, which does not exist.",
            fault, StringComparison.Ordinal);
    }
}
