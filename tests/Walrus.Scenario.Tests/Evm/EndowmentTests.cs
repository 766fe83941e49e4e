using System.Globalization;
using System.Numerics;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Gateway;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server;

namespace Walrus.Scenario.Tests.Evm;

[Suite(Suite.Contracts)]
[Needs(Tool.Anvil)]
public sealed class EndowmentTests
{
    [Fact]
    public async Task An_endowment_keeps_a_blob_stored_through_120_epochs_and_two_committee_changes()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        byte[] kept = [1], cheap = [2], risky = [3], brief = [4];
        Endowment terms = await EndowAsync(rig, kept, static terms => terms);
        await EndowAsync(rig, cheap, static terms => terms with { RatePerDay = 1000 });
        await EndowAsync(rig, risky, static terms => terms with { Notice = 0 });
        await EndowAsync(rig, brief, static terms => terms with { Balance = 30 * terms.RatePerDay });
        LightClientContract client = await rig.Escrow.GetLightClientAsync(default);
        HashSet<Bytes32> committees = [(await client.GetCommitteesAsync(default)).Current];

        for (int part = 0; part < 2; part++)
        {
            await StakeAsync(rig, part);
            await rig.AdvanceAsync(60);
            committees.Add((await client.GetCommitteesAsync(default)).Current);
            Assert.Equal([true, false, false, part == 0], await Task.WhenAll(new[] { kept, cheap, risky, brief }.Select(IsStoredAsync)));
        }

        Assert.Equal(3, committees.Count);
        Assert.Equal("live", (await rig.RunAsync("status")).GetProperty("state").GetString());
        Endowment left = (await rig.Escrow.FindEndowmentAsync(1, Chain.Latest, default))!;
        Assert.True(left.PaidUntil > (await rig.Chain.GetNextBlockAsync(default)).Time);
        Assert.InRange((terms.Balance - left.Balance) / terms.RatePerDay, 120 - 52, 121);

