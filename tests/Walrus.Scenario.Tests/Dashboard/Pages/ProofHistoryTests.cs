using System.Diagnostics.Metrics;
using System.Net;
using System.Text.Json;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.Watching;
using Walrus.Dashboard;
using Walrus.Dashboard.Pages;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Network.Support.Cli.Support;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.History;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Dashboard.Pages;

/// <summary>Follows failed proofs and past epochs through the status, the metrics and the pages of a running network.</summary>
public sealed class ProofHistoryTests : BunitContext
{
    private static CancellationToken Test => Xunit.TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_node_that_cheats_in_two_challenges_shows_everywhere_until_it_passes_one()
    {
        await using WalrusNetwork network = await StartAsync();
        await network.Nodes[3].InjectAsync(TestFault.Cheat);
        await network.Clock.AdvanceEpochsAsync(2, Test);

        NetworkStatusBody status = await network.Gateway.WaitForAsync(
            "the second failure shows", static status => status.LastChallenge?.Epoch == 2 && status.Has("node_unproven"));
        Assert.Equal((NetworkStatusBody.Degraded, 3), (status.Status, MeasureUnproven(network)));
        Assert.Contains("In epoch 2, 3 nodes passed the storage challenge, and node-3 failed.", await RunAsync(network, "status"));
        NetworkView view = await LookAsync(static view =>
            view is { Health.Level: Level.Warning, Moment: { LastEpoch.Epoch: 2, Incidents: [_, ..] } });
        IRenderedComponent<Overview> overview = Show<Overview>(view);
        Assert.Equal("9 of 12 shards hold their data", overview.Find(".gauge text").TextContent);
        Assert.Equal(
            "node-3 failed its storage proof in epoch 2: answers refuted",
            Assert.Single(overview.FindAll(".cause .headline")).TextContent.Trim());
        Assert.Contains("node-3 failed,", overview.Find(".last p").TextContent, StringComparison.Ordinal);
        Assert.Matches(@"node-3 has failed its storage proof\s+ongoing", overview.Find(".timeline h3").TextContent);
        IRenderedComponent<Epochs> epochs = Show<Epochs>(view);
        await epochs.WaitForElementAsync(".grid");
        Assert.Equal(["epochs/1", "epochs/2"], epochs.FindAll(".grid .is-failed").Select(static cell => cell.GetAttribute("href")));

        await network.Nodes[3].HealAsync();
        await network.Clock.AdvanceEpochsAsync(1, Test);
        await Until("the problem has ended", () => MeasureUnproven(network) == 0);
    }

    [Fact]
    public async Task An_expulsion_continues_the_incident_of_the_failed_proofs_and_is_dated_by_the_ledger()
    {
        await using WalrusNetwork network = await StartAsync(nodes: 6);
        await network.Nodes[3].InjectAsync(TestFault.Cheat);
        await network.Clock.AdvanceEpochsAsync(9, Test);

        const string Details =
            "It was expelled: it failed the storage challenges of epochs 1 to 3, and lost its shards when epoch 4 began.";
        IncidentLog log = network.Services(0).GetRequiredService<IncidentLog>();
        await Until("the last epoch is recorded", () => log.List().Any(static it => it is { Subject: "node-3", LastEpoch: 10 }));
        IncidentBody incident = Assert.Single(log.List(), static it => it.Subject == "node-3");
        Assert.Equal(("node_idle", 1u, 1, Details), (incident.Problem, incident.FirstEpoch, incident.Count, incident.Details));
        Assert.True(incident.IsOngoing());
        Assert.Equal(
            [("failed", 1u), ("failed", 2u), ("failed", 3u), ("expelled", 4u)], incident.Stages!.Select(static it => (it.Kind, it.Epoch)));
        Assert.Matches(@"\d:\d\d: It failed the storage challenge of epoch 2. The other nodes refuted", await RunAsync(network, "history"));

        // A process that starts only now has nothing but the ledger to go by.
        Expulsions late = ActivatorUtilities.CreateInstance<Expulsions>(network.Services(0));
        await late.FollowAsync(current: 10, Test);
        EpochReportBody? first = await network.Services(0).GetRequiredService<EpochArchive>().FindAsync(1, Test);
        Assert.Equal([(first!.EndMs, 1u, Details)], late.List().Select(static it => (it.StartMs, it.FirstEpoch, it.Details)));
    }

