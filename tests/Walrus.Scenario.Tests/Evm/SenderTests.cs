using System.Text.Json.Nodes;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Evm.Sending;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Evm;

/// <summary>Tests a user's payments through a faulty provider.</summary>
[Needs(Tool.Anvil)]
public sealed class SenderTests : IAsyncLifetime
{
    private static readonly EvmAddress Payee = new(AbiValue.WordOf(0xabcdef));
    private static readonly ContractCall Payment = new("payment", Payee, []) { Value = 7 };

    private readonly List<Bytes32> _announced = [];

    private AnvilChain Anvil { get; set; } = null!;

    private RpcProxy Proxy { get; set; } = null!;

    private Chain Chain { get; set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Anvil = await AnvilChain.StartAsync();
        Proxy = new RpcProxy(Anvil.Url);
        Chain = new Chain(Proxy.Url, TimeSpan.FromMinutes(1));
        await Proxy.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Chain.Dispose();
        await Proxy.DisposeAsync();
        await Anvil.DisposeAsync();
    }

    [Theory]
    [InlineData(Fault.ReceiptError)]
    [InlineData(Fault.LostResponse)]
    [InlineData(Fault.LatestLags)]
    [InlineData(Fault.RateLimit)]
    [InlineData(Fault.NoPendingState)]
    public async Task A_payment_is_sent_once_and_confirmed_before_returning_despite_provider_faults(Fault fault)
    {
        Proxy.Faults.Chances[fault] = 1;
        Task<Receipt> paying = PayAsync(Payment);
        await Until("the fault has struck", () => Proxy.Faults.Strikes.ContainsKey(fault));
        Proxy.Faults.Chances.Clear();

        Assert.Equal((await paying).Hash, Assert.Single(_announced));
        Assert.Equal(7, await Chain.GetBalanceAsync(Payee, default));
    }

    [Fact]
    public async Task A_send_error_fails_the_payment_only_if_the_transaction_was_rejected()
    {
        (Proxy.Faults.Chances[Fault.PendingIsLatest], Proxy.Faults.Chances[Fault.LatestLags]) = (1, 1);
        Proxy.Faults.Rewrite = static (method, _, response) =>
            response["error"] ??= method == ProviderFaults.Send ? new JsonObject { ["message"] = "context deadline exceeded" } : null;
        Assert.True((await PayAsync(Payment)).Succeeded);

        Proxy.Before = static (method, _) => Task.FromResult(method == ProviderFaults.Send ? "insufficient funds" : null);
        await Assert.ThrowsAsync<RpcException>(() => PayAsync(Payment));
        Assert.Equal(7, await Chain.GetBalanceAsync(Payee, default));
    }

    [Fact]
    public async Task A_payment_that_never_gets_a_receipt_is_reported_as_unknown()
    {
        Proxy.Faults.Chances[Fault.ReceiptError] = 1;

        ChainException failure =
            await Assert.ThrowsAsync<ChainException>(() => NewSender(TimeSpan.Zero).TransactAsync(Payment, _announced.Add, default));

        Assert.Contains("may still be carried out", failure.Message, StringComparison.Ordinal);
        Assert.Equal(7, await Chain.GetBalanceAsync(Payee, default));
    }

    [Fact]
    public async Task The_bid_is_capped_at_four_times_the_market_price_after_sixty_dropped_attempts()
    {
        TransactionSender sender = NewSender(TimeSpan.Zero);
        GasPrice price = await Chain.GetGasPriceAsync(await Chain.GetNextBlockAsync(default), default);
        for (int attempt = 0; attempt <= 60; attempt++)
        {
            Proxy.Faults.Chances[Fault.SendsDropped] = attempt < 60 ? 1 : 0;
            await sender.SendAsync((await sender.TakeTurnAsync(default))!, Payment, budget: null, default);
        }

        Assert.Equal(21_000 * 4 * price.Total, (await sender.WaitAsync(TimeSpan.FromMinutes(1), default))!.Cost);
    }

    [Fact]
    public async Task A_chain_whose_clock_is_behind_keeps_its_own_time_if_a_block_is_mined_while_it_is_read()
    {
        DateTimeOffset chainTime = DateTimeOffset.UtcNow.AddDays(-1);
        await Anvil.MoveToAsync(chainTime);
        Proxy.After = _ => Anvil.CallAsync("evm_mine");

        ChainBlock next = await Chain.GetNextBlockAsync(default);

        Assert.InRange(DateTimeOffset.FromUnixTimeSeconds((long)next.Time), chainTime.AddSeconds(-1), chainTime.AddHours(1));
    }

    [Fact]
    public async Task An_order_that_is_too_large_for_geth_is_not_sent()
    {
        Order terms = new(Payee, Payee, default, 1, default, 1, 1, 1);
        ContractCall order = new EscrowContract(Chain, Payee).Place(terms, new byte[1 + 32 * 4081]);

        ChainException failure = await Assert.ThrowsAsync<ChainException>(() => PayAsync(order));

        Assert.Contains("nodes accept at most", failure.Message, StringComparison.Ordinal);
    }

    private TransactionSender NewSender(TimeSpan patience) =>
        new(Chain, 31337, EvmKey.Find(AnvilChain.Keys[0])!, SenderOptions.Default with { Patience = patience }, TimeProvider.System);

    private Task<Receipt> PayAsync(ContractCall call) => NewSender(TimeSpan.FromMinutes(1)).TransactAsync(call, _announced.Add, default);
}
