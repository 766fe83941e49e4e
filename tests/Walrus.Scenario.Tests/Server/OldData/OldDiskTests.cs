using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Nodes;
using Walrus.Scenario.Tests.Server.Disks;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Tests that the <c>--disks</c> data from earlier releases stays usable: the labels, <c>disks.json</c> and the indexes in the data folder.
/// </summary>
[LinuxOnly]
public sealed class OldDiskTests
{
    private const int Shards = 10;

    // There is one more disk than there are nodes, so one node has two stores.
    private const int Disks = 5;

    [Theory]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task The_disks_of_an_earlier_version_keep_their_nodes_indexes_and_blobs(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Disks);
        JsonArray recorded = await OldDisks.RelocateAsync(network, Disks);
        await using HostedServer server =
            await HostedServer.StartAsync(ServerPorts.Find(), network.Data, [.. OldDisks.Options(network, Disks), "--dev", "true"]);

        NetworkStatusBody status = await server.Gateway.WaitForAsync("the nodes have settled", static status => status.IsSettled());
        foreach (JsonNode? known in recorded)
        {
            DiskBody disk = status.Disk((string)known!["folder"]!);
            Assert.Equal(($"disk-{known["number"]}", "ok", 0), (disk.Name, disk.State, disk.DamagedRecords));
            Assert.Equal(known["nodes"]!.AsArray().Select(static node => (string)node!), disk.Nodes);
        }

        LocalNode[] nodes = [.. server.Services.GetRequiredService<LocalNodes>().All];
        Assert.All(nodes, static node => Assert.Equal(0, node.Store.GetStatistics().IndexRebuilds));
        foreach (BlobId blob in Directory.GetFiles(network.Stored).Select(static file => BlobId.Parse(Path.GetFileName(file))))
            Assert.Equal(2 * Shards, nodes.Sum(node => node.Store.ListSlivers(blob).Count));

        await OldBlobs.KeepAsync(network, server.Gateway, [.. "stored by a later version"u8]);
        await OldBlobs.AssertReadsAsync(network, server.Gateway);
        await server.StopAsync();
    }

    internal static async Task RecordAsync(ReleasedPrograms release, string output)
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Disks);
        OldDisks.Create(network, Disks);
        await using ServerProcessHandle server =
            await release.StartAsync(network, [.. OldNetwork.Founding, .. OldDisks.Options(network, Disks)]);
        await OldBlobs.FillAsync(network, server.Gateway);

        // Store several blobs, so that both of the node's disks receive some.
        for (int seed = 10; seed < 18; seed++)
            await OldBlobs.KeepAsync(network, server.Gateway, OldBlobs.Repeated(seed, 100));
        await server.Gateway.WaitForAsync("the nodes have settled", static status => status.IsSettled());
        Assert.Equal(0, await server.TerminateAsync());
        await network.PackAsync(output);
    }
}
