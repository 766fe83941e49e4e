using System.Net;
using Walrus.Client.S3;
using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Hosts;

/// <summary>Describes a cluster to create on test hosts.</summary>
internal sealed record HostPlan(int Nodes = 4, int Gateways = 2, int Shards = 10, string Epoch = "1h")
{
    /// <summary>Whether the gateways serve S3 too.</summary>
    public bool HasS3 { get; init; } = true;

    /// <summary>Whether all processes start together. Otherwise the first node starts alone and becomes the orderer.</summary>
    public bool StartsAtOnce { get; init; }

    /// <summary>The scheme of the nodes' URLs in the genesis.</summary>
    public string NodeScheme { get; init; } = "http";

    /// <summary>Additional arguments for <c>walrus genesis</c>.</summary>
    public string GenesisArguments { get; init; } = "";
}

/// <summary>
/// A cluster that is set up as described in <c>docs/reference/key-files.md</c>. It has a host for each node, each gateway and PostgreSQL,
/// with the settings of <c>deploy/environment</c>. Requests and commands come from the host <see cref="Client"/>.
/// </summary>
internal sealed class HostCluster : IAsyncDisposable
{
    public const int NodeBasePort = 9185;
    public const int GatewayPort = 31415;
    public const int S3Port = 31417;

    private readonly HostPlan _plan;
    private readonly List<TestHost> _nodes = [];
    private readonly List<TestHost> _gateways = [];
    private readonly Dictionary<TestHost, HostService> _services = [];

    private HostCluster(HostPlan plan, HostNetwork network) => (_plan, Network) = (plan, network);

    /// <summary>The command that runs the server, without any options.</summary>
    public static string[] Server { get; } = ["dotnet", Path.Combine(AppContext.BaseDirectory, ClusterPlan.PresentServer)];

    public HostNetwork Network { get; }

    public HostDatabase Database { get; private set; } = null!;

    public TestHost Client { get; private set; } = null!;

    /// <summary>Sends requests from <see cref="Client"/>.</summary>
    public HttpClient Http { get; private set; } = null!;

    public IReadOnlyList<TestHost> Nodes => _nodes;

    public IReadOnlyList<TestHost> Gateways => _gateways;

    /// <summary>The hosts that run Walrus.</summary>
    public IReadOnlyList<TestHost> Members => [.. _nodes, .. _gateways];

    public string GenesisFile => Path.Combine(Network.Folder, "genesis.bin");

    public string KeysFolder => Path.Combine(Network.Folder, "keys");

    /// <summary>The output of all Walrus processes, in chronological order.</summary>
    public IEnumerable<LogLine> Log => _services.Values.SelectMany(static service => service.Log).OrderBy(static line => line.Time);

    /// <summary>The Walrus process of a host.</summary>
    public HostService this[TestHost host] => _services[host];

