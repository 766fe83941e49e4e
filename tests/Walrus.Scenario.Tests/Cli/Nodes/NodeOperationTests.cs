using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Cli.Nodes;
using Walrus.Ledger.Networks;
using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Healing;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Cli.Nodes;

/// <summary>Tests routine operator tasks on a network of four nodes and 60 shards, with three more servers waiting to join.</summary>
public sealed class NodeOperationTests : IAsyncDisposable
{
    private readonly LiveNetwork _live = new(new WalrusNetworkOptions { Nodes = 4, Newcomers = 3, Shards = 60 });

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _live.DisposeAsync();

    [Fact]
    public async Task Retiring_a_node_warns_if_compact_blobs_would_lose_their_protection()
    {
        await CompactBlob.StoreAsync((await _live.GetAsync()).Gateway, 100);
        CliRun kept = await _live.RunAsync("n", ["node", "retire", "node-1", "--keys", _live.WriteKeys()]);
        Assert.Contains("lose all compact blobs", kept.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_operator_of_all_nodes_can_change_a_price_a_parameter_and_a_feature()
    {
        WalrusNetwork network = await _live.GetAsync();
        (await RunAsync(["set-parameter", "ChallengeSkewMillis", "1"])).AssertFails(1, "takes 5 to 10000");
        await DoAsync("set-parameter", "ChallengeSkewMillis", "777");
        await DoAsync("enable-feature", "DeniedBlobsEnd");
        for (int node = 0; node < 4; node++)
            await DoAsync("set-votes", $"node-{node}", "--read-price", "1000");
        Assert.Equal(1000UL, network.Ledger.Read(static machine => machine.Prices.Read));
        await network.Clock.AdvanceEpochsAsync(2, Cancel);
        Assert.Equal(777UL, network.Ledger.Read(static machine => machine.Parameter(GovernedParameter.ChallengeSkewMillis)));
        Assert.True(network.Ledger.Read(static machine => machine.IsActive(Feature.DeniedBlobsEnd)));
    }

    [Fact]
    public async Task Adding_and_retiring_nodes_rebalances_the_shards_even_if_the_treasury_is_low()
    {
        WalrusNetwork network = await _live.GetAsync();
        StoredBlob blob = await network.Client.StoreAsync(new byte[5000], epochs: 20);
        string first = await DoAsync("add", "http://node-4.test");
        Assert.Matches(
            @"^Added node-4 with 256 GiB, and staked [\d,.]+ WAL from the treasury\.\n"
            + "It gets 12 of 60 shards in about .*, when epoch 2 begins", first);
        Assert.Matches(@"Up to [\d.]+ KiB of 1 blob will move, which takes about 1 second at 50 MB/s and 50 blobs a second", first);
        Assert.Contains("nothing was changed", await DoAsync("add", "http://node-4.test/"), StringComparison.Ordinal);
        Assert.Contains("stakes were lowered to match", await DoAsync("add", "http://node-5.test"), StringComparison.Ordinal);
        await network.Clock.AdvanceEpochsAsync(1, Cancel);
        Assert.Equal([10, 10, 10, 10, 10, 10, 0], Weights(network));

        // Changes that are made after the committee selection take effect one epoch later.
        await network.Clock.AdvanceAsync(TimeSpan.FromMinutes(31), Cancel);
        Assert.Contains("when epoch 4 begins", await DoAsync("retire", "node-0", "--yes"), StringComparison.Ordinal);
        Assert.Contains("KiB of 1 blob will move", await DoAsync("retire", "node-4", "--yes"), StringComparison.Ordinal);
        Assert.Contains(
            "survives its failure", await DoAsync("add", "http://node-6.test", "--capacity", "100000GB"), StringComparison.Ordinal);
        Assert.Matches(@"node-0 +up, leaving +10 -> 0 ", (await _live.RunAsync("status")).Out);
        await network.Clock.AdvanceEpochsAsync(1, Cancel);
        Assert.Equal(10, network.Nodes[0].Weight);
        await network.Clock.AdvanceEpochsAsync(1, Cancel);
        Assert.Equal((0, 0, 19), (Weights(network)[0], Weights(network)[4], Weights(network)[6]));
        await network.AssertAvailableAsync(blob.BlobId);
        await network.AssertConservedAsync();
    }

    [Fact]
    public async Task The_status_does_not_call_the_files_endangered_while_a_retired_node_hands_over_its_shards()
    {
        WalrusNetwork network = await _live.GetAsync();
        await network.Client.StoreAsync(new byte[5000], epochs: 20);
        await DoAsync("retire", "node-0", "--yes");

        // A step that exceeds the budget runs alone, so no transfer starts until it ends.
        TaskCompletionSource release = new();
        IEnumerable<RepairBudget> budgets = network.Nodes.Select(static node => node.Services.GetRequiredService<RepairBudget>());
        Task[] holds = [.. budgets.Distinct().Select(budget => budget.RunAsync(2 * RepairBudget.MaxBytes, _ => release.Task))];
        Task change = network.Clock.AdvanceEpochsAsync(1, Cancel);
        try
        {
            await network.Gateway.WaitForAsync(
                "the others fetch its shards", static status => status.Nodes.Count(static node => node.Repairs > 0) == 3);
            string status = (await _live.RunAsync("status")).Out;
            Assert.Contains("Shards are moving, so the margin for reads is not known yet.", status, StringComparison.Ordinal);
            Assert.DoesNotContain("unreadable", status, StringComparison.Ordinal);
        }
        finally
        {
            release.SetResult();
            await Task.WhenAll([.. holds, change]);
        }

        await network.Gateway.WaitForAsync("the margin is known", static status => status.Tolerance is { Reads: > 0, IsMoving: null });
    }

    [Theory]
    [InlineData(new[] { 20, -10, -10 }, "Up to 1.82 TiB will move, which takes about 11 hours at 50 MB/s. Busy nodes take longer.")]
    [InlineData(new[] { 5, 5, 5, 5, -10, -10 }, "Up to 1.82 TiB will move, which takes about 6 hours at 50 MB/s. Busy nodes take longer.")]
    [InlineData(new[] { 0, 0 }, "No data has to move.")]
    public void The_busiest_node_determines_the_estimated_move_time(int[] changes, string expected) =>
        Assert.Equal(expected, MoveEstimate.Describe(changes, bytesPerShard: 100e9, blobs: 0));

    [Theory]
    [InlineData(2700, "about 56 seconds")]
    [InlineData(1_000_000, "about 6 hours")]
    public void Many_small_blobs_take_longer_to_move_than_their_bytes(long blobs, string expected) =>
        Assert.Contains(expected, MoveEstimate.Describe([20, -10, -10], bytesPerShard: 5e6, blobs), StringComparison.Ordinal);

    [Fact]
    public async Task Unsafe_node_operations_are_rejected_before_any_change_is_made()
    {
        WalrusNetwork network = await _live.GetAsync();
        string before = await network.Gateway.GetStringAsync(new Uri("/v1/ledger/info", UriKind.Relative), Cancel);
        (await RunAsync("add", "http://node-4.test", "--capacity", "1GB")).AssertFails(1, "too little for one of the network's 60 shards");
        (await RunAsync("add", "http://node-5.test")).AssertFails(1, "does not have the keys of node-4");
        (await RunAsync("add", "http://node-1.test", "--node-name", "twin")).AssertFails(
            1, "node-1 is registered at", "walrus node replace");
        (await RunAsync("add", "http://node-4.test", "--node-name", "../treasury")).AssertFails(2, "Invalid value");
        (await RunAsync("move", "node-1", "http://node-2.test")).AssertFails(1, "node-2 is registered at");
        (await RunAsync("move", "node-1", "http://node-4.test")).AssertFails(1, "Another node responds at");
        (await RunAsync("move", "node-1", "http://node-9.test")).AssertFails(1, "responds at its current URL, but not at");
        (await RunAsync("replace", "node-1", "http://node-9.test")).AssertFails(1, "two machines must not run as one node");
        (await RunAsync("retire", "node-9", "--yes")).AssertFails(1, "There is no storage node 'node-9'");
        CliRun kept = await _live.RunAsync("n", ["node", "retire", "node-1", "--keys", _live.WriteKeys()]);
        Assert.Contains("with the 3 nodes that remain, one failure can stop all writes", kept.Error, StringComparison.Ordinal);
        using TemporaryFolder empty = new();
        (await _live.RunAsync("node", "add", "http://node-4.test", "--keys", empty.Path)).AssertFails(1, "treasury.account.key");
        (await _live.RunAsync("node", "retire", "node-1", "--yes", "--keys", empty.Path)).AssertFails(1, "node-1.account.key");
        string after = await network.Gateway.GetStringAsync(new Uri("/v1/ledger/info", UriKind.Relative), Cancel);
        Assert.Equal(CommitteeOf(before), CommitteeOf(after));
        Assert.Equal(4, network.Ledger.Read(static machine => machine.Nodes().Count(static node => !node.IsRetired)));

        await network.Client.StoreAsync(new byte[1000], epochs: 5);
        ulong quarter = network.Ledger.Read(static machine => machine.UsedCapacity) / 4;
        await Task.WhenAll(network.Nodes.Take(4).Select(node => node.VoteAsync(new(100, 2000, 0, quarter + 1))));
        (await RunAsync("retire", "node-1", "--yes")).AssertFails(1, "Without node-1 the network holds", "Add another node first");

        static string CommitteeOf(string info) => JsonElement.Parse(info).GetProperty("committee").ToString();
    }

    [Fact]
    public async Task Status_reflects_node_failures_and_a_dead_node_can_be_replaced()
    {
        WalrusNetwork network = await _live.GetAsync();
        await AssertStatusAsync(0, "Healthy", "Writes survive 1 more node failure, and reads 2.");
        await network.Nodes[1].StopAsync();
        string degraded = await AssertStatusAsync(3, "Degraded", "One more failed node stops writes. Reads survive 1 more node");
        Assert.Matches(@"node-1 +down +15 ", degraded);
        Assert.Contains(": Node node-1 is drained or stopped", degraded, StringComparison.Ordinal);
        await network.Nodes[2].StopAsync();
        await AssertStatusAsync(4, "Unhealthy", "nothing can be stored. One more failed node makes your files unreadable.");

        string replaced = await DoAsync("replace", "node-1", "http://node-9.test:9185", "--capacity", "2GiB");
        Assert.Contains("--node-name node-1 --public-url http://node-9.test:9185", replaced, StringComparison.Ordinal);
        await DoAsync("move", "node-2", "http://node-8.test");
        JsonElement nodes = JsonElement.Parse((await _live.RunAsync("status", "--json")).Out).GetProperty("nodes");
        Assert.Equal(
            ("http://node-9.test:9185", "2147483648", "http://node-8.test"),
            (nodes[1].GetProperty("url").GetString(), nodes[1].GetProperty("capacityBytes").GetString(),
                nodes[2].GetProperty("url").GetString()));

        using HttpRequestMessage proxied = new(HttpMethod.Get, "/v1/network/status") { Headers = { { "X-Forwarded-For", "192.0.2.1" } } };
        using HttpResponseMessage answer = await network.Gateway.SendAsync(proxied, Cancel);
        string open = await answer.Content.ReadAsStringAsync(Cancel);
        Assert.Contains("node_stopped", open, StringComparison.Ordinal);
        Assert.DoesNotContain("\"reason\"", open, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stake_reports_the_shards_gained_and_the_exact_amount_needed_for_the_next_shard()
    {
        WalrusNetwork network = await _live.GetAsync();
        await network.Nodes[4].RegisterAsync(new(100, 2000, 0, 1L << 38));
        string[] stake =
            ["stake", "--node-ids", $"{network.Nodes[4].Id}", "--wallet", await _live.CreateWalletAsync(100_000_000), "--amounts"];
        string small = (await _live.RunAsync([.. stake, "1000"])).Out;
        Assert.Contains("This stake earns node-4 no shard; it will have 0 of 60.", small, StringComparison.Ordinal);

        long price = long.Parse(small.Split("takes another ")[1].Split(' ')[0], NumberStyles.AllowThousands, CultureInfo.InvariantCulture);
        Assert.Contains("no shard", (await _live.RunAsync([.. stake, $"{price - 1}"])).Out, StringComparison.Ordinal);
        Assert.Contains("earns node-4 1 shard", (await _live.RunAsync([.. stake, "1"])).Out, StringComparison.Ordinal);
        await network.Clock.AdvanceEpochsAsync(1, Cancel);
        Assert.Equal(1, network.Nodes[4].Weight);
    }

    private static int[] Weights(WalrusNetwork network) => network.Ledger.Read(machine => network.Nodes
        .Select(node => machine.CurrentCommittee.Members
            .FirstOrDefault(member => machine.FindNode(member.Node)!.Name == node.Name)?.Weight ?? 0)
        .ToArray());

    private async Task<string> AssertStatusAsync(int exitCode, string status, string redundancy)
    {
        CliRun run = await _live.RunAsync("status");
        Assert.True(run.ExitCode == exitCode, run.Out + run.Error);
        Assert.Matches($"^status +{status}\n", run.Out);
        Assert.Contains(redundancy, run.Out, StringComparison.Ordinal);
        return run.Out;
    }

    private Task<CliRun> RunAsync(params string[] arguments) => _live.RunAsync(["node", .. arguments, "--keys", _live.WriteKeys()]);

    private async Task<string> DoAsync(params string[] arguments)
    {
        CliRun run = await RunAsync(arguments);
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out;
    }
}
