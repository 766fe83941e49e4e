using System.Text.Json;
using Walrus.Network.Support.Cli.Support;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Cli.Staking;

public sealed class StakeCommandTests(LiveNetwork network)
{
    [Fact]
    public async Task Stakes_can_be_created_listed_and_withdrawn()
    {
        string wallet = await network.CreateWalletAsync();
        WalrusNetwork live = await network.GetAsync();
        string[] nodes = [live.Nodes[0].Id.ToString(), live.Nodes[1].Id.ToString()];
        JsonElement staked = (await network.RunAsync(
            "stake", "--node-ids", nodes[0], nodes[1], "--amounts", "1.5", "2", "--wallet", wallet, "--json")).Json();
        Assert.Equal(["1500000000", "2000000000"], staked.EnumerateArray().Select(stake => stake.GetProperty("principal").GetString()));
        string id = staked[0].GetProperty("id").GetString()!;
        CliRun list = await network.RunAsync("list-staked-wal", "--wallet", wallet);
        list.AssertDone();
        Assert.Contains("1.5 WAL", list.Out, StringComparison.Ordinal);
        // The stake is not active yet, so it can be withdrawn immediately.
        (await network.RunAsync("request-withdraw-stake", "--staked-wal-ids", id, "--wallet", wallet))
            .AssertFails(1, "the stake is not active yet, or its node has left (EWithdrawDirectly)", "walrus withdraw-stake");
        Assert.Equal(
            1_500_000_000,
            (await network.RunAsync("withdraw-stake", "--staked-wal-ids", id, "--wallet", wallet, "--json"))
                .Json().GetProperty("withdrawn").GetInt64());
        Assert.Single((await network.RunAsync("list-staked-wal", "--wallet", wallet, "--json")).Json().EnumerateArray());
        (await network.RunAsync("request-withdraw-stake", nodes[0], "--wallet", wallet))
            .AssertFails(1, "The account has 0 stakes with storage node");
        (await network.RunAsync("request-withdraw-stake", nodes[1], "--wallet", wallet)).AssertFails(1, "(EWithdrawDirectly)");
        (await network.RunAsync("withdraw-stake", staked[1].GetProperty("id").GetString()!, "--wallet", wallet)).AssertDone();
        Assert.Equal(
            "1000000000",
            (await network.RunAsync("stake", "--node-id", nodes[0], "--wallet", wallet, "--json"))
                .Json()[0].GetProperty("principal").GetString());
    }

    [Fact]
    public async Task Stakes_are_filtered_by_state_and_a_dry_run_changes_nothing()
    {
        await using LiveNetwork own = new();
        WalrusNetwork live = await own.GetAsync();
        string wallet = await own.CreateWalletAsync();
        string[] nodes = [live.Nodes[0].Id.ToString(), live.Nodes[1].Id.ToString()];
        string[] request = ["request-withdraw-stake", nodes[0], "--wallet", wallet];
        (await own.RunAsync("stake", "--node-ids", nodes[0], nodes[1], "--wallet", wallet)).AssertDone();
        (await own.RunAsync([.. request, "--dry-run"])).AssertFails(1, "(EWithdrawDirectly)");
        await live.Clock.AdvanceEpochsAsync(2);

        Assert.Matches("would leave at epoch [0-9]+[.]", (await own.RunAsync([.. request, "--dry-run"])).Error);
        Assert.Empty(await ListNodesAsync("--withdrawing-only"));

        (await own.RunAsync(request)).AssertDone();
        Assert.Equal([nodes[0]], await ListNodesAsync("--withdrawing-only"));
        Assert.Equal([nodes[1]], await ListNodesAsync("--staked-only"));
        (await own.RunAsync("list-staked-wal", "--staked-only", "--withdrawing-only")).AssertFails(2, "Give either");

        async Task<IEnumerable<string?>> ListNodesAsync(string filter)
        {
            CliRun list = await own.RunAsync("list-staked-wal", filter, "--wallet", wallet, "--json");
            return list.Json().EnumerateArray().Select(static stake => stake.GetProperty("node").GetString());
        }
    }

    [Fact]
    public async Task Invalid_stakes_produce_helpful_errors()
    {
        string node = (await network.GetAsync()).Nodes[0].Id.ToString();
        (await network.RunAsync("stake", "--node-ids", node, "--amounts", "0.5", "--wallet", await network.CreateWalletAsync()))
            .AssertFails(1, "the minimum stake is 1 WAL");
        CliRun.Of("stake", "--node-ids", node, "--amounts", "1", "2")
            .AssertFails(2, "Give one amount, or as many --amounts as --node-ids.");
        CliRun.Of("withdraw-stake").AssertFails(2, "Name the stakes, with --staked-wal-ids or as arguments.");
        CliRun.Of("stake", "--node-ids", node, "--amounts", "much")
            .AssertFails(2, "Invalid value 'much' for --amounts: expected an amount of WAL");
    }
}
