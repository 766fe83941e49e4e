using System.Diagnostics;
using System.Text.Json;
using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Dashboard;
using Walrus.Dashboard.Pages;
using Walrus.Dashboard.SignIn;
using Walrus.Dashboard.Stories;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Runtime.Operations.History;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Tests what a server with four disks shows of a failed one, and what it remembers afterwards.</summary>
[LinuxOnly]
public sealed class DiskIncidentTests : IAsyncLifetime
{
    private readonly SimulatedServer _server = new();
    private SimulatedDisk[] _disks = [];

    public async ValueTask InitializeAsync()
    {
        _disks = _server.AddDisks("a", "b", "c", "d");
        await _server.RestartAsync(_disks);
        await _server.StoreAsync(2);
        await _server.WaitUntilHealthyAsync();
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task A_failed_disk_raises_one_alert_with_its_folder_only_after_sign_in()
    {
        _disks[1].Unplug();

        await using BunitContext stranger = Open(isSignedIn: false), administrator = Open(isSignedIn: true);
        NetworkView view = await LookAsync(stranger, static view => view.Causes.All is [{ Disk: not null, Consequences: [_, ..] }]);

        IRenderedComponent<Overview> page = stranger.Render<Overview>(page => page.AddCascadingValue(view));
        Assert.Equal(
            "disk-2 has failed", Assert.Single(page.FindAll(".attention :is(.shortage .headline, .notices li)")).TextContent.Trim());
        Assert.DoesNotContain(_disks[1].Folder, page.Markup, StringComparison.Ordinal);
        Assert.Equal(
            $"disk-2 at {_disks[1].Folder} has failed",
            administrator.Render<Overview>(page => page.AddCascadingValue(view)).Find(".cause .headline").TextContent.Trim());
    }

    [Fact]
    public async Task A_replaced_disk_is_remembered_across_restarts_and_explains_the_proof_that_its_node_failed()
    {
        _disks[1].Unplug();
        await WaitForIncidentAsync("disk-2 failed");
        using StringContent oneEpoch = new("""{"epochs":1}""");
        (await _server.Gateway.PostAsync(new Uri("/dev/v1/clock/advance", UriKind.Relative), oneEpoch)).EnsureSuccessStatusCode();
        await _server.Gateway.WaitForAsync("the proof has failed", static status => status.Has("node_unproven"));

        await _server.StopAsync();
        _disks[1] = _server.Hardware.Add(_disks[1].Folder);
        await _server.RestartAsync(_disks);
        await WaitForIncidentAsync("disk-2 failed, and was rebuilt");
        await _server.RestartAsync(_disks);

        await WaitForIncidentAsync("The server was restarted");
        NetworkStatusBody status = await _server.WaitUntilHealthyAsync();
        Assert.True(status.Nodes[1].FailedProof?.IsRepaired);
        await using BunitContext viewer = Open(isSignedIn: false);
        NetworkView view = await LookAsync(viewer, static view => view.Moment.Incidents is [_, ..]);
        Assert.Matches(
            @"^disk-2 failed at \d\d:\d\d.*, and was rebuilt at \d\d:\d\d", Assert.Single(EpochStory.Of(view, 1)!.Nodes).Details);
        string printed = (await HostedCommand.RunAsync("history", "1", "--url", $"{_server.Gateway.BaseAddress}")).Out;
        Assert.Matches(@"(?s)^In epoch 1, 3 nodes passed .*node-1 +failed, lacked data.*disk-2 failed, and was rebuilt", printed);
    }

    [Fact]
    public async Task A_history_that_is_damaged_and_cannot_be_written_harms_nothing_else()
    {
        HistoryFolder history = _server.Services.GetRequiredService<HistoryFolder>();
        await _server.StopAsync();
        await File.WriteAllTextAsync(history.IncidentFile!, "{\"incidents\":[nul");
        Directory.CreateDirectory($"{history.IncidentFile}.new");

        await _server.RestartAsync(_disks);

        await _server.Gateway.WaitForAsync(
            "the job tells of its failure",
            static status => status.ListJobs().Any(static it => it.Job is { Name: "history", Progress: { } }));
        await _server.WaitUntilHealthyAsync();
        await _server.AssertAllBlobsReadAsync();
        _disks[1].Unplug();
        await WaitForIncidentAsync("disk-2 failed");
    }

    [Fact, LinuxOnly]
    [Needs(Tool.Shell)]
    public async Task A_write_of_the_history_that_hangs_does_not_stop_its_job()
    {
        string draft = $"{_server.Services.GetRequiredService<HistoryFolder>().IncidentFile}.new";
        await _server.StopAsync();
        await Process.RunAsync("mkfifo", [draft]);
        // A full pipe blocks its writer, as a hung disk does.
        await using FileStream pipe = new(draft, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);
        byte[] filling = new byte[16 * Environment.SystemPageSize];
        await pipe.WriteAsync(filling);

        await _server.RestartAsync(_disks);

        await _server.Gateway.WaitForAsync(
            "the job tells of its failure",
            static status => status.ListJobs().Any(static it => it.Job is { Name: "history", Progress: { } }));
        _disks[1].Unplug();
        await WaitForIncidentAsync("disk-2 failed");
        File.Delete(draft);
        await pipe.ReadExactlyAsync(filling);
    }

    [Fact]
    public async Task A_restore_is_recorded()
    {
        await _server.RestartAsync(_disks, "--ledger-was-restored", "true");

        await WaitForIncidentAsync("The server was restored from a backup or from its disks");
    }

    private static async Task<NetworkView> LookAsync(BunitContext viewer, Func<NetworkView, bool> holds)
    {
        NetworkWatch watch = viewer.Services.GetRequiredService<NetworkWatch>();
        NetworkView view = await watch.LookAsync();
        await Until("the view is current", async () => holds(view = await watch.LookAsync()), () => view.Health.ToString());
        return view;
    }

    private BunitContext Open(bool isSignedIn)
    {
        BunitContext viewer = new();
        viewer.Services.AddParts(_server.Services, new DashboardOptions(GatewayPort: null));
        viewer.AddAuthorization().SetAuthorized("viewer").SetClaims(isSignedIn ? [.. SignInGate.CreateSession().Claims] : []);
        return viewer;
    }

    private Task WaitForIncidentAsync(string title)
    {
        string json = "";
        return Until($"the timeline says: {title}", HasItAsync, () => json);

        async Task<bool> HasItAsync() =>
            ApiJson.Read<HistoryBody>(JsonElement.Parse(json = await _server.Gateway.GetTextAsync("/v1/network/history")))
                .Incidents.Any(incident => incident.Title == title);
    }
}
