using System.Text.Json;
using System.Text.RegularExpressions;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Dashboard;
using Walrus.Dashboard.Http;
using Walrus.Dashboard.Pages;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Gateway.Development;
using Walrus.Network.Support.Cli.Support;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Dashboard.Pages;

/// <summary>Compares what the pages, the JSON, <c>/health</c> and the commands say with what real reads and writes get.</summary>
public sealed class VerdictTests : BunitContext, IAsyncLifetime
{
    private WalrusNetwork _network = null!;
    private StoredBlob _blob = null!;
    private int _writes;

    private static CancellationToken Test => Xunit.TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10 });
        _blob = await _network.Client.StoreAsync(new byte[1000], epochs: 50);
        await Until("every node has the blob", () => _network.Nodes.All(node => node.Store.ListSlivers(_blob.BlobId).Count == 2));
        Services.AddParts(_network.Services(0), new DashboardOptions(GatewayPort: null) { IsDevelopment = true });
        this.AddAuthorization().SetAuthorized("developer").SetRoles(Owners.Role);
    }

    [Fact]
    public async Task After_each_fault_and_each_epoch_all_reports_agree_with_real_requests()
    {
        Random random = new(TestSeed.Value);
        foreach (int round in Enumerable.Range(0, 3))
        {
            foreach (int count in (int[])[random.Next(1, 4), random.Next(4, 8), random.Next(8, 11)])
            {
                await HealAsync();
                foreach (WalrusTestNode node in _network.Nodes.OrderBy(_ => random.Next()).Take(count))
                    await BreakAsync(node, random.GetItems([NodeFaultKind.None, NodeFaultKind.Lie, NodeFaultKind.RefuseWrites], 1)[0]);
                await AssertAgreementAsync();
            }

            // Each epoch has another victim, so that no node is expelled.
            await HealAsync();
            await _network.Gateway.WaitForAsync("all have healed", static status => status.Nodes.All(static node => node.Repairs == 0));
            bool cheats = random.Next(2) == 0;
            await BreakAsync(_network.Nodes[round], cheats ? NodeFaultKind.AnswerWrongly : NodeFaultKind.None);
            await _network.Clock.AdvanceEpochsAsync(1, Test);
            await AssertAgreementAsync();
            await AssertReasonAsync(_network.Nodes[round], cheats ? "answers refuted" : "no answer");
        }
    }

    [Theory]
    [InlineData(NodeFaultKind.RefuseWrites, 4, "Only reads work.")]
    [InlineData(NodeFaultKind.Lie, 7, "Reads fail, but writes work.")]
    internal async Task The_verdict_follows_requests_that_fail_on_responsive_nodes(NodeFaultKind fault, int nodes, string words)
    {
        await Task.WhenAll(_network.Nodes.Take(nodes).Select(node => BreakAsync(node, fault)));
        Assert.NotEqual((true, true), await TryRequestsAsync());

        NetworkStatusBody status = await AskAsync();
        Assert.Equal((NetworkStatusBody.Unhealthy, words), (status.Status, status.Verdict!.Describe()));
        await AssertAgreementAsync();

        // No further request is needed to end it.
        await HealAsync();
        Assert.Equal("Reads and writes work.", (await AskAsync()).Verdict!.Describe());
    }

    [Fact]
    public async Task Requests_that_fail_through_no_fault_of_the_nodes_do_not_turn_the_verdict()
    {
        foreach (string path in (string[])["/v1/blobs/nonsense", $"/v1/blobs/{default(BlobId)}", $"/v1/blobs/{_blob.BlobId}/x"])
            Assert.False((await _network.Gateway.GetAsync(new Uri(path, UriKind.Relative), Test)).IsSuccessStatusCode);

        // Whatever a stranger's request makes the nodes answer, it can do no more than this.
        RequestEvidence evidence = _network.Services(0).GetRequiredService<RequestEvidence>();
        foreach (var member in _network.Services(0).GetRequiredService<CommitteeDirectory>().Current.Members)
        {
            evidence.NoteFailedUpload(member, new StorageNodeRefusedException(member.Url, 503, StorageNodeReasons.DiskFull));
            evidence.NoteCorruptAnswer(member.NodeId, _blob.BlobId);
        }

        evidence.NoteFailedRequest();
        await _network.Clock.AdvanceAsync(TimeSpan.FromSeconds(1), Test);

        NetworkStatusBody status = await AskAsync();
        Assert.Equal((NetworkStatusBody.Healthy, "Reads and writes work."), (status.Status, status.Verdict!.Describe()));
    }

    [Theory]
    [InlineData(4, "Writes failed, because too few nodes could store")]
    [InlineData(7, "Reads and writes failed, because too few nodes responded")]
    public async Task An_incident_says_from_when_to_when_requests_failed(int stopped, string title)
    {
        await Task.WhenAll(_network.Nodes.Take(stopped).Select(static node => node.StopAsync()));
        ulong start = (ulong)_network.Clock.Read().Now.ToUnixTimeMilliseconds();
        await _network.Clock.AdvanceAsync(TimeSpan.FromMinutes(20), Test);
        await HealAsync();
        await _network.Clock.AdvanceAsync(TimeSpan.FromMinutes(5), Test);

        HistoryBody history = ApiJson.Read<HistoryBody>(JsonElement.Parse(await _network.Gateway.GetTextAsync("/v1/network/history")));
        IncidentBody incident = Assert.Single(history.Incidents, incident => incident.Title == title);
        Assert.InRange(incident.StartMs, start - 5000, start);
        Assert.Equal(start + 20 * 60_000, incident.EndMs);
        Assert.Contains(title, await RunAsync("history"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_running_node_with_bit_rot_has_one_reason_everywhere_and_is_not_told_to_start()
    {
        await _network.Clock.AdvanceAsync(TimeSpan.FromMinutes(35), Test);
        await _network.Nodes[2].InjectAsync(TestFault.BitRot);
        await _network.Clock.AdvanceEpochsAsync(1, Test);

        NetworkView view = await AssertReasonAsync(_network.Nodes[2], "lacked data");

        string[] texts = [Show<Overview>(view).Markup, Show<IncidentsPage>(view).Markup, await RunAsync("status")];
        Assert.All(texts, static text => Assert.DoesNotMatch("no answer|Start it|Start or", text));
    }

    [Fact]
    public async Task The_row_of_a_node_shows_its_active_fault_and_the_result_of_the_last_control()
    {
        IRenderedComponent<DevelopmentPage> page = Show<DevelopmentPage>(await LookAsync(static _ => true));
        await page.FindAll("select")[0].ChangeAsync("node-8");
        await page.FindAll("select")[1].ChangeAsync("lie");
        await page.Find("form").SubmitAsync(EventArgs.Empty);
        Assert.Equal("Corrupt responses on node-8: done.", page.Find(".switches li:nth-child(9) .done").TextContent);

        page = Show<DevelopmentPage>(await LookAsync(static view => view.Moment.Status?.Processes[0].Faults is not null));
        Assert.Equal("Active fault: Corrupt responses, 100%", page.Find(".switches li:nth-child(9) .fault").TextContent);
        Assert.Single(page.FindAll(".fault"));
    }

    protected override async ValueTask DisposeAsyncCore()
    {
        await base.DisposeAsyncCore();
        await _network.DisposeAsync();
    }

    /// <summary>Injects a fault, or stops the node if there is none.</summary>
    private static Task BreakAsync(WalrusTestNode node, NodeFaultKind fault) =>
        fault == NodeFaultKind.None ? node.StopAsync() : node.InjectAsync(new NodeFault(fault));

    private Task HealAsync() => Task.WhenAll(_network.Nodes.Select(static node => node.HealAsync()));

    private async Task<(bool Reads, bool Writes)> TryRequestsAsync()
    {
        using ByteArrayContent content = new(BitConverter.GetBytes(++_writes));
        using HttpResponseMessage write = await _network.Gateway.PutAsync(new Uri("/v1/blobs?epochs=1", UriKind.Relative), content, Test);
        using HttpResponseMessage read = await _network.Gateway.GetAsync(new Uri($"/v1/blobs/{_blob.BlobId}", UriKind.Relative), Test);
        return (read.IsSuccessStatusCode, write.IsSuccessStatusCode);
    }

    private async Task AssertAgreementAsync()
    {
        (bool reads, bool writes) = await TryRequestsAsync();
        VerdictBody verdict = (await AskAsync()).Verdict!;
        Assert.Equal((reads, writes), (verdict.Readable != VerdictBody.None, verdict.CanWrite));

        // Nodes that heal can move the verdict between "all" and "some", so the others are compared with a fresh one.
        string words = "";
        await Until("the command agrees", async () => (await RunAsync("status")).Contains(await DescribeAsync(), StringComparison.Ordinal));
        await Until("the pages agree", async () =>
        {
            (NetworkView view, words) = (await LookAsync(static _ => true), await DescribeAsync());
            IRenderedComponent<StatusPage> status = Show<StatusPage>(view);
            await status.WaitForElementAsync("table", TimeSpan.FromMinutes(1));
            string[] pages = [Show<Overview>(view).Markup, Show<Nodes>(view).Markup, Show<DevelopmentPage>(view).Markup, status.Markup];
            return pages.All(page => page.Contains(words, StringComparison.Ordinal));
        }, () => words);

        string health = "";
        await Until("/health agrees", async () =>
        {
            using HttpResponseMessage response = await _network.Gateway.GetAsync(new Uri("/health", UriKind.Relative), Test);
            health = await response.Content.ReadAsStringAsync(Test);
            return (reads, writes) == (!Regex.IsMatch(health, "reads_failing|cut_off"), !Regex.IsMatch(health, "no_quorum|cut_off"));
        }, () => health);

        async Task<string> DescribeAsync() => (await AskAsync()).Verdict!.Describe();
    }

    /// <summary>Asserts that all pages and commands give this reason for the node's failure in the last epoch.</summary>
    private async Task<NetworkView> AssertReasonAsync(WalrusTestNode node, string reason)
    {
        uint epoch = _network.Clock.Read().Epoch.Value - 1;
        NetworkView view =
            await LookAsync(view => view.Moment.LastEpoch?.Epoch == epoch && view.Moment.Status?.LastChallenge?.Epoch == epoch);
        Assert.Equal(reason, (await AskAsync()).Nodes[node.Index].FailedProof?.GetCause().Describe());
        Assert.Matches($"{node.Name} +failed, {reason} ", await RunAsync("history"));

        IRenderedComponent<Epochs> epochs = Show<Epochs>(view);
        string table = (await epochs.WaitForElementAsync(".past", TimeSpan.FromMinutes(1))).TextContent;
        Assert.Contains($"{node.Name} failed: {reason}.", table, StringComparison.Ordinal);
        IRenderedComponent<StatusPage> status = Show<StatusPage>(view);
        await status.WaitForElementAsync("table", TimeSpan.FromMinutes(1));
        string cause = (await AskAsync()).Nodes[node.Index].FailedProof!.DescribeCause();
        Assert.Contains(cause, status.Markup, StringComparison.Ordinal);
        string[] pages =
        [
            Show<Nodes>(view).Markup,
            Render<NodePage>(page => page.AddCascadingValue(view).Add(static it => it.Id, $"{node.Id}")).Markup,
            Render<EpochPage>(page => page.AddCascadingValue(view).Add(static it => it.Number, epoch)).Markup,
        ];
        Assert.All(pages, page => Assert.Contains($"shards proven, {reason}<", page, StringComparison.Ordinal));
        var challenge = Render<Challenges>(page => page.AddCascadingValue(view).Add(static it => it.Number, epoch));
        Assert.Equal($"not paid: {reason}", challenge.Find(".why").TextContent);
        return view;
    }

    private Task<NetworkStatusBody> AskAsync() => _network.Gateway.WaitForAsync("the gateway answers", static _ => true);

    private async Task<string> RunAsync(string command)
    {
        using HttpMessageHandler gateway = _network.CreateGatewayHandler();
        return (await Task.Run(() => CliRun.Of(gateway, [command, "--url", $"{_network.Gateway.BaseAddress}"]))).Out;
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
