using System.Text.Json;
using Microsoft.Data.Sqlite;
using Walrus.Client.Json;
using Walrus.Core.Bcs;
using Walrus.Ledger.Founding;
using Walrus.Network.Support.Server;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Notifying;

/// <summary>Tests a cluster of one process with the nodes, which has no URL, and two gateways with the same URL.</summary>
public sealed class ClusterMessageTests : IAsyncLifetime
{
    private readonly TemporaryFolder _data = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly WebhookTarget _receiver = new();
    private readonly List<HostedServer> _servers = [];
    private HostedServer _nodes = null!, _older = null!, _younger = null!;

    private string Membership => $"Data Source={_data.Of("cluster.db")}";

    public async ValueTask InitializeAsync()
    {
        NetworkPlan plan = new()
        {
            Name = "messages",
            Shards = 10,
            Epoch = TimeSpan.FromDays(1),
            NodeUrls = [.. Enumerable.Range(_ports.NodeBase, 4).Select(static port => new Uri($"http://127.0.0.1:{port}"))],
            Capacity = 1L << 40,
            Gateways = 3,
            Development = true,
        };
        byte[] genesis = BcsFormat.ToBytes(NetworkFounder.Found(plan, new KeyRing(_data.Of("keys"), seed: null)));
        await File.WriteAllBytesAsync(_data.Of("genesis.bin"), genesis);
        await _receiver.SetModeAsync(TargetMode.Responding);
        _nodes = await StartAsync(0, "node,gateway", url: null);
        _older = await StartAsync(1, "gateway", _receiver.Url);
        _younger = await StartAsync(2, "gateway", _receiver.Url);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (HostedServer server in Enumerable.Reverse(_servers))
            await server.DisposeAsync();
        _receiver.Dispose();
        _data.Dispose();
    }

    [Fact]
    public async Task Each_incident_is_sent_once_also_when_the_sender_changes()
    {
        await _nodes.Gateway.SwitchNodeAsync(1, "stop");
        await _younger.Gateway.WaitForAsync(
            "both gateways see the consequence",
            static status => status.Processes.Count(static it => it.Problems.Any(static problem => problem.Name == "nodes_down")) == 2);
        await _older.Services.WaitUntilAllIsSentAsync();
        Assert.Equal(["node-1 is stopped"], _receiver.Titles());

        await _older.StopAsync();
        await _younger.Services.WaitUntilAllIsSentAsync();
        await _nodes.Gateway.SwitchNodeAsync(1, "start");
        await Until("the end has arrived", () => _receiver.Titles().Contains("Resolved: node-1 was stopped"));

        // Until their next probe, the gateways may still miss the node.
        Assert.Equal(
            ["node-1 is stopped", "Resolved: node-1 was stopped"],
            _receiver.Messages().Where(static message => message.Problem == "node_stopped").Select(static message => message.Title));
    }

    [Fact]
    public async Task Writes_that_fail_at_one_gateway_are_known_to_all_and_are_sent_once_with_their_end()
    {
        await InjectAsync("refuse-writes");
        Assert.False(await SendAsync(_younger, HttpMethod.Put, "/v1/blobs", "a blob"));

        await _older.Gateway.WaitForAsync("the other gateway agrees", static status => status.Verdict?.CanWrite == false);
        await Until("the outage is sent", () => ListTitles() is [_]);
        await InjectAsync("none");
        await Until("its end is sent", () => ListTitles() is [_, _]);

        Assert.Equal(
            ["Writes are failing, because too few nodes can store", "Resolved: Writes failed, because too few nodes could store"],
            ListTitles());
        Assert.NotNull((await FindIncidentAsync("no_quorum"))?.EndMs);

        string[] ListTitles() => [.. from message in _receiver.Messages() where message.Problem == "no_quorum" select message.Title];

        async Task InjectAsync(string fault)
        {
            foreach (int node in (int[])[0, 1])
                Assert.True(await SendAsync(_nodes, HttpMethod.Post, $"/dev/v1/nodes/{node}/faults", $$"""{"kind":"{{fault}}"}"""));
        }
    }

