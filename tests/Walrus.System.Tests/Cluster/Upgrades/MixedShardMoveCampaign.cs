using System.Globalization;
using Walrus.Client.Ledger;
using Walrus.System.Tests.Cluster.Operators;

namespace Walrus.System.Tests.Cluster.Upgrades;

/// <summary>Tests shard transfers between nodes of an earlier release and nodes of the current release.</summary>
[Suite(Suite.Upgrades)]
[Needs(Tool.Hosts)]
public sealed class MixedShardMoveCampaign(ITestOutputHelper output)
{
    [Fact]
    public async Task Shards_move_between_old_and_new_releases_in_both_directions()
    {
        await using OperatorNetwork network = await OperatorNetwork.CreateAsync(output);
        await network.FoundAsync(operators: 4, epoch: "20s", await Release.BuildPreviousAsync());
        IReadOnlyList<OperatorHost> operators = network.Operators;
        foreach (OperatorHost upgraded in operators.Skip(2))
        {
            await upgraded.Service!.StopAsync();
            upgraded.Release = Release.Current;
            await upgraded.StartAsync();
        }

        BlobLoad load = new(network);
        for (int blob = 0; blob < 3; blob++)
            Assert.Null(await load.TryStoreAsync(operators[1]));

        await RetireAsync(network, leaving: operators[0], receiving: operators[2]);
        await RetireAsync(network, leaving: operators[3], receiving: operators[1]);

        await operators[0].KillAsync();
        await operators[3].KillAsync();
        await load.ReadAllAsync(operators[1]);
        await load.ReadAllAsync(operators[2]);
    }

    private static async Task RetireAsync(OperatorNetwork network, OperatorHost leaving, OperatorHost receiving)
    {
        long before = await CountTransferredAsync(receiving);
        network.Note(await leaving.RunAsync($"walrus node retire {leaving.Name} --keys keys --yes"));
        await network.UntilAsync($"the shards of {leaving.Name} have moved", async () =>
        {
            LedgerInfo ledger = await receiving.Ledger.GetInfoAsync();
            return ledger.EpochState != "ChangeSync" && ledger.Members.All(member => member.Name != leaving.Name);
        });
        await network.UntilAsync($"{receiving.Name} has got them by transfer", async () => await CountTransferredAsync(receiving) > before);
    }

    private static async Task<long> CountTransferredAsync(OperatorHost at) => long.Parse(
        await at.RunAsync("curl -s $WALRUS_URL/metrics | awk '/^walrus_transfer_slivers/ { sum += $2 } END { printf \"%d\", sum }'"),
        CultureInfo.InvariantCulture);
}