    /// <summary>Creates the hosts, starts PostgreSQL and writes the genesis. No Walrus process runs yet.</summary>
    public static async Task<HostCluster> CreateAsync(HostPlan plan)
    {
        HostCluster cluster = new(plan, await HostNetwork.CreateAsync());
        try
        {
            await cluster.FoundAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts all processes, waits until they are ready, and funds S3.</summary>
    /// <param name="configure">Changes the command line and the environment of a host's process.</param>
    public async Task StartAsync(Action<TestHost, List<string>, Dictionary<string, string>>? configure = null)
    {
        foreach (TestHost host in Members)
        {
            (List<string> command, Dictionary<string, string> environment) = (CommandOf(host), EnvironmentOf(host));
            configure?.Invoke(host, command, environment);
            _services[host] = host.Start(command, environment);
            if (_services.Count == 1 && !_plan.StartsAtOnce)
                await WaitUntilReadyAsync(host);
        }

        await Task.WhenAll(Members.Select(WaitUntilReadyAsync));
        if (!_plan.HasS3)
            return;
        await RunAsync(Client, $"""
            account=$(walrus balance --wallet {KeysFolder}/buckets.key | grep -o '0x.*')
            walrus send-wal --wallet {KeysFolder}/gateway.account.key --to $account --amount 1000
            """);
    }

    public Task WaitUntilReadyAsync(TestHost host) => this[host].WaitForLineAsync(static line => line == "ready");

    /// <summary>Returns the URL of a host's storage node or gateway.</summary>
    public Uri UrlOf(TestHost host) => _nodes.IndexOf(host) is >= 0 and int index
        ? new Uri($"{_plan.NodeScheme}://{host.Address}:{NodeBasePort + index}")
        : new Uri($"http://{host.Address}:{GatewayPort}");

    /// <summary>Creates a signer for a gateway's S3 endpoint that uses the root key. Send its requests with <see cref="Http"/>.</summary>
    public static S3Signer SignerOf(TestHost gateway)
    {
        Dictionary<string, string> root = ReadVariables(Path.Combine(gateway.Folder, "data", "s3.env"));
        Uri url = new($"http://{gateway.Address}:{S3Port}");
        return new S3Signer(url, root["AWS_ACCESS_KEY_ID"], root["AWS_SECRET_ACCESS_KEY"], TimeProvider.System);
    }

    /// <summary>Runs a script on a host, where <c>walrus</c> talks to the first gateway.</summary>
    public Task<string> RunAsync(TestHost host, string script) => host.RunAsync($$"""
        export WALRUS_URL={{UrlOf(_gateways[0])}}
        walrus() { dotnet {{Path.Combine(AppContext.BaseDirectory, "walrus.dll")}} "$@"; }
        {{script}}
        """);

    /// <summary>Returns the host whose database session holds the journal's lock, or null if there is none.</summary>
    public async Task<TestHost?> FindOrdererAsync()
    {
        List<IPAddress> holders = await Database.QueryAsync<IPAddress>("""
            SELECT client_addr FROM pg_locks JOIN pg_stat_activity USING (pid)
            WHERE locktype = 'advisory' AND granted
                AND (classid::bigint << 32) + objid::bigint = hashtextextended('walrus ledger journal walrus_ledger', 0)
            """);
        return Members.FirstOrDefault(host => holders.Contains(host.Address));
    }

    /// <summary>Returns the command line of a host's systemd unit.</summary>
    public List<string> CommandOf(TestHost host)
    {
        (int node, int gateway) = (_nodes.IndexOf(host), _gateways.IndexOf(host));
        string[] role = node >= 0
            ? ["--roles", "node", "--node-index", $"{node}", "--node-base-port", $"{NodeBasePort}"]
            : ["--roles", _plan.HasS3 ? "gateway,s3" : "gateway", "--gateway-port", $"{GatewayPort}"];
        string[] account = gateway > 0 ? ["--account", $"gateway-{gateway}"] : [];
        string data = Path.Combine(host.Folder, "data");
        return [.. Server, .. role, .. account, "--genesis", GenesisFile, "--keys", KeysFolder, "--data", data];
    }

    /// <summary>Returns the variables of <c>deploy/environment</c>, with the values for a host filled in.</summary>
    public Dictionary<string, string> EnvironmentOf(TestHost host)
    {
        Dictionary<string, string> environment = ReadVariables(Path.Combine(Repository.Root, "deploy", "environment"));
        environment["ConnectionStrings__walrusdb"] = environment["ConnectionStrings__walrusdb"]
            .Replace("127.0.0.1", $"{Database.Host.Address}", StringComparison.Ordinal)
            .Replace("CHANGE-ME", HostDatabase.Password, StringComparison.Ordinal);
        environment["Orleans__Endpoints__AdvertisedIPAddress"] = $"{host.Address}";
        environment["Walrus__Bind"] = "0.0.0.0";
        // The client is another host, and stores without a token.
        environment["Walrus__OpenGateway"] = "true";
        // The threshold is 2000 calls (in hex). A server that runs for only minutes benefits from optimizing only its hottest code.
        environment["DOTNET_TC_CallCountThreshold"] = "7d0";
        // Temporary file names contain the process id, which is not unique across hosts.
        environment["TMPDIR"] = host.Folder;
        return environment;
    }

    public async ValueTask DisposeAsync()
    {
        Http?.Dispose();
        await Network.DisposeAsync();
    }

    private async Task FoundAsync()
    {
        for (int i = 0; i < _plan.Nodes; i++)
            _nodes.Add(await Network.AddHostAsync($"node-{i}"));
        for (int i = 0; i < _plan.Gateways; i++)
            _gateways.Add(await Network.AddHostAsync($"gateway-{i}"));
        Client = await Network.AddHostAsync("client");
        Http = Client.CreateClient();
        Database = await HostDatabase.StartAsync(await Network.AddHostAsync("database"));
        string urls = string.Join(' ', _nodes.Select(node => $"--node-url {UrlOf(node).ToString().TrimEnd('/')}"));
        await RunAsync(Client, $"""
            walrus genesis --out {GenesisFile} --keys {KeysFolder} --n-shards {_plan.Shards} --epoch {_plan.Epoch} \
                --gateways {_plan.Gateways} {urls} {_plan.GenesisArguments}
            """);
    }

    private static Dictionary<string, string> ReadVariables(string file) => File.ReadLines(file)
        .Where(static line => line.Length > 0 && line[0] != '#')
        .Select(static line => line.Split('=', 2))
        .ToDictionary(static pair => pair[0], static pair => pair[1].Trim('"'));
}
