using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;
using Walrus.Scenario.Tests.Server.OldData;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Server.Outlook;

/// <summary>Tests the outlook and the jobs of running servers, as <c>walrus status</c> shows them.</summary>
public sealed class OutlookTests
{
    private static readonly string[] Small = ["--nodes", "4", "--shards", "10"];
    private static readonly Uri Route = new("/v1/network/status", UriKind.Relative);

    [Fact]
    public async Task Disk_history_from_before_a_restart_produces_a_forecast_and_a_remedy()
    {
        using TemporaryFolder data = new();
        long free = new DriveInfo(Directory.CreateDirectory(data.Path).FullName).AvailableFreeSpace;
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        IEnumerable<string> lastDay =
            from ago in Enumerable.Range(1, 24).Reverse() select $"{now - ago * 3600} {free + ago * free / (14 * 24)} Disk/node-0";
        await File.WriteAllLinesAsync(Path.Combine(data.Path, OutlookHistory.FileName), lastDay);
        await using HostedServer server = await HostedServer.StartAsync(ServerPorts.Find(), data.Path, Small);
        await RefreshAsync(server.Services);

        string text = (await RunAsync(server.Gateway.BaseAddress!)).Out;

        Assert.Matches(@"Warning: The disk of node-0 and 3 other nodes will be full in \d+ days, on .*\n.*\n  Free some space", text);
        Assert.Matches("The gateway's account +too little history", text);
        Assert.DoesNotContain(data.Path, text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Steady_uploads_produce_a_forecast_for_the_capacity()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Epoch = TimeSpan.FromDays(1) });
        for (int hour = 0; hour < 8; hour++)
        {
            await network.Client.StoreAsync(Enumerable.Repeat((byte)hour, 1_000_000).ToArray(), epochs: 5);
            await network.Clock.AdvanceAsync(TimeSpan.FromHours(1));
            await RefreshAsync(network.Services(0));
        }

        NetworkStatusBody status = Parse(await network.Gateway.GetStringAsync(Route));

