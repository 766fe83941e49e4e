using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Notifying;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Notifying;

/// <summary>Tests a server whose receiver of messages fails, and the command that tests the receiver.</summary>
public sealed class ReceiverTests : IAsyncDisposable
{
    private readonly TemporaryFolder _data = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly WebhookTarget _receiver = new();
    private HostedServer _server = null!;

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
            await _server.DisposeAsync();
        _receiver.Dispose();
        _data.Dispose();
    }

    [Fact]
    public async Task A_failing_receiver_delays_nothing_shows_in_the_status_and_gets_the_message_later()
    {
        using WebhookTarget elsewhere = await WebhookTarget.StartAsync();
        await _receiver.SetModeAsync(TargetMode.Silent);
        await StartAsync(_receiver.Url);

        await _server.Gateway.SwitchNodeAsync(1, "stop");
        await Until("the request hangs", () => _receiver.Requests == 1);
        WalrusTestClient client = new(_server.Gateway);
        Assert.Equal(new byte[500], await client.ReadAsync((await client.StoreAsync(new byte[500], epochs: 1)).BlobId));
        await WaitForFailureAsync("It did not respond within 5 s.");
        await _receiver.SetModeAsync(TargetMode.Resetting);
        await WaitForFailureAsync("The connection failed before it responded.");
        (_receiver.Location, _receiver.StatusOf) = (elsewhere.Url, static _ => 307);
        await _receiver.SetModeAsync(TargetMode.Responding);
        await WaitForFailureAsync("redirects are not followed");
        await _receiver.SetModeAsync(TargetMode.Refusing);
        await WaitForFailureAsync("It refused the connection.");
        await _server.Gateway.WaitForAsync("it is a problem", static status => status.Has("notify_failing"));
        string printed = await _server.Gateway.PrintStatusAsync();
        Assert.Contains("It refused the connection.", printed, StringComparison.Ordinal);
        string shown = $"{printed} {await _server.Gateway.GetTextAsync("/v1/network/status")} {string.Join(' ', _server.Log)}";
        Assert.DoesNotContain("swordfish", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("\"notices\"", shown, StringComparison.Ordinal);

        _receiver.StatusOf = static _ => 200;
        await _receiver.SetModeAsync(TargetMode.Responding);
        await _server.Gateway.WaitForAsync("the problem is over", static status => !status.Has("notify_failing"));
        await _server.Services.WaitUntilAllIsSentAsync();
        Assert.Equal(["node-1 is stopped"], _receiver.Titles());
        Assert.Equal(0, elsewhere.Requests);
    }

    [Fact]
    public async Task A_rejected_message_holds_up_no_other_and_is_dropped_once_the_receiver_proves_to_work()
    {
        _receiver.StatusOf = static message => message.Json.Contains("node-1", StringComparison.Ordinal) ? 400 : 200;
        await _receiver.SetModeAsync(TargetMode.Responding);
        await StartAsync(_receiver.Url);

        await _server.Gateway.SwitchNodeAsync(1, "stop");
        await WaitForFailureAsync("It responded with 400.");
        await _server.Gateway.SwitchNodeAsync(2, "stop");
        await Until("a later message arrives", () => _receiver.Titles().Contains("node-2 is stopped"));

        await _server.Services.WaitUntilAllIsSentAsync();
        await _server.Gateway.WaitForAsync("the problem is over", static status => !status.Has("notify_failing"));
        Assert.Contains(_server.Log, static line => line.Contains("rejects it with 400", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_message_that_was_set_aside_arrives_once_the_receiver_accepts_a_test()
    {
        _receiver.StatusOf = static _ => 400;
        await _receiver.SetModeAsync(TargetMode.Responding);
        await StartAsync(_receiver.Url);
        await _server.Gateway.SwitchNodeAsync(1, "stop");
        await _server.Gateway.WaitForAsync("it is a problem", static status => status.Has("notify_failing"));

        _receiver.StatusOf = static _ => 200;
        await HostedCommand.OutputAsync(["notify-test", "--url", $"{_server.Gateway.BaseAddress}"]);

        await Until("the message arrives", () => _receiver.Titles().Contains("node-1 is stopped"));
    }

    [Fact]
    public async Task A_message_that_was_set_aside_arrives_by_itself_once_the_receiver_works_again()
    {
        _receiver.StatusOf = static _ => 400;
        await _receiver.SetModeAsync(TargetMode.Responding);
        await StartAsync(_receiver.Url, NotifyChecks.HurryRejected);
        await _server.Gateway.SwitchNodeAsync(1, "stop");
        await Until("it has been rejected several times", () => _receiver.Requests > 3);

        _receiver.StatusOf = static _ => 200;

        await Until("the message arrives", () => _receiver.Titles().Contains("node-1 is stopped"));
    }

    [Fact]
    public async Task An_end_that_was_set_aside_does_not_arrive_after_its_incident_has_come_back()
    {
        _receiver.StatusOf = static message => message.Json.Contains("Resolved", StringComparison.Ordinal) ? 400 : 200;
        await _receiver.SetModeAsync(TargetMode.Responding);
        await StartAsync(_receiver.Url);
        await _server.Gateway.SwitchNodeAsync(1, "stop");
        await _receiver.WaitForAsync(1);
        await _server.Gateway.SwitchNodeAsync(1, "start");
        await WaitForFailureAsync("It responded with 400.");

        _receiver.StatusOf = static _ => 200;
        await _server.Gateway.SwitchNodeAsync(1, "stop");
        await _receiver.WaitForAsync(3);

        Assert.Equal(["node-1 is stopped", "Resolved: node-1 was stopped", "node-1 is stopped"], _receiver.Titles());
    }

    [Theory, InlineData("600"), InlineData("Fri, 01 Jan 2100 00:00:00 GMT")]
    public async Task A_receiver_that_asks_for_a_pause_gets_it(string pause)
    {
        (_receiver.StatusOf, _receiver.RetryAfter) = (static _ => 429, pause);
        await _receiver.SetModeAsync(TargetMode.Responding);
        await StartAsync(_receiver.Url);

        await _server.Gateway.SwitchNodeAsync(1, "stop");
        await WaitForFailureAsync("It responded with 429.");
        long steps = _server.Services.NotifyJob().Steps;
        await Until("the usual pause has passed several times", () => _server.Services.NotifyJob().Steps > steps + 10);

        Assert.Equal(1, _receiver.Requests);
    }

    [Fact]
    public async Task Restarts_neither_lose_nor_repeat_a_message()
    {
        await StartAsync(_receiver.Url);
        await _server.Gateway.SwitchNodeAsync(1, "stop");
        await WaitForFailureAsync("It refused the connection.");
        await _server.Gateway.SwitchNodeAsync(1, "start");
        await Until("the end waits too", () => _server.Services.NotifyJob().Progress == "2 messages to send");
        await _server.StopAsync();

        await _receiver.SetModeAsync(TargetMode.Responding);
        for (int start = 0; start < 2; start++)
        {
            await StartAsync(_receiver.Url);
            await _server.Services.WaitUntilAllIsSentAsync();
            await _server.StopAsync();
        }

        Assert.Equal(["node-1 is stopped", "Resolved: node-1 was stopped"], _receiver.Titles());
    }

    [Fact]
    public async Task A_data_folder_that_takes_no_writes_holds_up_no_message()
    {
        Directory.CreateDirectory(_data.Of("notices.json.new"));
        await _receiver.SetModeAsync(TargetMode.Responding);
        await StartAsync(_receiver.Url);

        await _server.Gateway.SwitchNodeAsync(1, "stop");
        await _receiver.WaitForAsync(1);
        await _server.Services.WaitUntilAllIsSentAsync();

        Assert.Equal(["node-1 is stopped"], _receiver.Titles());
        Assert.Single(_server.Log, static line => line.Contains("notices.json cannot be written", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_server_that_may_be_a_drill_sends_no_message_until_it_has_taken_over()
    {
        await _receiver.SetModeAsync(TargetMode.Responding);
        RestoreHold restore = new() { MayBeDrill = true };
        await StartAsync(_receiver.Url, services =>
        {
            NotifyChecks.Hurry(services);
            services.AddSingleton(provider => ActivatorUtilities.CreateInstance<Notifier>(provider, restore));
        });
        await _server.Gateway.SwitchNodeAsync(1, "stop");

        await WaitForFailureAsync("may be a drill");
        Assert.Equal(0, _receiver.Requests);

        restore.MayBeDrill = false;
        await Until("the message has arrived", () => _receiver.Titles().Contains("node-1 is stopped"));
    }

    [Fact]
    public async Task The_command_sends_a_test_message_or_says_why_it_cannot()
    {
        await StartAsync(url: null);
        string[] command = ["notify-test", "--url", $"{_server.Gateway.BaseAddress}"];
        Assert.Contains("The server has no URL", (await HostedCommand.RunAsync(command)).Error, StringComparison.Ordinal);
        await _server.StopAsync();
        await StartAsync(_receiver.Url);

        CommandRun refused = await HostedCommand.RunAsync(command);
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("did not accept the test message. It refused the connection.", refused.Error, StringComparison.Ordinal);
        await _receiver.SetModeAsync(TargetMode.Responding);
        using HttpRequestMessage proxied = new(HttpMethod.Post, "/admin/v1/notify-test") { Headers = { { "Via", "1.1 proxy" } } };
        Assert.Equal(HttpStatusCode.Unauthorized, (await _server.Gateway.SendAsync(proxied)).StatusCode);
        Assert.Contains("has accepted", await HostedCommand.OutputAsync(command), StringComparison.Ordinal);

        MessageBody message = Assert.Single(_receiver.Messages());
        Assert.Equal(("test", $"{_server.Gateway.BaseAddress}v1/network/history"), (message.Event, message.Link));
        Assert.Equal("application/json", _receiver.Accepted[0].Headers["Content-Type"]);
        // A traced request would have this header, and its span would have the URL.
        Assert.False(_receiver.Accepted[0].Headers.ContainsKey("traceparent"));
    }

    private async Task StartAsync(Uri? url, Action<IServiceCollection>? times = null) => _server = await HostedServer.StartAsync(
        ServerProcessHandle.Arguments(_ports, _data.Path, "--nodes", "4", "--shards", "10", "--dev", "true"),
        url is null ? null : new Dictionary<string, string> { ["Walrus__NotifyUrl"] = $"{url}" }, times ?? NotifyChecks.Hurry);

    private Task<NetworkStatusBody> WaitForFailureAsync(string cause) => _server.Gateway.WaitForAsync(
        $"the status says: {cause}",
        status => status.ListJobs().Any(it => it.Job.Name == "notify" && $"{it.Job.Failure}".Contains(cause, StringComparison.Ordinal)));
}
