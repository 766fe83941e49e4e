using System.Diagnostics;
using System.Net;
using System.Numerics;
using Walrus.Client.Health;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Gateway.Keeper.Indexing;
using Walrus.Gateway.Keeper.Work;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Scenario.Tests.Evm;

/// <summary>Tests the keeper with providers and chains that behave differently from anvil.</summary>
[Suite(Suite.Contracts)]
[Needs(Tool.Anvil)]
public sealed class ProviderTests
{
    [Fact]
    public async Task Endowments_are_read_from_a_pruned_server_and_only_final_deposits_count()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        EscrowIndex index = rig.Get<EscrowIndex>();
        (rig.Faults.FinalityLag, rig.Faults.Chances[Fault.PrunedState]) = (140, 1);
        Endowment terms = new(KeeperRig.User, KeeperRig.Keeper, default, default, 1, 1, Endowment.Day, 0, Balance: 5);
        await rig.SendAsync(rig.Escrow.Endow(terms, KeeperRig.ContentsOf([1])));
        Receipt second = await rig.SendAsync(rig.Escrow.Endow(terms, KeeperRig.ContentsOf([1])));
        await rig.Anvil.CallAsync("anvil_mine", 138);
        await rig.SendAsync(rig.Escrow.Fund(2, default, 1000));
        await rig.Anvil.CallAsync("anvil_mine", 1);

        await Until("both events are read", () => index.LastBlock == second.Block, rig.Describe);
        await rig.AdvanceNetworkAsync("""{"seconds":1}""");
        Assert.Equal(1, Assert.Single(index.Endowments).Id);

