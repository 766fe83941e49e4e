using System.Numerics;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Evm.Sending;
using Walrus.Network.Support.Server;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Evm;

[Suite(Suite.Contracts)]
[Needs(Tool.Anvil)]
public sealed class ChainFaultTests
{
    [Fact]
    public async Task An_order_lost_in_a_reorg_is_ignored_and_a_lost_settlement_is_resent()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync(slots: 1);
        await rig.Anvil.CallAsync("anvil_mine", 4);
        Order dropped = await rig.OrderAsync([[1]]);
        await rig.Anvil.CallAsync("anvil_reorg", 1, Array.Empty<object>());
        Order kept = await rig.OrderAsync([[2]]);
        await rig.Anvil.CallAsync("anvil_mine", 2);
        await rig.UploadAsync(kept, [2]);
        await rig.UntilAsync(kept, "settled");
        Assert.Null(await rig.FindAsync(dropped));

        int sent = 0;
        rig.Proxy.After = method => Task.FromResult(method == "eth_sendRawTransaction" ? Interlocked.Increment(ref sent) : 0);
        await rig.Anvil.CallAsync("anvil_reorg", 1, Array.Empty<object>());
        await Until("it is settled again", async () => sent > 0 && await rig.Escrow.GetStateAsync(kept.Id, default) == OrderState.Settled);
        Assert.Equal((1, 1UL), (await rig.CountEventsAsync("BlobRegistered"), await rig.CountTransactionsAsync()));
    }

    [Fact]
    public async Task A_stuck_transaction_is_replaced_with_fees_that_the_order_covers()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync(more: ["--evm-patience", "200ms"]);
        Order order = await rig.OrderAsync([[1]]);
        BigInteger before = await rig.Chain.GetBalanceAsync(KeeperRig.Keeper, default);
        await rig.Anvil.CallAsync("evm_setAutomine", false);
        await rig.UploadAsync(order, [1]);

        HashSet<BigInteger> bids = [];
        await Until("it has been replaced twice", async () =>
        {
            foreach (var account in (await rig.Anvil.CallAsync("txpool_content")).GetProperty("pending").EnumerateObject())
                bids.Add(Hex.ToNumber(Assert.Single(account.Value.EnumerateObject()).Value.GetProperty("maxFeePerGas").GetString()));
            return bids.Count >= 3;
        });
        await rig.Anvil.CallAsync("evm_setAutomine", true);
        await rig.Anvil.CallAsync("evm_mine");
        await rig.UntilAsync(order, "settled");
        Assert.Equal(1UL, await rig.CountTransactionsAsync());
        Assert.True(await rig.Chain.GetBalanceAsync(KeeperRig.Keeper, default) > before);
        Assert.Equal(new GasBid(7, 7), GasBid.For(new GasPrice(1, 1), former: new GasBid(6, 6), cap: 7));
    }

    [Theory]
    [InlineData(LinkState.Silent)]
    [InlineData(LinkState.Resetting)]
    [InlineData(LinkState.Open)]
    public async Task An_unavailable_RPC_server_is_reported_in_health_and_no_order_is_lost(LinkState state)
    {
        await using KeeperRig rig = await KeeperRig.StartAsync(more: ["--evm-timeout", "1s"]);
        Order order = await rig.OrderAsync([[1]]);
        await rig.UntilAsync(order, "awaitingUpload");
        rig.Link.State = state;
        rig.Proxy.Before = static (_, _) => Task.FromResult<string?>("the key provider-secret is over its limit");
        await rig.UntilProblemAsync("keeper_chain_unreachable");
        (await rig.UploadAsync(order, [1])).EnsureSuccessStatusCode();
        Assert.Equal(503, (int)(await rig.Http.GetAsync("/v1/evm/quote?sizes=1")).StatusCode);

        rig.Proxy.Before = static (_, _) => Task.FromResult<string?>(null);
        rig.Link.State = LinkState.Open;
        await rig.UntilAsync(order, "settled");
        await rig.UntilProblemAsync("keeper_chain_unreachable", isPresent: false);
        Assert.DoesNotContain(rig.Server!.Log, static line => line.Contains("provider-secret", StringComparison.Ordinal));
    }

    [Fact]
    public async Task All_orders_are_found_when_the_provider_limits_log_ranges()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        int refused = 0;
        rig.Proxy.Before = (method, filter) => Task.FromResult(
            method == "eth_getLogs"
            && Hex.ToNumber($"{filter[0].GetProperty("toBlock")}") - Hex.ToNumber($"{filter[0].GetProperty("fromBlock")}") >= 3
                ? $"range too large ({Interlocked.Increment(ref refused)})"
                : null);
        rig.Link.State = LinkState.Resetting;
        List<Order> orders = [];
        Order first = new(KeeperRig.User, KeeperRig.Keeper, default, 1, default, 1, 1, uint.MaxValue);
        for (ulong size = 0; size < 7; size++)
        {
            orders.Add(first with { Size = size });
            await rig.SendAsync(rig.Escrow.Place(orders[^1], KeeperRig.ContentsOf([1])));
            await rig.Anvil.CallAsync("anvil_mine", size);
        }

        rig.Link.State = LinkState.Open;
        foreach (Order order in orders)
            await rig.UntilAsync(order, "declined");
        Assert.NotEqual(0, refused);
    }

    [Fact]
    public async Task Health_reports_low_gas_and_then_an_expiring_and_frozen_light_client()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync(period: "4d");
        await rig.Anvil.CallAsync("anvil_setBalance", $"{KeeperRig.Keeper}", "0x0");
        await rig.UntilProblemAsync("keeper_gas_low");
        await rig.AdvanceAsync(3);
        await rig.UntilProblemAsync("light_client_expiring");
        await rig.AdvanceAsync(2);
        await rig.UntilProblemAsync("light_client_frozen");
        Assert.Equal("frozen", (await rig.RunAsync("status")).GetProperty("state").GetString());
    }

    [Fact]
    public async Task Health_reports_an_account_without_WAL()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        await rig.Server!.StopAsync();
        new Walrus.Ledger.Founding.KeyRing(rig.PathOf("data/keys"), null).Account("poor").Dispose();
        await using HostedServer poor = await HostedServer.StartAsync(rig.Arguments("--account", "poor"), environment: null);
        await rig.UntilProblemAsync("keeper_wal_low");
        Assert.Equal(503, (int)(await rig.Http.GetAsync("/v1/evm/quote?sizes=1")).StatusCode);
    }
}