        async Task<bool> IsStoredAsync(byte[] blob) => (await rig.Http.GetAsync($"/v1/blobs/{KeeperRig.IdOf(blob)}")).IsSuccessStatusCode;
    }

    [Fact]
    public async Task An_idle_light_client_is_refreshed_three_times_per_trusting_period()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync(period: "5d");
        await rig.AdvanceAsync(11);
        Assert.Equal("live", (await rig.RunAsync("status")).GetProperty("state").GetString());
        Assert.InRange(await rig.CountTransactionsAsync(), 4UL, 6UL);
    }

    [Fact]
    public async Task The_keeper_extends_blobs_after_a_third_party_claim_but_not_for_unpaid_time()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        byte[] claimed = [1], unpaid = [2];
        Endowment first = await EndowAsync(rig, claimed, static terms => terms);
        await EndowAsync(rig, unpaid, static terms => terms with { PaidUntil = terms.PaidUntil + 20 * Endowment.Day });
        await rig.AdvanceAsync(20);
        using ByteArrayContent copy = new(claimed);
        (await rig.Http.PutAsync("/v1/blobs?epochs=53&permanent=true&force=true", copy)).EnsureSuccessStatusCode();
        var proof = JsonElement.Parse(await rig.Http.GetStringAsync($"/v1/evm/proofs?blobs={KeeperRig.IdOf(claimed)}"));
        rig.Faults.FinalityLag = 2;
        await rig.SendAsync(rig.Escrow.Claim(1, Hex.ToBytes(proof.GetProperty("proof").GetString()!)));
        await rig.SendAsync(rig.Escrow.RaiseRate(1, 2 * first.RatePerDay, default, first.Balance));
        rig.Faults.FinalityLag = 0;

        await Until("the shared copy lasts as long as is paid for", () => Task.FromResult(SharedEndOf(claimed) == 74));
        Assert.Equal(54u, SharedEndOf(unpaid));

        uint SharedEndOf(byte[] blob) => rig.Server!.Services.GetRequiredService<LedgerReplica>()
            .Read(machine => machine.FindSharedCopy(KeeperRig.IdOf(blob))!.Blob.End.Value);
    }

    [Fact]
    public async Task The_keeper_immediately_reports_a_rate_that_is_too_low_for_claims()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        Endowment fair = await EndowAsync(rig, [1], static terms => terms);
        await Until("the first is known", async () => await rig.FindEndowmentAsync(1) is not null);
        // This rate covers the storage at one coin per WAL, but not the gas.
        BigInteger rate = rig.Get<Walrus.Gateway.Keeper.KeeperDriver>().Report.Endowments[0].CostPerEpoch * 1_000_000_000;
        Endowment thin = await EndowAsync(rig, [2], terms => terms with { RatePerDay = rate, Balance = 1_000_000 * rate });
        await Until("the second is known", async () => await rig.FindEndowmentAsync(2) is not null);

        (KeeperEndowmentBody? first, KeeperEndowmentBody? second) = (await rig.FindEndowmentAsync(1), await rig.FindEndowmentAsync(2));
        Assert.Equal(fair.FundedUntilIfUnclaimed, first!.LastsUntil);
        Assert.Null(first.Obstacle);
        Assert.InRange(second!.LastsUntil, thin.PaidUntil, thin.FundedUntilIfUnclaimed - 1);
        Assert.Contains("does not pay", second.Obstacle, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_blocked_collection_is_renewed_from_its_endowment()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(rig.PathOf("site")).FullName, "index.html"), "hello");
        string published = await HostedCommand.OutputAsync(["publish", rig.PathOf("site"), "--url", $"{rig.Http.BaseAddress}", "--json"]);
        string id = JsonElement.Parse(published).GetProperty("collectionId").GetString()!;
        await rig.RunAsync("order", $"--collection={id}", "--for", "5d");
        rig.Proxy.Before = static (method, _) => Task.FromResult(method == "eth_getLogs" ? "later" : null);
        var contents = new RootContents([BlobId.Parse(id)], IsCollection: true);
        Order order = rig.Get<Walrus.Gateway.Keeper.Indexing.EscrowIndex>().Orders.Single().Terms;
        Endowment terms =
            new(KeeperRig.User, KeeperRig.Keeper, default, order.Root, order.Size, order.Amount, Endowment.Day, 0, 99 * order.Amount);
        await rig.SendAsync(rig.Escrow.Endow(terms, contents.ToBytes()));

        await File.WriteAllTextAsync(rig.PathOf("blocked"), id);
        await rig.RestartAsync("--blocklist", rig.PathOf("blocked"));
        rig.Proxy.Before = static (_, _) => Task.FromResult<string?>(null);

        await Until("it is renewed", async () =>
            (await rig.Escrow.FindEndowmentAsync(1, Chain.Latest, default))!.PaidUntil > rig.Now + 50 * Endowment.Day, rig.Describe);
    }

    [Fact]
    public async Task A_rate_increase_does_not_make_the_keeper_buy_storage_for_underpaid_time()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        byte[] blob = [1];
        Order order = await rig.OrderAsync([blob], static order => order with { Until = order.Until - 45 * Endowment.Day });
        await rig.UploadAsync(order, blob);
        await rig.UntilAsync(order, "settled");
        uint? end = rig.FindEnd(blob);
        using ByteArrayContent copy = new(blob);
        (await rig.Http.PutAsync("/v1/blobs?epochs=53&permanent=true&force=true", copy)).EnsureSuccessStatusCode();
        JsonElement proof = default;
        await Until("the longer copy is proven", async () =>
        {
            proof = JsonElement.Parse(await rig.Http.GetStringAsync($"/v1/evm/proofs?blobs={KeeperRig.IdOf(blob)}"));
            return proof.GetProperty("endEpoch").GetInt32() == 54;
        });

        Endowment terms = new(KeeperRig.User, KeeperRig.Keeper, default, order.Root, order.Size, 1, Endowment.Day, order.Until, 0);
        await rig.SendAsync(rig.Escrow.Endow(terms, KeeperRig.ContentsOf(blob)));
        for (int claim = 0; claim < 2; claim++)
        {
            await rig.SendAsync(rig.Escrow.Fund(1, default, 20));
            await rig.SendAsync(rig.Escrow.Claim(1, Hex.ToBytes(proof.GetProperty("proof").GetString())));
        }

        await rig.SendAsync(rig.Escrow.RaiseRate(1, order.Amount, default, 0));
        await rig.AdvanceNetworkAsync("""{"seconds":1}""");
        Assert.Equal(order.Amount, rig.Get<Walrus.Gateway.Keeper.Indexing.EscrowIndex>().Endowments.Single().Terms!.RatePerDay);
        Assert.Equal(end, rig.FindEnd(blob));
    }

    /// <summary>Orders a blob, and endows it for 200 days from the end of the order.</summary>
    internal static async Task<Endowment> EndowAsync(KeeperRig rig, byte[] blob, Func<Endowment, Endowment> change)
    {
        Order order = await rig.StoreAsync(blob);
        await rig.UntilAsync(order, "settled");
        KeeperQuoteBody quote = await rig.QuoteAsync(blob);
        var rate = BigInteger.Parse(quote.RatePerDay, CultureInfo.InvariantCulture);
        Endowment terms = change(
            new(KeeperRig.User, KeeperRig.Keeper, default, order.Root, order.Size, rate, quote.Notice, order.Until, 200 * rate));
        await rig.SendAsync(rig.Escrow.Endow(terms, KeeperRig.ContentsOf(blob)));
        return terms;
    }

    internal static Task<TransactionEffects> StakeAsync(KeeperRig rig, int member)
    {
        IServiceProvider services = rig.Server!.Services;
        (ObjectId node, ulong stake) = services.GetRequiredService<LedgerReplica>()
            .Read(machine => machine.CurrentCommittee.Members[member].Node is var id ? (id, machine.StakeOf(id)) : default);
        return services.GetRequiredService<AccountSubmitters>().For(services.GetRequiredService<GatewayParts>().Development!)
            .SubmitAsync(new TransactionBuilder().Add(new StakeWal(node, stake)));
    }
}
