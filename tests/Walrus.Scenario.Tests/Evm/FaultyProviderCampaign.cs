using System.Globalization;
using System.Numerics;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Evm.Sending;
using Walrus.Ledger.Evm;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Evm;

/// <summary>
/// Runs a keeper and a user against a provider whose faults and gas price change each day. The trusting period is two days.
/// </summary>
[Suite(Suite.Contracts)]
[Needs(Tool.Anvil)]
public sealed class FaultyProviderCampaign
{
    private const int Epochs = 120, EpochsPerOrder = 20, FinalityLag = 4;

    private static readonly TimeSpan Day = TimeSpan.FromDays(1), Outage = TimeSpan.FromHours(11.5);

    private static readonly (Fault Fault, double Chance)[] Faults =
    [
        (Fault.ReceiptError, 0.5), (Fault.LostResponse, 0.5), (Fault.LatestLags, 1), (Fault.NullBlock, 0.5), (Fault.ShortLogRanges, 1),
        (Fault.RateLimit, 0.05), (Fault.PendingIsLatest, 1), (Fault.NoPendingState, 1),
    ];

    private readonly Random _random = new(TestSeed.Value);

    // The latest end date that was ever reported for each blob. Each blob consists of a single byte, which is the key.
    private readonly Dictionary<byte, ulong> _promised = [];

    [Fact]
    public async Task Provider_faults_over_120_epochs_cause_no_freeze_double_payment_or_early_expiry()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync(more: ["--evm-patience", "200ms"]);
        Endowment[] endowed = [await EndowAsync(rig, 1, days: 200), await EndowAsync(rig, 2, days: 41), await EndowAsync(rig, 3, days: 3)];
        ulong userNonce = await rig.Chain.GetNonceAsync(KeeperRig.User, Chain.Latest, default);
        (rig.Faults.FinalityLag, rig.Faults.StatesKept, rig.Faults.LongestLogRange) = (FinalityLag, 2, 3);
        rig.Faults.LatestLag = TimeSpan.FromMilliseconds(100);

        for (byte epoch = 0; epoch < Epochs; epoch++)
        {
            await PassDayAsync(rig);
            await UntilRefreshedAsync(rig);
            if (epoch % EpochsPerOrder == 10)
                await OrderAndFundAsync(rig, blob: epoch);
            await CheckPromisesAsync(rig, endowed.Length);
        }

