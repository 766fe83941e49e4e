using Walrus.Core.Bcs;
using Walrus.Ledger.Founding;
using Walrus.Support.Servers;

namespace Walrus.System.Tests.S3Clients.Places;

/// <summary>
/// Two gateways behind an nginx load balancer that terminates TLS. One PostgreSQL server holds the S3 catalog, the ledger and the
/// membership table.
/// </summary>
public sealed class TwoGateways : Place
{
    public const string Database = "database";

    private readonly PostgresServer _postgres = new();
    private TlsProxy? _proxy;

    /// <summary>Whether each node runs in its own process. Otherwise, all nodes share one process.</summary>
    public bool SeparatesNodes { get; init; }

    public override string CertificateFile => _proxy!.CertificateFile;

    private string GenesisFile => Path.Combine(Folder, "genesis.bin");

    public override async ValueTask InitializeAsync()
    {
        (int nodePort, int gatewayPort, int s3Port, int proxyPort) =
            (FreePorts.Take(Nodes), FreePorts.Take(2), FreePorts.Take(2), FreePorts.Take());
        (Gateway.BaseAddress, Endpoint) = (new Uri($"http://127.0.0.1:{gatewayPort}"), $"https://127.0.0.1:{proxyPort}");
        NetworkPlan plan = new()
        {
            Name = "cluster",
            Shards = Shards,
            Epoch = TimeSpan.FromHours(1),
            NodeUrls = [.. Enumerable.Range(nodePort, Nodes).Select(static port => new Uri($"http://127.0.0.1:{port}"))],
            Capacity = 1L << 40,
            Gateways = 2,
            Development = true,
        };
        await File.WriteAllBytesAsync(GenesisFile, BcsFormat.ToBytes(NetworkFounder.Found(plan, Keys)));

        string[] node = ["--roles", "node", "--node-base-port", $"{nodePort}"];
        for (int index = 0; index < (SeparatesNodes ? Nodes : 1); index++)
            await JoinAsync($"node-{index}", SeparatesNodes ? [.. node, "--node-index", $"{index}"] : node);
        for (int index = 0; index < plan.Gateways; index++)
        {
            await JoinAsync(
                $"gateway-{index}",
                [
                    "--roles", "gateway,s3", "--account", NetworkFounder.GatewayName(index), "--gateway-port",
                    $"{gatewayPort + index}", "--s3-port", $"{s3Port + index}",
                ]);
        }

        _proxy = await TlsProxy.StartAsync(Path.Combine(Folder, "nginx"), proxyPort, [s3Port, s3Port + 1]);
    }

    public override Task KillAsync(string name) => name == Database ? _postgres.KillAsync() : base.KillAsync(name);

    public override Task StartAsync(string name) => name == Database ? _postgres.RestartAsync() : base.StartAsync(name);

    public override HttpClient CreateHttpClient() => _proxy!.CreateHttpClient();

    public override async ValueTask DisposeAsync()
    {
        if (_proxy is not null)
            await _proxy.DisposeAsync();
        await base.DisposeAsync();
        await _postgres.DisposeAsync();
    }

    private async Task JoinAsync(string name, string[] arguments)
    {
        Dictionary<string, string> environment = new()
        {
            ["ConnectionStrings__walrusdb"] = await _postgres.GetConnectionStringAsync(),
            ["Orleans__ClusterId"] = "s3",
            ["Orleans__ServiceId"] = "s3",
            ["Orleans__Endpoints__SiloPort"] = $"{FreePorts.Take()}",
        };
        foreach (string section in new[] { "Clustering", "GrainStorage__Default" })
        {
            environment[$"Orleans__{section}__ProviderType"] = "AdoNet";
            environment[$"Orleans__{section}__ConnectionName"] = "walrusdb";
            environment[$"Orleans__{section}__Invariant"] = "Npgsql";
        }

        await AddServerAsync(name, ["--genesis", GenesisFile, "--journal", "postgres", .. arguments], environment);
    }
}