    [Fact]
    public async Task The_advised_rehearsal_ends_the_incident_in_every_process()
    {
        Assert.True(await SendAsync(_nodes, HttpMethod.Put, "/v1/blobs?epochs=5", "a blob"));
        await _nodes.Gateway.WaitForAsync("all have the blob", static status => status.Nodes.All(static node => node.Repairs == 0));
        await _nodes.Gateway.SwitchNodeAsync(3, "stop");
        Assert.True(await SendAsync(_nodes, HttpMethod.Post, "/dev/v1/clock/advance", """{"epochs":1}"""));
        await _nodes.Gateway.SwitchNodeAsync(3, "start");
        await Until("all have the incident", async () => await FindIncidentAsync("node_unproven") is { EndMs: null, Processes.Length: 3 });

        await Until("the rehearsal has ended it", async () =>
            await SendAsync(_nodes, HttpMethod.Post, "/admin/v1/rehearsals/node-3", "")
            && await FindIncidentAsync("node_unproven") is not { EndMs: null });
    }

    [Fact]
    public async Task The_outage_of_the_database_is_sent()
    {
        await using SqliteConnection database = new($"{Membership};Pooling=false");
        await database.OpenAsync();
        await RenameAsync("silo", "hidden");

        await _receiver.WaitForAsync(1);
        await _younger.Services.WaitUntilAllIsSentAsync();

        await RenameAsync("hidden", "silo");
        Assert.Equal("membership_unreadable", Assert.Single(_receiver.Messages()).Problem);

        async Task RenameAsync(string from, string to)
        {
            await using SqliteCommand command = database.CreateCommand();
            command.CommandText = $"ALTER TABLE {from} RENAME TO {to}";
            await command.ExecuteNonQueryAsync();
        }
    }

    private static async Task<bool> SendAsync(HostedServer server, HttpMethod method, string path, string body)
    {
        using HttpRequestMessage request = new(method, path) { Content = new StringContent(body) };
        using HttpResponseMessage response = await server.Gateway.SendAsync(request);
        return response.IsSuccessStatusCode;
    }

    private async Task<IncidentBody?> FindIncidentAsync(string problem) => Array.Find(
        ApiJson.Read<HistoryBody>(JsonElement.Parse(await _older.Gateway.GetTextAsync("/v1/network/history"))).Incidents,
        incident => incident.Problem == problem);

    private async Task<HostedServer> StartAsync(int index, string roles, Uri? url)
    {
        string[] arguments =
        [
            "--data", _data.Of($"{index}"), "--keys", _data.Of("keys"), "--genesis", _data.Of("genesis.bin"), "--roles", roles,
            "--ledger-folder", _data.Of("ledger"), "--account", NetworkFounder.GatewayName(index), "--dev", "true",
            "--gateway-port", $"{FreePorts.Take()}", "--node-base-port", $"{_ports.NodeBase}",
        ];
        Dictionary<string, string> environment = new()
        {
            ["Orleans__ClusterId"] = "messages",
            ["Orleans__ServiceId"] = "messages",
            ["Orleans__Endpoints__AdvertisedIPAddress"] = "127.0.0.1",
            ["Orleans__Endpoints__SiloPort"] = $"{FreePorts.Take()}",
            ["Orleans__Clustering__ProviderType"] = "AdoNet",
            ["Orleans__Clustering__Invariant"] = "Microsoft.Data.Sqlite",
            ["Orleans__Clustering__ConnectionString"] = Membership,
        };
        if (url is not null)
            environment["Walrus__NotifyUrl"] = $"{url}";
        _servers.Add(await HostedServer.StartAsync(arguments, environment, NotifyChecks.Hurry));
        return _servers[^1];
    }
}