        const int Orders = Epochs / EpochsPerOrder;
        Assert.Equal(Enum.GetValues<Fault>(), rig.Faults.Strikes.Keys.Order());
        Assert.Equal(userNonce + 2 * Orders, await rig.Chain.GetNonceAsync(KeeperRig.User, Chain.Latest, default));
        Assert.Equal(endowed.Length + Orders, await rig.CountEventsAsync("BlobRegistered"));
        Assert.True(rig.FindEnd([2]) is null && rig.FindEnd([3]) is null, "The keeper renews blobs that nobody pays for.");
        Endowment left = (await rig.Escrow.FindEndowmentAsync(1, Chain.Latest, default))!;
        Assert.True(left.PaidUntil > rig.Now);
        Assert.InRange(endowed[0].Balance + Orders - left.Balance, 1, endowed[0].PayFor(left.PaidUntil, now: 0));
        ulong head = (await rig.Chain.GetBlockAsync(Chain.Latest, default)).Number;
        Assert.InRange((await rig.Chain.GetLogsAsync(rig.Escrow.Address, [[EscrowContract.Claimed]], 0, head, default)).Length, 3, 6);
        // There are up to two refreshes a day, and an idle chain needs an extra transaction to produce a block for them.
        Assert.InRange(await rig.CountTransactionsAsync(), 0UL, 3UL * Epochs);
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{await rig.CountTransactionsAsync()} transactions; faults: {string.Join(' ', rig.Faults.Strikes)}");
    }

    private async Task<Endowment> EndowAsync(KeeperRig rig, byte blob, int days)
    {
        Endowment terms = await EndowmentTests.EndowAsync(rig, [blob], terms => terms with { Balance = days * terms.RatePerDay });
        _promised[blob] = terms.FundedUntil(rig.Now);
        return terms;
    }

    /// <summary>
    /// Simulates one day. On one day in five, all requests or all transactions fail for almost a quarter of the trusting period.
    /// </summary>
    private async Task PassDayAsync(KeeperRig rig)
    {
        await rig.Anvil.CallAsync("evm_mine");
        if (_random.Next(5) == 0)
        {
            await rig.IdleAsync(Day - Outage);
            rig.Faults.Chances[_random.Next(2) == 0 ? Fault.RateLimit : Fault.SendsDropped] = 1;
            await rig.IdleAsync(Outage);
        }
        else
        {
            await rig.IdleAsync(Day);
        }

        (rig.Faults.Chances[Fault.PrunedState], rig.Faults.Chances[Fault.SendsDropped]) = (1, 0);
        foreach ((Fault fault, double chance) in Faults)
            rig.Faults.Chances[fault] = _random.Next(3) == 0 ? chance : 0;
        BigInteger tip = (_random.Next(3) == 0 ? 20 : 1) * GasBid.Gwei;
        rig.Faults.Rewrite = (method, _, response) =>
        {
            if (method == "eth_maxPriorityFeePerGas")
                response["result"] = Hex.OfNumber(tip);
        };
    }

    /// <summary>
    /// Waits for the keeper to refresh, with the faults still enabled. The test clock skips the hours in which a real keeper would retry.
    /// </summary>
    private static async Task UntilRefreshedAsync(KeeperRig rig)
    {
        LightClientContract client = await rig.Escrow.GetLightClientAsync(default);
        await Until("no refresh is overdue", async () =>
        {
            LightClientStatus status = await client.GetStatusAsync(rig.Now, default);
            Assert.False(status.IsFrozen);
            return status.TrustedUntil > rig.Now + 31 * 3600;
        }, rig.Describe);
    }

    private async Task OrderAndFundAsync(KeeperRig rig, byte blob)
    {
        using Chain provider = new(rig.Proxy.Url, TimeSpan.FromMinutes(1));
        TransactionSender user = new(provider, 31337, EvmKey.Find(AnvilChain.Keys[0])!, SenderOptions.Default, TimeProvider.System);
        KeeperQuoteBody quote = null!;
        await Until("there is a quote", async () => await Record.ExceptionAsync(async () => quote = await rig.QuoteAsync([blob])) is null);
        var amount = BigInteger.Parse(quote.Amount, CultureInfo.InvariantCulture);
        Bytes32 root = new BlobTree([KeeperRig.IdOf([blob])]).Root;
        Order order = new(KeeperRig.User, KeeperRig.Keeper, default, amount, root, quote.Size, quote.Until, quote.Deadline);

        await user.TransactAsync(rig.Escrow.Place(order, KeeperRig.ContentsOf([blob])), static _ => { }, default);
        await user.TransactAsync(rig.Escrow.Fund(1, default, 1), static _ => { }, default);
        await rig.Anvil.CallAsync("anvil_mine", FinalityLag);
        (await rig.UploadAsync(order, [blob])).EnsureSuccessStatusCode();
        await rig.UntilAsync(order, "settled");
        _promised[blob] = order.Until;
    }

    private async Task CheckPromisesAsync(KeeperRig rig, int endowments)
    {
        foreach ((byte blob, ulong date) in _promised.Where(promise => rig.FindEnd([promise.Key]) is null))
            Assert.True(date <= rig.Now, $"Blob {blob} has ended {date - rig.Now} s early.\n{rig.Describe()}");
        for (byte id = 1; id <= endowments; id++)
        {
            if (await rig.FindEndowmentAsync(id) is { IsStored: true } shown)
                _promised[id] = Math.Max(_promised[id], shown.LastsUntil);
        }
    }
}
