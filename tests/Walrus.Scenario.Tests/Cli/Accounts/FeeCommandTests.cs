using System.Text.Json;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Cli.Support;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Cli.Accounts;

public sealed class FeeCommandTests(LiveNetwork free) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_network_without_fees_shows_no_fee_and_rejects_max_fee()
    {
        string wallet = await free.CreateWalletAsync();

        Assert.False((await free.RunAsync("info", "price", "--json")).Json().TryGetProperty("storeFee", out _));
        (await free.RunAsync("send-wal", "--to", $"{default(Address)}", "--amount", "1", "--wallet", wallet, "--max-fee", "1"))
            .AssertFails(1, "the network has no fees (EFeesNotActive)");
    }

    [Fact]
    public async Task Costs_include_fees_and_senders_can_limit_them()
    {
        await using LiveNetwork live = new(new WalrusNetworkOptions { Nodes = 4, Shards = LiveNetwork.Shards, OpenNetwork = true });
        WalrusNetwork network = await StartChargingAsync(live);
        string wallet = await live.CreateWalletAsync();
        string file = _folder.Write("file", "pays a fee"u8.ToArray());

        ulong estimate = (await live.RunAsync("info", "price", "--json")).Json().GetProperty("storeFee").GetUInt64();
        JsonElement dry = (await live.RunAsync("store", file, "--dry-run", "--epochs", "5", "--json")).Json()[0];
        Assert.Equal((176UL, 176UL), (estimate, dry.GetProperty("fee").GetUInt64()));
        ulong storage = dry.GetProperty("storageCost").GetUInt64();
        await StoreAsync(live, file, wallet, storage);
        string id = await StoreAsync(live, file, wallet, storage, "--upload-relay", "http://relay.test", "--max-fee", "1");
        await CheckStingyStoresAsync(live, file, wallet);

        string[] extend = ["extend", "--blob-obj-id", id, "--wallet", wallet, "--epochs-extended"];
        Assert.Contains("114 FROST", (await live.RunAsync([.. extend, "1", "--max-fee", "0.001"])).Out, StringComparison.Ordinal);
        (await live.RunAsync([.. extend, "1", "--max-fee", "0.000000001"])).AssertFails(1, "(EFeeBelowFloor)", "Nothing was spent");
        (await live.RunAsync([.. extend, "99"])).AssertFails(1, "(EInvalidEpochsAhead)", "Only the fee of 14 FROST was spent");

        await CheckTwinsAsync(live, ObjectId.Parse(id), [.. extend, "1"]);
        await CheckRenewalLaneAsync(live, [.. extend, "1", "--max-fee", "0.00000005"]);
        await CheckClientAsync(network);
        await network.Clock.AdvanceEpochsAsync(1);
        await network.AssertConservedAsync();
    }

    /// <summary>Stores a file, and asserts that the reported cost equals the storage cost plus the fees that the ledger burned.</summary>
    private static async Task<string> StoreAsync(LiveNetwork live, string file, string wallet, ulong storage, params string[] way)
    {
        WalrusNetwork network = await live.GetAsync();
        ulong burned = network.Ledger.Read(static machine => machine.Burned);

        CliRun run = await live.RunAsync(["store", file, "--epochs", "5", "--wallet", wallet, "--force", "--json", .. way]);

        JsonElement created = run.Json()[0].GetProperty("blobStoreResult").GetProperty("newlyCreated");
        ulong fees = network.Ledger.Read(static machine => machine.Burned) - burned;
        Assert.NotEqual(0UL, fees);
        Assert.Equal(storage + fees, created.GetProperty("cost").GetUInt64());
        return created.GetProperty("blobObject").GetProperty("id").GetString()!;
    }

    private static async Task CheckStingyStoresAsync(LiveNetwork live, string file, string wallet)
    {
        string[] stingy = ["--epochs", "5", "--wallet", wallet, "--max-fee", "0.000000001"];
        foreach (string command in new[] { "store", "store-quilt" })
        {
            string[] store = command == "store" ? [command, file, .. stingy] : [command, "--paths", file, .. stingy];
            (await live.RunAsync([.. store, "--upload-relay", "http://relay.test"])).AssertFails(1, "(EFeeBelowFloor)");
            Assert.Contains("Use --max-fee together with --upload-relay", (await live.RunAsync(store)).Error, StringComparison.Ordinal);
        }

        string[] blob = ["--blob-id", $"{default(BlobId)}", "--root-hash", new string('0', 64), "--size", "1"];
        (await live.RunAsync(["register", .. blob, .. stingy])).AssertFails(1, "(EFeeBelowFloor)");
    }

    private static async Task CheckTwinsAsync(LiveNetwork live, ObjectId blob, string[] extend)
    {
        WalrusNetwork network = await live.GetAsync();
        Epoch end = network.Ledger.Read(machine => machine.FindBlobObject(blob)!.End);

        await TransactionProxy.RunWithTwinAsync(live, extend);

        Assert.Equal(end.Plus(2), network.Ledger.Read(machine => machine.FindBlobObject(blob)!.End));
    }

    /// <summary>An extension with any other command is no renewal.</summary>
    private static async Task CheckRenewalLaneAsync(LiveNetwork live, string[] extend)
    {
        using TransactionProxy proxy = new(await live.CreateHandlerAsync(), static (_, forward) => forward());

        (await proxy.RunAsync(extend)).AssertDone();

        Transaction sent = Assert.Single(proxy.Sent).Transaction;
        Assert.Single(sent.Commands);
        Assert.Equal(50UL, sent.MaxFee);
    }

    private static async Task CheckClientAsync(WalrusNetwork network)
    {
        WalrusAccount account = await network.CreateAccountAsync();
        using WalrusClient stingy = network.CreateClient(new WalrusClientOptions { Account = account, MaxFee = 1 });
        using WalrusClient willing = network.CreateClient(new WalrusClientOptions { Account = account, MaxFee = 1000 });
        WalrusBlob blob = await willing.StoreAsync("of a client"u8.ToArray());

        WalrusException refused = await Assert.ThrowsAsync<WalrusException>(() => stingy.Account.SetAttributeAsync(blob, "a", "b"));

        Assert.Contains("EFeeBelowFloor", refused.Message, StringComparison.Ordinal);
        await willing.Account.SetAttributeAsync(blob, "a", "c");
        Assert.Equal("c", (await willing.Account.GetAttributesAsync(blob))["a"]);
    }

    private static async Task<WalrusNetwork> StartChargingAsync(LiveNetwork live)
    {
        WalrusNetwork network = await live.GetAsync();
        Dictionary<ObjectId, WalrusTestNode> nodes = network.Nodes.ToDictionary(static node => node.Id);
        GovernedChange change = new GovernedChange.SetParameter(GovernedParameter.CommitteeOrdering, 1);
        await JointVote.AdoptAsync([.. nodes.Keys], change, (node, command) => nodes[node].SubmitAsync(command));
        await network.Clock.AdvanceEpochsAsync(2);
        return network;
    }
}
