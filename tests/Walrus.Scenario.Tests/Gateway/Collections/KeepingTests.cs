using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Accounts;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Collections;

public sealed class KeepingTests
{
    private static readonly CollectionFile[] Files =
        [CollectionFile.FromBytes("index.html", [1]), CollectionFile.FromBytes("b", new byte[700_000])];

    [Fact]
    public async Task A_kept_collection_lasts_until_its_quoted_date_and_a_warning_precedes_its_expiry()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 1, Shards = 7 });
        using WalrusAccount publisher = await network.CreateAccountAsync(), owner = await network.CreateAccountAsync();
        using WalrusClient walrus = network.CreateClient(new() { Account = publisher });
        using WalrusClient sites = network.CreateClient(new() { Account = owner });
        ulong before = await walrus.Account.GetBalanceAsync();
        PublishedCollection published = await walrus.Collections.PublishAsync(Files, new() { KeepFor = TimeSpan.FromHours(205) });
        KeptStatus promise = published.Status.Kept!;
        WalrusSite site = await sites.Sites.CreateAsync(published.Id);
        Assert.Equal((206u, false), (promise.EndEpoch.Value, promise.IsRunningLow));
        Assert.InRange(before - await walrus.Account.GetBalanceAsync(), promise.Funds, published.Cost);

        // This blob has funds but is not marked as kept, so its owner expects it to expire.
        WalrusBlob plain = await walrus.StoreAsync(new byte[] { 2 }, new() { Epochs = 3, Permanent = true });
        await ShareAndFundAsync(network, plain.BlobId);
        await network.Clock.AdvanceEpochsAsync(200);

        Assert.Null(await walrus.FindAsync(plain.BlobId));
        KeptStatus later = (await network.Walrus.Collections.GetStatusAsync(published.Id)).Kept!;
        Assert.Equal((promise.EndEpoch, true, 0ul), (later.EndEpoch, later.IsRunningLow, later.Funds));
        BlobId next = (await sites.Collections.PublishAsync(Files[..1])).Id;
        Assert.Equal(published.Id, (await sites.Sites.MoveAsync(site.Id, next)).PreviousCollectionId);

        await network.Clock.AdvanceEpochsAsync(4);
        Uri file = new($"/v1/collections/{published.Id}/b", UriKind.Relative);
        Assert.Equal(new byte[700_000], await network.Gateway.GetByteArrayAsync(file));
        await network.Clock.AdvanceEpochsAsync(1);
        WalrusException gone = await Assert.ThrowsAsync<WalrusException>(() => walrus.Collections.OpenAsync(published.Id));
        Assert.Equal(WalrusError.NotFound, gone.Error);
        await network.AssertConservedAsync();
    }

    [Fact]
    public async Task Extending_a_kept_collection_charges_only_for_the_additional_time()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 1, Shards = 7 });
        using WalrusAccount stranger = await network.CreateAccountAsync(), poor = await network.CreateAccountAsync(balance: 10);
        using WalrusClient walrus = network.CreateClient(new() { Account = stranger });
        using WalrusClient broke = network.CreateClient(new() { Account = poor });
        BlobId id = (await network.Walrus.Collections.PublishAsync(Files)).Id;

        WalrusException refused = await Assert.ThrowsAsync<WalrusException>(() => broke.Collections.KeepAsync(id, TimeSpan.FromHours(100)));
        Assert.Contains("has 10 FROST", refused.Message, StringComparison.Ordinal);
        CollectionStatus kept = await walrus.Collections.KeepAsync(id, TimeSpan.FromHours(100));
        Assert.Equal((101u, true), (kept.Kept!.EndEpoch.Value, kept.IsPermanent));

        ulong balance = await walrus.Account.GetBalanceAsync();
        Assert.Equal(kept.Kept, (await walrus.Collections.KeepAsync(id, TimeSpan.FromHours(90))).Kept);
        KeptStatus longer = (await walrus.Collections.KeepAsync(id, TimeSpan.FromHours(300))).Kept!;
        Assert.Equal((301u, longer.Funds - kept.Kept.Funds), (longer.EndEpoch.Value, balance - await walrus.Account.GetBalanceAsync()));
    }

    [Fact, Suite(Suite.Publishing)]
    public async Task With_fees_other_gateways_renew_at_no_cost_after_the_first_gateway_stops()
    {
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 12, Operators = 4, OpenNetwork = true });
        using WalrusAccount account = await network.CreateAccountAsync();
        using HttpClient first = network.Operators[3].CreateHttpClient();
        using WalrusClient walrus = new(first, new() { Account = account });
        PublishedCollection published = await walrus.Collections.PublishAsync(Files, new() { KeepFor = TimeSpan.FromHours(205) });
        await network.Operators[3].StopAsync();

        ulong[] balances = BalancesOfGateways(network);
        await network.Clock.AdvanceEpochsAsync(200);

        // Each gateway pays for only one transaction, which funds the accounts that sign its renewals.
        Assert.All(balances.Zip(BalancesOfGateways(network)), static pair => Assert.InRange(pair.First - pair.Second, 0ul, 170ul));
        CollectionStatus status = await network.Walrus.Collections.GetStatusAsync(published.Id);
        Assert.InRange(status.EndEpoch.Value, published.Status.Kept!.EndEpoch.Value, published.Status.Kept.EndEpoch.Value + 20);
        Assert.Equal([1], await (await network.Walrus.Collections.OpenAsync(published.Id)).ReadAllBytesAsync("index.html"));
        await network.AssertConservedAsync();
    }

    private static ulong[] BalancesOfGateways(WalrusNetwork network) =>
    [
        .. Enumerable.Range(0, 3).Select(index => network.Services(index).GetRequiredService<ProcessAccount>().Account.Address)
            .Select(address => network.Ledger.Read(machine => machine.FindAccount(address)!.Balance)),
    ];

    private static async Task ShareAndFundAsync(WalrusNetwork network, BlobId blob)
    {
        using HttpResponseMessage stored =
            await network.Gateway.PutAsync(new Uri("/v1/blobs?epochs=3&share=true", UriKind.Relative), new ByteArrayContent([2]));
        var answer = JsonElement.Parse(await stored.Content.ReadAsStringAsync());
        var shared = ObjectId.Parse(answer.GetProperty("newlyCreated").GetProperty("sharedBlobObject").GetString()!);
        await network.Nodes[0].SubmitAsync(new FundSharedBlob(shared, 1_000_000));
        var funded = (SharedBlob)network.Ledger.Read(machine => machine.FindObject(shared))!;
        Assert.Equal((blob, 1_000_000ul), (funded.Blob.BlobId, funded.Funds));
    }
}
