using System.Globalization;
using Walrus.Client.Ledger;
using Walrus.Core.Parameters;
using Walrus.Server.Tests;

namespace Walrus.S3.Clients.Tests;

[Trait("Category", "Campaign")]
public sealed class OneServerLifetimeTests() : LifetimeTests(new OneServer { Nodes = 4 });

[Trait("Category", "Campaign")]
public sealed class TwoGatewaysLifetimeTests() : LifetimeTests(new TwoGateways { Nodes = 4 });

/// <summary>Objects outlive the longest lifetime that the ledger sells.</summary>
public abstract class LifetimeTests(Place place) : IAsyncLifetime
{
    private readonly Terminal _shell = new(place, prefersCurrent: true);

    [Fact]
    public async Task After_sixty_epochs_and_a_restart_nothing_has_ended_and_every_frost_is_explained()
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
        Assert.Equal(Funds - await PriceAllBlobsAsync(), (long)(await place.Ledger.GetAccountAsync(place.Account)).Balance);
    }

    public ValueTask InitializeAsync() => place.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        _shell.Dispose();
        await place.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>The price of writing every blob of the ledger's history, and of keeping it from its first epoch to its last end.</summary>
    private async Task<long> PriceAllBlobsAsync()
    {
        LedgerInfo info = await place.Ledger.GetInfoAsync();
        List<LedgerEventAnswer> events = [];
        for (LedgerEventPage? page = null; page is null || page.Next < page.End; events.AddRange(page.Events))
            page = await place.Ledger.GetEventsAsync(page?.Next ?? 0, kinds: ["BlobRegistered", "BlobCertified"]);

        return events.GroupBy(static happened => happened.Fields.GetProperty("objectId").GetString()).Sum(blob =>
            RedStuffParameters.StorageUnits(new RedStuffParameters(info.Shards).EncodedLength(Number(blob.First(), "size")))
            * ((long)info.WritePrice + (long)info.StoragePrice * (Number(blob.Last(), "endEpoch") - Number(blob.First(), "epoch"))));

        static long Number(LedgerEventAnswer happened, string field) => long.Parse(happened.Fields.GetProperty(field).ToString(), CultureInfo.InvariantCulture);
    }
}
