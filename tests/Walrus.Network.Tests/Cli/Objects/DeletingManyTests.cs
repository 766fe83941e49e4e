using System.Net;
using System.Text.Json;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Objects;

/// <summary>Tests <c>walrus delete</c> with several blobs.</summary>
public sealed class DeletingManyTests(LiveNetwork network) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact, Scenario]
    public async Task The_account_is_listed_once_and_each_transaction_is_filled()
    {
        string wallet = await network.CreateWalletAsync();
        string[] blobs = await StoreAsync(wallet, TransactionLimits.MaxCommands + 2, "blobId");
        ListingCounter listings = new(await network.CreateHandlerAsync());
        using TransactionProxy proxy = new(listings, static (_, forward) => forward());

        CliRun run = await proxy.RunAsync(["delete", "--yes", "--json", "--wallet", wallet, "--blob-ids", .. blobs]);

        JsonElement[] deleted = [.. run.Json().EnumerateArray()];
        Assert.Equal((1, 2), (listings.Count, proxy.Sent.Count));
        Assert.Equal(blobs, deleted.Select(static item => item.GetProperty("blobIdentity").GetProperty("blobId").GetString()));
        Assert.All(deleted, static item => Assert.Equal("nonexistent", item.GetProperty("postDeletionStatus").GetString()));
    }

    [Fact]
    public async Task An_object_that_the_ledger_refuses_does_not_stop_the_others()
    {
        string wallet = await network.CreateWalletAsync();
        string[] mine = await StoreAsync(wallet, 2, "id"), foreign = await StoreAsync(await network.CreateWalletAsync(), 1, "id");

        CliRun run = await network.RunAsync("delete", mine[0], foreign[0], mine[1], "--yes", "--wallet", wallet);

        Assert.Equal(1, run.ExitCode);
        Assert.Equal(mine.Select(static id => $"deleted  {id}"), run.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.Contains($"'{foreign[0]}' was not deleted", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_object_that_is_named_twice_is_deleted_once()
    {
        string wallet = await network.CreateWalletAsync();
        string[] ids = await StoreAsync(wallet, 2, "id");
        using TransactionProxy proxy = new(await network.CreateHandlerAsync(), static (_, forward) => forward());

        (await proxy.RunAsync("delete", ids[0], ids[1], ids[0], "--yes", "--wallet", wallet)).AssertDone();

        Assert.Equal(2, Assert.Single(proxy.Sent).Transaction.Commands.OfType<DeleteBlob>().Count());
    }

    [Fact, Scenario]
    public async Task A_transaction_in_doubt_stops_the_run_and_is_reported_as_such()
    {
        string wallet = await network.CreateWalletAsync();
        string[] ids = await StoreAsync(wallet, 2, "id"), foreign = await StoreAsync(await network.CreateWalletAsync(), 1, "id");
        // The ledger refuses the whole batch, so each item gets a transaction of its own.
        using TransactionProxy proxy = new(await network.CreateHandlerAsync(), static (number, forward) =>
            number == 1 ? forward() : Task.FromResult(new HttpResponseMessage(HttpStatusCode.GatewayTimeout)));

        CliRun run = await proxy.RunAsync("delete", ids[0], ids[1], foreign[0], ids[0], "--yes", "--json", "--wallet", wallet);

        Assert.Equal((1, 2), (run.ExitCode, proxy.Sent.DistinctBy(static sent => sent.Digest).Count()));
        Assert.Contains($"'{ids[0]}' may have been deleted: The outcome of transaction", run.Error, StringComparison.Ordinal);
        Assert.Contains($"'{ids[1]}' was not deleted: The command stopped", run.Error, StringComparison.Ordinal);
        JsonElement[] items = [.. JsonElement.Parse(run.Out).EnumerateArray()];
        Assert.All(items, static item => Assert.False(item.GetProperty("noBlobFound").GetBoolean()));
        Assert.Equal([true, false, false, true], items.Select(static item => item.TryGetProperty("inDoubt", out _)));
    }

    private async Task<string[]> StoreAsync(string wallet, int count, string field)
    {
        IEnumerable<string> files = Enumerable.Range(0, count).Select(index => _folder.Write($"{index}", Guid.NewGuid().ToByteArray()));
        JsonElement stored = (await network.RunAsync(["store", .. files, "--wallet", wallet, "--json"])).Json();
        return
        [
            .. stored.EnumerateArray().Select(item =>
                item.GetProperty("blobStoreResult").GetProperty("newlyCreated").GetProperty("blobObject").GetProperty(field).GetString()!),
        ];
    }
}