        await rig.Anvil.CallAsync("anvil_reorg", 2, Array.Empty<object>());
        await rig.Anvil.CallAsync("anvil_mine", 140);
        await Until("both are known", () => index.Endowments.Count() == 2, rig.Describe);
        Assert.All(index.Endowments, static entry => Assert.Equal(5, entry.Terms!.Balance));
        Assert.True(rig.Faults.Strikes.ContainsKey(Fault.PrunedState));
    }

    [Fact]
    public async Task Missing_RPC_features_are_reported_and_do_not_freeze_the_light_client()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync(more: ["--evm-timeout", "2s"]);
        bool hasLogs = false;
        rig.Proxy.Before = (method, parameters) => Task.FromResult(
            $"{parameters}".Contains(Chain.Finalized, StringComparison.Ordinal) || (method == "eth_getLogs" && !hasLogs) ? "no" : null);
        await rig.RestartAsync("--evm-timeout", "2s");

        await rig.UntilProblemAsync("keeper_chain_unsupported");
        Assert.Matches("--evm-confirmations.*eth_getLogs", rig.Get<HealthRegistry>().FindReason(Problems.KeeperChainUnsupported));
        await rig.UntilProblemAsync("keeper_events_behind");
        await rig.AdvanceAsync(4);
        Assert.Equal("live", (await rig.RunAsync("status")).GetProperty("state").GetString());
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await rig.Http.GetAsync("/v1/evm/endowments/1")).StatusCode);

        hasLogs = true;
        await rig.RestartAsync("--evm-confirmations", "3");
        await rig.UntilReadyAsync();
        Order order = await rig.OrderAsync([[1]]);
        await rig.AdvanceNetworkAsync("""{"seconds":1}""");
        Assert.Null(await rig.FindAsync(order));
        await rig.Anvil.CallAsync("anvil_mine", 3);
        await rig.UploadAsync(order, [1]);
        await rig.UntilAsync(order, "settled");
        Assert.Null(rig.Get<HealthRegistry>().FindReason(Problems.KeeperChainUnsupported));
    }

    [Fact]
    public async Task A_cursor_without_a_timestamp_is_kept_when_the_final_block_lags()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        IndexFolder folder = new(rig.Get<Walrus.Gateway.Keeper.KeeperDependencies>() with { Folder = rig.PathOf("old") });
        ChainBlock final = await rig.Chain.GetBlockAsync(Chain.Latest, default);
        folder.SaveCursor(final with { Number = final.Number + 1, Time = 0 });
        EscrowIndex index = new(
            rig.Chain, rig.Get<Walrus.Gateway.Keeper.KeeperSettings>(), folder, rig.Get<StagedBlobs>(),
            rig.Get<EndowmentReader>(), rig.Get<ChainMonitor>());

        await Assert.ThrowsAsync<ChainException>(() => index.UpdateAsync(final, default));
        Assert.Equal(final.Number + 1, index.LastBlock);
    }

    [Fact]
    public async Task A_missing_or_lagging_block_is_retried_and_only_a_replaced_block_resets_the_index()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        (EscrowIndex index, EscrowMonitor events) = (rig.Get<EscrowIndex>(), rig.Get<EscrowMonitor>());
        string snapshot = $"{await rig.Anvil.CallAsync("evm_snapshot")}";
        Order order = await rig.OrderAsync([[1]]);
        await rig.UntilAsync(order, "awaitingUpload");
        OrderEntry? entry = index.Find(order.Id);

        rig.Faults.FinalityLag = 1;
        await Until("the lag is noticed", () => !events.IsCurrent);
        (rig.Faults.FinalityLag, rig.Faults.Chances[Fault.NullBlock]) = (0, 1);
        await rig.Anvil.CallAsync("anvil_mine", 40);
        await Until("a block was missing", () => rig.Faults.Strikes.ContainsKey(Fault.NullBlock));
        (rig.Faults.LongestLogRange, rig.Faults.Chances[Fault.ShortLogRanges]) = (1, 1);
        rig.Proxy.Requests.Clear();
        rig.Faults.Chances[Fault.NullBlock] = 0;
        await Until("the keeper has caught up", () => events.IsCurrent && index.LastBlock > 40, rig.Describe);
        Assert.Same(entry, index.Find(order.Id));
        int rounds = rig.Proxy.Requests.Count(static sent => $"{sent.Parameters}".Contains(Chain.Finalized, StringComparison.Ordinal));
        Assert.True(rounds >= 2, "One round has scanned all 40 ranges.");

        await rig.Anvil.CallAsync("evm_revert", snapshot);
        await rig.AdvanceAsync("""{"seconds":600}""");
        await Until("the order is gone", () => index.Find(order.Id) is null, rig.Describe);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task An_idle_keeper_sends_under_20000_requests_a_day_even_when_rate_limited(int refused)
    {
        // The rig polls twenty times as often as the default, and all delays are scaled accordingly.
        const int Speed = 20;
        await using KeeperRig rig = await KeeperRig.StartAsync();
        await EndowmentTests.EndowAsync(rig, [1], static terms => terms);
        await Until("the endowment is known", async () => await rig.FindEndowmentAsync(1) is not null);
        await rig.Anvil.CallAsync("evm_setIntervalMining", 1);
        rig.Faults.Chances[Fault.RateLimit] = refused;
        await MeasureAsync(requests: 24);

        double perDay = await MeasureAsync(requests: 80);

        TestContext.Current.TestOutputHelper!.WriteLine($"{perDay:0} requests a day");
        Assert.InRange(perDay, 1, 20_000);

        // A slow machine can only lower the measured rate.
        async Task<double> MeasureAsync(int requests)
        {
            long started = Stopwatch.GetTimestamp();
            rig.Proxy.Requests.Clear();
            await Until("enough requests have come", () => rig.Proxy.Requests.Count >= requests);
            return rig.Proxy.Requests.Count / (Stopwatch.GetElapsedTime(started) * Speed).TotalDays;
        }
    }

    [Theory]
    [InlineData(Fault.PendingIsLatest)]
    [InlineData(Fault.NoPendingState)]
    public async Task Refreshes_quotes_and_settlements_work_on_an_idle_chain_without_a_pending_block(Fault fault)
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        rig.Faults.Chances[fault] = 1;
        for (int day = 0; day < 3; day++)
            await rig.IdleAsync(TimeSpan.FromDays(1));
        await rig.IdleAsync(TimeSpan.FromMinutes(10));

        Order order = await rig.OrderAsync([[1]]);
        await rig.IdleAsync(TimeSpan.FromMinutes(10));
        await rig.UploadAsync(order, [1]);
        await rig.UntilAsync(order, "settled");
    }

    [Fact]
    public async Task The_first_quote_includes_expensive_precompiles_and_the_rollup_data_fee()
    {
        const string Oracle = "0x420000000000000000000000000000000000000f";
        BigInteger dataFee = BigInteger.Pow(10, 16);
        await using KeeperRig rig = await KeeperRig.StartAsync(rig =>
        {
            rig.Faults.Rewrite = (method, _, response) =>
            {
                if (method == "eth_estimateGas" && response["result"] is { } gas)
                    response["result"] = Hex.OfNumber(10 * ProviderFaults.NumberOf(gas));
                if (method == ProviderFaults.GetReceipt && response["result"] is { } receipt)
                    receipt["l1Fee"] = Hex.OfNumber(dataFee);
            };
            return rig.DeployAsync();
        });
        Assert.True(rig.Get<PaymentCosts>().At(gasPrice: 1, members: 4) > 2_000_000);
        await rig.UntilAsync(await rig.StoreAsync([1]), "settled");
        await Until("the receipt's fee is known", () => rig.Get<PaymentCosts>().DataFee == dataFee);
        Assert.True((await rig.OrderAsync([[2]])).Amount > 2 * dataFee);

        // A contract that returns one word.
        await rig.Anvil.CallAsync("anvil_setCode", Oracle, $"0x7f{AbiValue.WordOf(100 * dataFee)}5f5260205ff3");
        await rig.RestartAsync();
        await rig.UntilReadyAsync();
        Order order = await rig.StoreAsync([3]);
        Assert.True(order.Amount > 200 * dataFee);
        await rig.UntilAsync(order, "settled");
    }
}
