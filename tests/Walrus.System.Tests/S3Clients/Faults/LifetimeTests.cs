using System.Globalization;
using Walrus.Client.Ledger;
using Walrus.Core.Parameters;
using Walrus.System.Tests.S3Clients.Clients;
using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Faults;

[Suite(Suite.S3Faults)]
[Needs(Tool.LatestS3Clients)]
public sealed class OneServerLifetimeTests() : LifetimeTests(new OneServer { Nodes = 4 });

[Suite(Suite.S3Faults)]
[Needs(Tool.LatestS3Clients, Tool.Nginx, Tool.Postgres)]
public sealed class TwoGatewaysLifetimeTests() : LifetimeTests(new TwoGateways { Nodes = 4 });

/// <summary>Checks that objects remain stored beyond the maximum storage period that the ledger sells.</summary>
public abstract class LifetimeTests(Place place) : IAsyncLifetime
{
    private readonly Terminal _shell = new(place, prefersCurrent: true);

    [Fact]
    public async Task Objects_survive_sixty_epochs_and_a_restart_and_all_spending_is_accounted_for()
    {
        const long Funds = 1_000_000_000;
        Assert.InRange((await place.Ledger.GetInfoAsync()).MaxEpochsAhead, 1u, 59u);
        await place.ControlAsync("faucet", new { address = place.Account.ToString(), amount = Funds });
        _shell.WriteTree(files: 100);
        _shell.WriteFile("tree/big", 6_000_000);
        await _shell.RunAsync("rclone copy --s3-upload-cutoff 5M tree s3:$BUCKET");

        await place.ControlAsync("clock/advance", new { epochs = 60 });
        foreach (string server in place.Servers.Reverse())
            await place.StopAsync(server);
        foreach (string server in place.Servers)
            await place.StartAsync(server);

        await _shell.RunAsync("rclone check --download tree s3:$BUCKET");
        CommandRun audit = await CommandRun.OfAsync("verify", "ledger", place.Gateway.BaseAddress!.ToString());
        Assert.True(audit.ExitCode == 0, audit.Error);
        await AssertExplainedAsync(spent: Funds - (long)(await place.Ledger.GetAccountAsync(place.Account)).Balance);
    }

    public ValueTask InitializeAsync() => place.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        _shell.Dispose();
        await place.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>
    /// Checks that the account paid only for writes and storage space. Space is reused, so it costs no more than buying new space for each
    /// blob.
    /// </summary>
    private async Task AssertExplainedAsync(long spent)
    {
        LedgerInfo info = await place.Ledger.GetInfoAsync();
        RedStuffParameters parameters = new(info.Shards);
        var blobs = (await ListEventsAsync("BlobRegistered", "BlobCertified"))
            .GroupBy(static happened => happened.Fields.GetProperty("objectId").GetString())
            .Select(blob => (
                Units: RedStuffParameters.StorageUnits(parameters.EncodedLength(Number(blob.First(), "size"))),
                Epochs: Number(blob.Last(), "endEpoch") - Number(blob.First(), "epoch")))
            .ToList();
        long bought = (await ListEventsAsync("StorageReserved", "StorageExtended")).Sum(static space => Number(space, "cost"));

        Assert.Equal(spent, bought + blobs.Sum(static blob => blob.Units) * (long)info.WritePrice);
        Assert.InRange(bought, 1, blobs.Sum(static blob => blob.Units * blob.Epochs) * (long)info.StoragePrice);
    }

    private async Task<List<LedgerEventAnswer>> ListEventsAsync(params string[] kinds)
    {
        List<LedgerEventAnswer> events = [];
        for (LedgerEventPage? page = null; page is null || page.Next < page.End; events.AddRange(page.Events))
            page = await place.Ledger.GetEventsAsync(page?.Next ?? 0, kinds: kinds);
        return events;
    }

    private static long Number(LedgerEventAnswer happened, string field) =>
        long.Parse(happened.Fields.GetProperty(field).ToString(), CultureInfo.InvariantCulture);
}
