using Walrus.System.Tests.Cluster.Hosts;

namespace Walrus.System.Tests.Cluster.Operators;

/// <summary>Tests an operator that loses its data folder, including the record of the messages that its node has signed.</summary>
[Suite(Suite.Operators)]
[Needs(Tool.Hosts)]
public sealed class LostRecordCampaign(ITestOutputHelper output)
{
    [Fact]
    public async Task A_node_that_lost_its_data_votes_again_once_its_operator_allows_it()
    {
        await using OperatorNetwork network = await OperatorNetwork.CreateAsync(output);
        await network.FoundAsync(operators: 4, epoch: "1h");
        (OperatorHost witness, OperatorHost away, OperatorHost erased) = (network.Operators[0], network.Operators[1], network.Operators[2]);
        BlobLoad load = new(network);
        await network.UntilAsync("the first blob is stored", async () => await load.TryStoreAsync(witness) is null);

        await Task.WhenAll(away.KillAsync(), erased.KillAsync());
        await erased.RunAsync("rm -r data");
        await erased.RestartAsync();
        Assert.NotNull(await load.TryStoreAsync(witness));
        await network.UntilAsync("its health names the command", async () =>
            (await erased.RunAsync($"curl -s http://127.0.0.1:{HostCluster.GatewayPort}/health"))
                .Contains("allow-voting", StringComparison.Ordinal));

        await erased.RunAsync($"walrus operator allow-voting --keys keys --name {erased.Name}");
        await network.UntilAsync("stores resumed", async () => await load.TryStoreAsync(witness) is null);
        await load.ReadAllAsync(erased);
    }
}