    [Fact]
    public async Task The_advised_rehearsal_needs_no_token_and_turns_a_missed_proof_into_a_notice()
    {
        await using WalrusNetwork network = await StartAsync();
        await network.Nodes[1].StopAsync();
        await network.Clock.AdvanceEpochsAsync(1, Test);
        await network.Nodes[1].StartAsync();
        await network.Nodes[1].HealAsync();
        await network.Gateway.WaitForAsync("the failure shows", static status => status.Has("node_unproven"));
        Assert.Contains("It gave no answer. It is running now. Run `walrus node rehearse node-1`", await RunAsync(network, "status"));

        using HttpRequestMessage proxied = new(HttpMethod.Post, "/admin/v1/rehearsals/node-1") { Headers = { { "Via", "1.1 proxy" } } };
        Assert.Equal(HttpStatusCode.Unauthorized, (await network.Gateway.SendAsync(proxied, Test)).StatusCode);
        Assert.Matches(@"shards +3", await RunAsync(network, "node", "rehearse", "node-1"));

        NetworkStatusBody status = await network.Gateway.WaitForAsync("it is repaired", static status => !status.Has("node_unproven"));
        Assert.True(status.Nodes[1].FailedProof?.IsRepaired);
        Assert.Contains("Note: node-1 has not proven", await RunAsync(network, "status"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_outage_has_its_true_times_although_the_clock_is_advanced_at_once()
    {
        await using WalrusNetwork network = await StartAsync();
        await network.Nodes[1].StopAsync();
        long stopped = network.Clock.Read().Now.ToUnixTimeMilliseconds();
        await network.Clock.AdvanceEpochsAsync(1, Test);
        await network.Nodes[1].StartAsync();
        long started = network.Clock.Read().Now.ToUnixTimeMilliseconds();
        await network.Clock.AdvanceEpochsAsync(1, Test);

        NetworkView view = await LookAsync(static view => view.Moment.Incidents.Any(IsEndedOutage));
        IncidentBody outage = view.Moment.Incidents.Single(IsEndedOutage);
        Assert.Equal((stopped, started), ((long)outage.StartMs, (long)outage.EndMs!));

        static bool IsEndedOutage(IncidentBody incident) => incident is { Problem: "node_stopped", EndMs: not null };
    }

    [Fact]
    public async Task A_page_reads_only_its_epochs_and_an_old_epoch_still_has_its_story()
    {
        await using WalrusNetwork network = await StartAsync();
        EpochIndex index = network.Services(0).GetRequiredService<EpochIndex>();
        for (uint epoch = 1; epoch <= 55; epoch++)
        {
            await network.Clock.AdvanceEpochsAsync(1, Test);
            await Until("the epoch is marked", () => index.Find(epoch) is not null);
        }

        // Each epoch takes a header and a block, and the page needs the epoch after it to know who left.
        EpochArchive archive = ActivatorUtilities.CreateInstance<EpochArchive>(network.Services(0));
        EpochReportBody[] page = await archive.ListAsync(newest: 40, count: 30, Test);
        Assert.Equal((40u, 11u, 2 * 31), (page[0].Epoch, page[^1].Epoch, archive.Reads));

        EpochArchive unmarked = ActivatorUtilities.CreateInstance<EpochArchive>(network.Services(0), new EpochIndex(new HistoryFolder()));
        Assert.Equal((page[0].EndMs, null), await unmarked.FindAsync(40, Test) is { } found ? (found.EndMs, found.StoredBytes) : default);

        NetworkView view = await LookAsync(static view => view.Clock.Epoch == 56);
        Assert.Equal((50, false), (view.Moment.History.Epochs.Length, view.Moment.History.Trail.IsWhole));
        Assert.Null(view.Moment.History.Find(2));
        IRenderedComponent<EpochPage> old = Render<EpochPage>(page => page.AddCascadingValue(view).Add(static it => it.Number, 2));
        Assert.Contains("All 4 nodes passed.", (await old.WaitForElementAsync(".story")).TextContent, StringComparison.Ordinal);
        Assert.Equal("epochs/2", old.Find(".strip [aria-current]").GetAttribute("href"));
        IRenderedComponent<EpochPage> recent = Render<EpochPage>(page => page.AddCascadingValue(view).Add(static it => it.Number, 20));
        Assert.Equal(["57", "56", "23", "22", "21", "20", "19", "18", "17"], recent.FindAll(".strip b").Select(static b => b.TextContent));
    }

    [Fact]
    public async Task A_gateway_shows_the_incident_that_another_process_has_reported()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 12, Silos = 2 });
        network.Services(1).GetRequiredService<HealthRegistry>().Report(new Problem(Problems.ClockWrong) { Node = "x" }, "/a/secret/path");

        await Until("the incident shows", async () => (await AskAsync(isProxied: false)).Any(static it => it.Reason == "/a/secret/path"));

        IncidentBody seen = (await AskAsync(isProxied: true)).Single(static incident => incident.Problem == "clock_wrong");
        Assert.Equal(("The clock is wrong", null), (seen.Title, seen.Reason));
        Assert.Equal([network.Services(1).GetRequiredService<ProcessIdentity>().Name], seen.Processes!);

        async Task<IncidentBody[]> AskAsync(bool isProxied)
        {
            using HttpRequestMessage request = new(HttpMethod.Get, "/v1/network/history");
            if (isProxied)
                request.Headers.Add("Via", "1.1 proxy");
            using HttpResponseMessage response = await network.Gateway.SendAsync(request, Test);
            return ApiJson.Read<HistoryBody>(JsonElement.Parse(await response.Content.ReadAsStringAsync(Test))).Incidents;
        }
    }

