using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.Json;
using Walrus.Core.Identifiers;
using Walrus.Support.Hosts;

namespace Walrus.System.Tests.Cluster.Hosts;

/// <summary>Performs routine node operations on a multi-host cluster, using the commands in the manual.</summary>
[Suite(Suite.Hosts)]
[Needs(Tool.Hosts, Tool.Postgres)]
public sealed class NodeOperationCampaign(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    private readonly ConcurrentDictionary<int, BlobId> _stored = new();
    private readonly List<HostService> _added = [];
    private HostCluster _cluster = null!;
    private Dictionary<string, string>? _secret;
    private int _reads;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() =>
        _cluster = await HostCluster.CreateAsync(new HostPlan(Shards: 20, Epoch: "30s") { HasS3 = false, StartsAtOnce = true });

    public ValueTask DisposeAsync()
    {
        IEnumerable<LogLine> log = _cluster.Log.Concat(_added.SelectMany(static service => service.Log));
        output.WriteLine(string.Join('\n', log.OrderBy(static line => line.Time)));
        return _cluster.DisposeAsync();
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Adding_replacing_and_retiring_nodes_causes_no_failed_requests(bool hasSecret)
    {
        await (hasSecret ? StartWithSecretAsync() : _cluster.StartAsync());
        await StoreAsync(blob: 0, _cluster.Gateways[0]);
        using CancellationTokenSource ending = new();
        Task load = Task.WhenAll(_cluster.Gateways.Select(gateway => LoadAsync(gateway, ending.Token)));

        TestHost added = await _cluster.Network.AddHostAsync("added");
        if (hasSecret)
            await StartNodeAsync(added, "node-4");
        await OperateAsync(hasSecret ? "add node-4" : $"add http://{added.Address}:9185 --capacity 1000GB");
        if (!hasSecret)
            await StartNodeAsync(added, "node-4");
        await UntilAsync("node-4 has its shards", status => IsSettled(status) && ShardsOf(status, "node-4") == 4);

        await _cluster[_cluster.Nodes[2]].KillAsync();
        await UntilAsync("the loss shows", static status => status.GetProperty("status").GetString() == "Degraded");
        TestHost spare = await _cluster.Network.AddHostAsync("spare");
        await OperateAsync($"replace node-2 http://{spare.Address}:9185");
        await StartNodeAsync(spare, "node-2");
        await UntilAsync("node-2 is rebuilt", IsSettled);

        await OperateAsync("retire node-1 --yes");
        await UntilAsync("node-1 has handed over", status => IsSettled(status) && ShardsOf(status, "node-1") is null);
        await _cluster[_cluster.Nodes[1]].StopAsync();
        await UntilAsync("the network is well without it", IsSettled);
        await ending.CancelAsync();
        await load;
        output.WriteLine($"{_stored.Count} stores and {_reads} reads; none failed.");

        // Stop the remaining original nodes, so that only the two new machines can serve the reads.
        await Task.WhenAll(_cluster[_cluster.Nodes[0]].StopAsync(), _cluster[_cluster.Nodes[3]].StopAsync());
        foreach (int blob in _stored.Keys)
            await ReadAsync(blob, _cluster.Gateways[1]);
    }

    [Fact]
    public async Task A_partitioned_node_reports_degraded_health_and_works_after_changing_its_address()
    {
        await _cluster.StartAsync();
        TestHost host = _cluster.Nodes[3];
        await HostNetwork.CutAsync(host, [.. _cluster.Members.Except([host]), _cluster.Database.Host]);
        await UntilAsync("the node reports its peers and its ledger", async () =>
        {
            string health = await host.RunAsync($"curl -s http://127.0.0.1:{HostCluster.NodeBasePort + 3}/health || true");
            bool isSaid = health.StartsWith("Degraded", StringComparison.Ordinal)
                && health.Contains("no_quorum: ", StringComparison.Ordinal)
                && health.Contains("\nledger_", StringComparison.Ordinal);
            if (isSaid)
                output.WriteLine(health);
            return isSaid;
        });

        await _cluster[host].KillAsync();
        await _cluster.Network.HealAsync();
        await host.ChangeAddressAsync();
        _cluster[host].Environment["Orleans__Endpoints__AdvertisedIPAddress"] = $"{host.Address}";
        _cluster[host].Start();
        await _cluster.WaitUntilReadyAsync(host);
        await OperateAsync($"move node-3 {_cluster.UrlOf(host)}");

        // Without node-2, a quorum needs node-3.
        await _cluster[_cluster.Nodes[2]].StopAsync();
        await Task.WhenAll(_cluster.Gateways.Select((gateway, blob) => StoreAsync(blob, gateway)));
    }

    private static bool IsSettled(JsonElement status) => status.GetProperty("status").GetString() == "Healthy"
        && status.GetProperty("nodes").EnumerateArray().All(static node => node.GetProperty("repairs").ToString() == "0");

    private static int? ShardsOf(JsonElement status, string name) => status.GetProperty("nodes").EnumerateArray()
        .Where(node => node.GetProperty("name").GetString() == name)
        .Select(static node => (int?)node.GetProperty("shards").GetInt32()).SingleOrDefault();

    private static byte[] BytesOf(int blob)
    {
        Random random = new(blob);
        byte[] bytes = new byte[random.Next(1, 100_000)];
        random.NextBytes(bytes);
        return bytes;
    }

    private Task StartWithSecretAsync()
    {
        _secret = new()
        {
            ["Walrus__ClusterSecret"] = Convert.ToHexString(RandomNumberGenerator.GetBytes(32)),
            ["ConnectionStrings__walrusdb"] = _cluster.EnvironmentOf(_cluster.Client)["ConnectionStrings__walrusdb"],
        };
        return _cluster.StartAsync((host, command, environment) =>
        {
            string[] role = _cluster.Nodes.Contains(host) ? ["node", "--node-name", host.Name] : ["gateway", "--open-gateway", "true"];
            command.Clear();
            command.AddRange([.. CommandOf(host), "--roles", .. role, "--nodes", "4", "--shards", "20", "--epoch", "30s"]);
            environment.Clear();
            foreach ((string name, string value) in EnvironmentOf(host))
                environment[name] = value;
        });
    }

    private static string[] CommandOf(TestHost host) => [.. HostCluster.Server, "--data", Path.Combine(host.Folder, "data")];

    private Dictionary<string, string> EnvironmentOf(TestHost host) =>
        _secret is null ? _cluster.EnvironmentOf(host) : new(_secret) { ["TMPDIR"] = host.Folder };

    private async Task OperateAsync(string command)
    {
        string script = _secret is null
            ? $"walrus node {command} --keys {_cluster.KeysFolder}"
            : $"export {string.Join(' ', _secret.Select(static variable => $"{variable.Key}='{variable.Value}'"))}\nwalrus node {command}";
        output.WriteLine($"$ walrus node {command}\n{await _cluster.RunAsync(_cluster.Client, script)}");
    }

    private Task StartNodeAsync(TestHost host, string name)
    {
        string[] files = _secret is not null ? [] :
        [
            "--public-url", $"http://{host.Address}:9185", "--node-port", "9185",
            "--genesis", _cluster.GenesisFile, "--keys", _cluster.KeysFolder,
        ];
        HostService service = host.Start([.. CommandOf(host), "--roles", "node", "--node-name", name, .. files], EnvironmentOf(host));
        _added.Add(service);
        return service.WaitForLineAsync(static line => line == "ready");
    }

    private async Task UntilAsync(string what, Func<JsonElement, bool> holds)
    {
        Uri url = new(_cluster.UrlOf(_cluster.Gateways[0]), "/v1/network/status");
        try
        {
            await UntilAsync(what, async () => holds(JsonElement.Parse(await _cluster.Http.GetStringAsync(url, Cancel))));
        }
        finally
        {
            output.WriteLine(await _cluster.RunAsync(_cluster.Client, "walrus status || echo exit $?"));
        }
    }

    private async Task UntilAsync(string what, Func<Task<bool>> holds) =>
        output.WriteLine($"After {(await Until(what, holds, limit: Limit)).TotalSeconds:0} s, {what}.");

    /// <summary>Alternates between writes and reads, without retries.</summary>
    private async Task LoadAsync(TestHost gateway, CancellationToken ending)
    {
        int first = _cluster.Gateways[0] == gateway ? 1 : 2;
        Random random = new(first);
        using PeriodicTimer pace = new(TimeSpan.FromSeconds(1));
        for (int blob = first; !ending.IsCancellationRequested && await pace.WaitForNextTickAsync(Cancel); blob += 2)
        {
            await StoreAsync(blob, gateway);
            await ReadAsync(_stored.Keys.ElementAt(random.Next(_stored.Count)), gateway);
        }
    }

    private async Task StoreAsync(int blob, TestHost gateway)
    {
        using HttpClient http = _cluster.Client.CreateClient(_cluster.UrlOf(gateway));
        _stored[blob] = (await new WalrusTestClient(http).StoreAsync(BytesOf(blob), epochs: 50)).BlobId;
    }

    private async Task ReadAsync(int blob, TestHost gateway)
    {
        using HttpClient http = _cluster.Client.CreateClient(_cluster.UrlOf(gateway));
        Assert.Equal(BytesOf(blob), await new WalrusTestClient(http).ReadAsync(_stored[blob]));
        Interlocked.Increment(ref _reads);
    }
}