        (ulong used, ulong total) = (status.Capacity.UsedBytes, status.Capacity.TotalBytes);
        double hoursLeft = (total - used) / (used / 8.0);
        Assert.Equal(hoursLeft, status.Outlook!.Single(static entry => entry.Kind == "capacity").SecondsLeft!.Value / 3600.0, tolerance: 1);
    }

    [Theory, InlineData("transfer"), InlineData("burn"), InlineData("stake")]
    public async Task Only_storage_and_fees_count_as_spending(string withdrawal)
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Epoch = TimeSpan.FromDays(90) });
        AccountSubmitter gateway = network.Services(0).GetRequiredService<AccountSubmitters>().Operator;
        await RefreshAsync(network.Services(0));
        TransactionEffects payment = await gateway.SubmitAsync(new TransactionBuilder().Add(new ReserveSpace(100 << 20, 50)));

        // The remaining balance pays for ten more of these purchases, at a rate of one every 30 days.
        ulong amount = network.Ledger.Read(machine => machine.FindAccount(gateway.Address)!.Balance) - 10 * payment.Cost.Storage;
        await gateway.SubmitAsync(new TransactionBuilder().Add(withdrawal switch
        {
            "transfer" => new TransferWal(network.Holder.Address, amount),
            "burn" => new BurnWal(amount),
            _ => (Command)new StakeWal(network.Nodes[0].Id, amount),
        }));
        for (int step = 0; step < 6; step++)
        {
            await network.Clock.AdvanceAsync(TimeSpan.FromDays(5));
            await RefreshAsync(network.Services(0));
        }

        OutlookBody entry = await FindAsync(network, "gateway");
        Assert.Equal("ok", entry.Level);
        Assert.Equal(300, entry.SecondsLeft!.Value / 86_400.0, tolerance: 1);
    }

    [Fact]
    public async Task A_server_without_the_S3_role_warns_before_and_after_S3_blobs_expire()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        string[] options = [.. Small, "--epoch", "1d", "--s3-port", $"{FreePorts.Take()}"];
        await using (HostedServer first = await HostedServer.StartAsync(ports, data.Path, options))
        {
            S3Probe s3 = new(data.Path);
            await s3.CallAsync("PUT /photos");
            await s3.CallAsync("PUT /photos/photo", new string('a', 100_000));
            await first.StopAsync();
        }

        await using HostedServer server = await HostedServer.StartAsync(ports, data.Path, [.. options, "--roles", "node,gateway"]);
        Assert.Equal("ok", (await ReadAfterAsync(epochs: 38)).Level);
        await ReadAfterAsync(epochs: 2);

        OutlookBody before = await ReadAfterAsync(epochs: 1);
        Assert.Equal(("warning", true), (before.Level, before.LosesData));
        Assert.InRange(before.SecondsLeft!.Value / 86_400.0, 11, 12);
        Assert.Contains("--roles", before.Remedy, StringComparison.Ordinal);
        OutlookBody after = await ReadAfterAsync(epochs: 13);
        Assert.Equal(("critical", "Renewals of S3's blobs are behind: blobs have expired"), (after.Level, after.Headline()));
        string health = await server.Gateway.GetStringAsync(new Uri("/health", UriKind.Relative));
        Assert.Contains("\ns3_blobs_overdue: ", health, StringComparison.Ordinal);

        async Task<OutlookBody> ReadAfterAsync(uint epochs)
        {
            await server.Services.GetRequiredService<ClockDriver>().AdvanceEpochsAsync(epochs);
            await RefreshAsync(server.Services);
            return Parse(await server.Gateway.GetStringAsync(Route)).Outlook!.Single(static entry => entry.Name == "s3_blobs");
        }
    }

    [Fact]
    public async Task Status_reports_a_site_update_that_shortens_its_lifetime_without_changing_the_exit_code()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Epoch = TimeSpan.FromDays(1) });
        using WalrusAccount account = await network.CreateAccountAsync();
        using WalrusClient walrus = network.CreateClient(new() { Account = account });
        Uri url = (await network.ListenAsync()).Gateway;
        PublishOptions forYears = new() { KeepFor = TimeSpan.FromDays(5 * 365) };
        PublishedCollection kept = await walrus.Collections.PublishAsync([CollectionFile.FromBytes("index.html", [1])], forYears);
        WalrusSite site = await walrus.Sites.CreateAsync(kept.Id, "demo");
        await RefreshAsync(network.Services(0));
        Assert.Matches("The site \"demo\" +in 5 years", (await RunAsync(url)).Out);

        CollectionFile[] corrected = [CollectionFile.FromBytes("index.html", [2])];
        PublishedCollection update = await walrus.Collections.PublishAsync(corrected, new() { Epochs = 8 });
        await walrus.Sites.MoveAsync(site.Id, update.Id, allowShorter: true);
        await RefreshAsync(network.Services(0));

        CommandRun run = await RunAsync(url);
        Assert.Equal(0, run.ExitCode);
        Assert.Contains("Note: The site \"demo\" expires in 8 days, on 2026-01-09.", run.Out, StringComparison.Ordinal);
        Assert.Contains($"walrus keep {update.Id} --for 1y", run.Out, StringComparison.Ordinal);
        Assert.Equal("notice", Parse((await RunAsync(url, "--json")).Out).Outlook![0].Level);
    }

    [Fact]
    public async Task A_site_runs_out_with_its_earliest_part()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Epoch = TimeSpan.FromDays(5) });
        using WalrusAccount account = await network.CreateAccountAsync();
        using WalrusClient walrus = network.CreateClient(new() { Account = account });
        BlobId id = (await walrus.Collections.PublishAsync([CollectionFile.FromBytes("a", [1])], new() { Epochs = 1 })).Id;
        ObjectId root = network.Ledger.Read(machine => machine.FindHolding(id, account.Address)).Owned.Single().Id;
        TransactionBuilder extension = new();
        extension.Add(new ExtendBlob(root, Epochs: 20));
        await walrus.Account.SubmitAsync(extension, CancellationToken.None);
        WalrusSite site = await walrus.Sites.CreateAsync(id, "uneven");

        OutlookBody entry = await FindAsync(network, $"{site.Id}");
        Assert.Equal(("notice", "in 5 days"), (entry.Level, entry.DescribeTimeLeft()));

        await network.Clock.AdvanceEpochsAsync(1);
        Assert.Equal("Some or all of its files are no longer stored.", (await FindAsync(network, $"{site.Id}")).State);
    }

    [Fact]
    public async Task Short_lived_sites_do_not_push_a_kept_collection_out_of_the_outlook()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Epoch = TimeSpan.FromDays(20) });
        using WalrusAccount account = await network.CreateAccountAsync();
        using WalrusClient walrus = network.CreateClient(new() { Account = account });
        PublishOptions forLong = new() { Name = "archive", KeepFor = TimeSpan.FromDays(365) };
        PublishedCollection kept = await walrus.Collections.PublishAsync([CollectionFile.FromBytes("a", [1])], forLong);
        PublishedCollection brief = await walrus.Collections.PublishAsync([CollectionFile.FromBytes("b", [2])], new() { Epochs = 1 });
        for (int site = 0; site < 6; site++)
            await walrus.Sites.CreateAsync(brief.Id, $"site-{site}");
        Assert.Equal("The collection \"archive\"", (await FindAsync(network, kept.Id.ToString())).Title);

        foreach (int listed in (int[])[2, 0])
        {
            await network.Clock.AdvanceEpochsAsync(1);
            await RefreshAsync(network.Services(0));
            Assert.Equal(listed, Parse(await network.Gateway.GetStringAsync(Route)).Outlook!.Count(static entry => entry.Kind == "site"));
        }
    }

    [Theory, InlineData(false, "ok"), InlineData(true, "warning")]
    public async Task A_distant_sold_out_epoch_counts_as_a_risk_only_under_the_old_rules(bool hasOldRules, string level)
    {
        WalrusNetworkOptions options = new() { Nodes = 4, Shards = 10, Epoch = TimeSpan.FromDays(1), WithoutNewRules = hasOldRules };
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(options);
        ulong capacity = network.Ledger.Read(static machine => machine.TotalCapacity);
        await network.Holder.SubmitAsync(new ReserveSpaceFor(capacity, new Epoch(51), new Epoch(52)));

        OutlookBody entry = await FindAsync(network, "sold_out");

        Assert.Equal(("Epoch 51 is sold out.", "in 50 days"), (entry.State, entry.DescribeTimeLeft()));
        Assert.Equal((level, hasOldRules), (entry.Level, entry.LosesData));
    }

    [Fact]
    public async Task Renewals_show_a_deadline_once_they_fall_behind()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Epoch = TimeSpan.FromDays(1) });
        network.Services(0).GetRequiredService<RenewalService>().ReportBacklog("archives", due: 1200, new Epoch(13));
        OutlookBody early = await FindAsync(network, "archives");
        Assert.Equal(("ok", "1,200 blobs due; the first expires at epoch 13. Renewals keep up."), (early.Level, early.State));

        await network.Clock.AdvanceEpochsAsync(2);

        OutlookBody late = await FindAsync(network, "archives");
        Assert.Equal(("warning", "Renewals for archives are behind: the first blob expires in 10 days"), (late.Level, late.Headline()));
    }

    [Fact]
    public async Task The_outlook_includes_the_entries_and_jobs_of_other_processes()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Silos = 2 });
        await network.Services(1).GetRequiredService<JobRegistry>().RunnerOf<OutlookJob>().StopAsync(CancellationToken.None);
        network.Services(1).GetRequiredService<OutlookRegistry>().Publish([new(OutlookKind.Disk, "far", "A disk", "") { IsAtRisk = true }]);

        NetworkStatusBody status = null!;
        await Until("both processes answer", async () =>
        {
            status = Parse(await network.Gateway.GetStringAsync(Route));
            return status.Processes is [{ Answers: true }, { Answers: true }];
        });

        Assert.Contains(status.Outlook!, static entry => entry is { Name: "far", Level: "warning" });
        Assert.Equal(2, status.ListJobs().Count(static listed => listed.Job.Name == "outlook"));
    }

    [Fact]
    public async Task A_failing_source_does_not_hide_the_others_and_only_the_owner_sees_the_cause()
    {
        using TemporaryFolder data = new();
        await using HostedServer server = await HostedServer.StartAsync(
            ServerProcessHandle.Arguments(ServerPorts.Find(), data.Path, Small), environment: null,
            static services => services.Insert(0, ServiceDescriptor.Singleton<IOutlookSource>(new BrokenSource())));
        await RefreshAsync(server.Services);

        Assert.Matches(" outlook +failing.*secret-folder", (await RunAsync(server.Gateway.BaseAddress!, "--jobs")).Out);
        server.Gateway.DefaultRequestHeaders.Add("X-Forwarded-For", "192.0.2.1");
        string open = await server.Gateway.GetStringAsync(Route);
        Assert.DoesNotContain("secret-folder", open, StringComparison.Ordinal);
        Assert.Contains(Parse(open).Outlook!, static entry => entry.Kind == "disk");
    }

    private static async Task<OutlookBody> FindAsync(WalrusNetwork network, string name)
    {
        await RefreshAsync(network.Services(0));
        return Parse(await network.Gateway.GetStringAsync(Route)).Outlook!.Single(entry => entry.Name == name);
    }

    private static Task<CommandRun> RunAsync(Uri gateway, params string[] more) =>
        HostedCommand.RunAsync(["status", "--url", gateway.AbsoluteUri, .. more]);

    private static NetworkStatusBody Parse(string json) => ApiJson.Read<NetworkStatusBody>(JsonElement.Parse(json));

    private static Task RefreshAsync(IServiceProvider process) => Until("the outlook has been read", async () =>
    {
        await process.GetRequiredService<JobRegistry>().RunnerOf<OutlookJob>().SettleAsync(CancellationToken.None);
        return process.GetRequiredService<OutlookRegistry>().Describe().Length > 0;
    });

    private sealed class BrokenSource : IOutlookSource
    {
        public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken) =>
            throw new IOException("Cannot read secret-folder.");
    }
}