    private static async Task<string> RunAsync(WalrusNetwork network, params string[] arguments)
    {
        using HttpMessageHandler gateway = network.CreateGatewayHandler();
        return (await Task.Run(() => CliRun.Of(gateway, [.. arguments, "--url", $"{network.Gateway.BaseAddress}"]))).Out;
    }

    /// <summary>Returns the sum of the gauge behind the alert WalrusStorageUnproven.</summary>
    private static long MeasureUnproven(WalrusNetwork network)
    {
        Meter meter = network.Services(0).GetRequiredService<IMeterFactory>().Create(WalrusTelemetry.Name);
        long sum = 0;
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == meter && instrument.Name == "walrus.node.unproven")
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, value, _, _) => sum += value);
        listener.Start();
        listener.RecordObservableInstruments();
        return sum;
    }

    private async Task<WalrusNetwork> StartAsync(int nodes = 4)
    {
        WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = nodes, Shards = 12, Silos = 1 });
        await network.Client.StoreAsync(new byte[1000], epochs: 20);
        await Task.WhenAll(network.Nodes.Select(static node => node.HealAsync()));
        Services.AddParts(network.Services(0), new DashboardOptions(GatewayPort: null));
        this.AddAuthorization();
        return network;
    }

    private async Task<NetworkView> LookAsync(Func<NetworkView, bool> holds)
    {
        NetworkWatch watch = Services.GetRequiredService<NetworkWatch>();
        NetworkView view = await watch.LookAsync();
        await Until("the view is current", async () => holds(view = await watch.LookAsync()), () => view.Health.ToString());
        return view;
    }

    private IRenderedComponent<T> Show<T>(NetworkView view) where T : IComponent => Render<T>(page => page.AddCascadingValue(view));
}
