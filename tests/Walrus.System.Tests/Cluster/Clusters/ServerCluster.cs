using System.Collections.Concurrent;
using System.Diagnostics;
using Npgsql;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Journals;
using Walrus.Support.Servers;

namespace Walrus.System.Tests.Cluster.Clusters;

/// <summary>
/// Runs storage nodes and gateways as separate processes on loopback. They use the test's servers for membership and for the shared ledger
/// journal. A killed process restarts with the same folder and ports.
/// </summary>
internal sealed class ServerCluster : IAsyncDisposable
{
    private const string RedisConnection = "ConnectionStrings__redis";
    private const string SqliteConnection = "Orleans__Clustering__ConnectionString";

    private readonly ClusterPlan _plan;
    private readonly TemporaryFolder _folder;
    private readonly Dictionary<string, string> _environment;

    // This is null when the processes share a journal folder.
    private readonly string? _database;
    private readonly int _firstNodePort;
    private readonly int[] _gatewayPorts;
    private readonly int[] _siloPorts;
    private readonly ServerProcessHandle?[] _nodes;
    private readonly ServerProcessHandle?[] _gateways;
    private readonly HttpClient[] _clients;
    private readonly TestLink[] _links;
    private readonly ConcurrentQueue<Task<TimeSpan>> _noticed = new();

    private ServerCluster(ClusterPlan plan, string name, TemporaryFolder folder, string? database, Dictionary<string, string> environment)
    {
        Members = new ClusterMembers(
            plan.Membership, name,
            environment.GetValueOrDefault(RedisConnection, database ?? environment.GetValueOrDefault(SqliteConnection, "")));
        (_plan, _folder, _database, _environment) = (plan, folder, database, environment);
        Server = plan.Server;
        int first = FreePorts.Take(2 * (plan.Nodes + plan.Gateways));
        _firstNodePort = first;
        _gatewayPorts = [.. Enumerable.Range(first + plan.Nodes, plan.Gateways)];
        _siloPorts = [.. Enumerable.Range(first + plan.Nodes + plan.Gateways, plan.Nodes + plan.Gateways)];
        _clients = [.. _gatewayPorts.Select(static port =>
            new HttpClient(new SocketsHttpHandler { Expect100ContinueTimeout = Timeout.InfiniteTimeSpan })
            {
                BaseAddress = new Uri($"http://127.0.0.1:{port}"),
            })];
        _links = plan.HasLinks ? [.. Enumerable.Range(first, plan.Nodes).Select(static port => new TestLink(port))] : [];
        _nodes = new ServerProcessHandle?[plan.Nodes];
        _gateways = new ServerProcessHandle?[plan.Gateways];
    }

    /// <summary>The maximum number of shards that may be faulty or offline (f).</summary>
    public int Faulty => (_plan.Shards - 1) / 3;

    /// <summary>The server assembly for processes that are started from now on.</summary>
    public string Server { get; set; }

    /// <summary>The settings of the processes that are started from now on.</summary>
    public IDictionary<string, string> Environment => _environment;

    public int Nodes => _plan.Nodes;

    public int Gateways => _plan.Gateways;

    /// <summary>Founds a network and starts all its processes.</summary>
    public static async Task<ServerCluster> StartAsync(ClusterPlan plan, PostgresServer postgres, RedisServer redis)
    {
        string name = $"cluster_{Guid.NewGuid():N}";
        string? database = plan.Membership == Membership.Sqlite ? null : await postgres.CreateDatabaseAsync(name);
        TemporaryFolder folder = new();
        ServerCluster cluster = new(plan, name, folder, database, await EnvironmentAsync(plan, name, folder, redis));
        try
        {
            await cluster.FoundAsync();
            await Parallel.ForEachAsync(Enumerable.Range(0, plan.Nodes), FewAtOnce, async (node, _) => await cluster.StartNodeAsync(node));
            await Parallel.ForEachAsync(
                Enumerable.Range(0, plan.Gateways), FewAtOnce, async (gateway, _) => await cluster.StartGatewayAsync(gateway));
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    // Limit the number of concurrent starts, because each takes several seconds of CPU time.
    private static ParallelOptions FewAtOnce => new() { MaxDegreeOfParallelism = 4 };

    /// <summary>The cluster's membership table.</summary>
    public ClusterMembers Members { get; }

    /// <summary>Returns how long it took for each killed process to be declared dead.</summary>
    public Task<TimeSpan[]> GivenUpAfterAsync() => Task.WhenAll(_noticed);

    /// <summary>Returns the URL of a storage node.</summary>
    public Uri NodeUrl(int index) => new($"http://127.0.0.1:{(_plan.HasLinks ? _links[index].Port : _firstNodePort + index)}");

    /// <summary>The connection string of the journal's database, or null if the processes share a journal folder.</summary>
    public string? Database => _database;

    /// <summary>The account of the first gateway.</summary>
    public Address FirstAccount
    {
        get
        {
            using Ed25519Account account = new KeyRing(KeysFolder, seed: null).Account(NetworkFounder.GatewayAccount);
            return account.Address;
        }
    }

    public void SetLinks(LinkState state)
    {
        foreach (TestLink link in _links)
            link.State = state;
    }

    /// <summary>Returns a client for a gateway. It remains valid across restarts, but requests fail while the gateway is down.</summary>
    public HttpClient Gateway(int index) => _clients[index];

    public IEnumerable<string> Output =>
        _nodes.Concat(_gateways).Where(static process => process is not null).SelectMany(static process => process!.Output);

    /// <summary>Returns a gateway's output since its last start, or an empty sequence if it is not running.</summary>
    public IEnumerable<string> OutputOf(int gateway) => _gateways[gateway]?.Output ?? [];

    public async Task StartNodeAsync(int index) => _nodes[index] = await ServerProcessHandle.StartAsync(
        [.. Shared($"node-{index}"), "--roles", "node", "--node-index", $"{index}", "--node-base-port", $"{_firstNodePort}"],
        EnvironmentOf($"node-{index}", _siloPorts[index]),
        assembly: Server);

    public async Task StartGatewayAsync(int index) => _gateways[index] = await ServerProcessHandle.StartAsync(
        [
            .. Shared($"gateway-{index}"), "--roles", "gateway", "--account",
            NetworkFounder.GatewayName(_plan.SharesAccount ? 0 : index), "--gateway-port", $"{_gatewayPorts[index]}",
        ],
        EnvironmentOf($"gateway-{index}", _siloPorts[_plan.Nodes + index]),
        _gatewayPorts[index],
        Server);

    /// <summary>Shuts a node down gracefully and waits for its process to exit.</summary>
    public Task StopNodeAsync(int index) => StopAsync(_nodes, index);

    /// <summary>Shuts a gateway down gracefully and waits for its process to exit.</summary>
    public Task StopGatewayAsync(int index) => StopAsync(_gateways, index);

    public Task KillNodeAsync(int index) => KillAsync(_nodes, index, _siloPorts[index]);

    public Task KillGatewayAsync(int index) => KillAsync(_gateways, index, _siloPorts[_plan.Nodes + index]);

    private static async Task StopAsync(ServerProcessHandle?[] processes, int index)
    {
        ServerProcessHandle process = processes[index]!;
        int code = await process.TerminateAsync();
        Assert.True(code == 0, $"The process exited with code {code}. Its last lines:\n{string.Join('\n', process.Output.TakeLast(40))}");
        await process.DisposeAsync();
        processes[index] = null;
    }

    private async Task KillAsync(ServerProcessHandle?[] processes, int index, int siloPort)
    {
        ClusterMember victim = (await Members.ReadAsync()).Single(member => member.SiloPort == siloPort && !member.IsDead);
        long killed = Stopwatch.GetTimestamp();
        await processes[index]!.DisposeAsync();
        processes[index] = null;
        _noticed.Enqueue(UntilGivenUpAsync(victim, killed));
    }

    private async Task<TimeSpan> UntilGivenUpAsync(ClusterMember victim, long killed)
    {
        await Until($"{victim} is declared dead", async () => (await Members.ReadAsync()).Contains(victim with { IsDead = true }));
        return Stopwatch.GetElapsedTime(killed);
    }

    /// <summary>Returns the name of the process that writes the journal, or null if there is none.</summary>
    public async Task<string?> FindOrdererAsync()
    {
        if (_database is null)
            return FindLockHolder();
        // Each process uses its own name as the application name of its database sessions.
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(_database);
        await using NpgsqlCommand find = source.CreateCommand(
            """
            SELECT session.application_name
            FROM pg_locks JOIN pg_stat_activity session USING (pid)
            WHERE locktype = 'advisory' AND granted AND session.datname = current_database()
            """);
        return await find.ExecuteScalarAsync() as string;
    }

    private string? FindLockHolder()
    {
        string file = Path.Combine(LedgerFolder, "lock");
        int node = Array.FindIndex(_nodes, process => process?.HasOpen(file) == true);
        int gateway = Array.FindIndex(_gateways, process => process?.HasOpen(file) == true);
        return node >= 0 ? $"node-{node}" : gateway >= 0 ? $"gateway-{gateway}" : null;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ServerProcessHandle? process in _nodes.Concat(_gateways))
        {
            if (process is not null)
                await process.DisposeAsync();
        }

        foreach (HttpClient client in _clients)
            client.Dispose();
        foreach (TestLink link in _links)
            await link.DisposeAsync();
        await Members.DisposeAsync();
        _folder.Dispose();
    }

    private string KeysFolder => Path.Combine(_folder.Path, "keys");

    private string GenesisFile => Path.Combine(_folder.Path, "genesis.bin");

    private async Task FoundAsync()
    {
        Genesis genesis = NetworkFounder.Found(
            new NetworkPlan
            {
                Name = "cluster",
                Shards = _plan.Shards,
                Epoch = _plan.Epoch,
                NodeUrls = [.. Enumerable.Range(0, _plan.Nodes).Select(NodeUrl)],
                Capacity = 1L << 40,
                Gateways = _plan.Gateways,
                Development = true,
                WithoutNewRules = true,
            },
            new KeyRing(KeysFolder, seed: null));
        // An earlier release would refuse the rules of this one.
        genesis = Features.NewRulesFor(ordersByCommittee: false, isProduction: false)
            .Where(feature => _plan.Server == ClusterPlan.PresentServer || Release.Introducing(feature) < Release.Current)
            .Aggregate(genesis, GenesisMarks.With);
        await File.WriteAllBytesAsync(GenesisFile, BcsFormat.ToBytes(genesis));
        if (_plan.Blocks == 0)
            return;
        await using ILedgerJournal journal = _database is null
            ? new LocalLedgerJournal(LedgerFolder)
            : new PostgresLedgerJournal(_database);
        IEnumerable<string> processes =
        [
            .. Enumerable.Range(0, Nodes).Select(static index => $"node-{index}"),
            .. Enumerable.Range(0, Gateways).Select(static index => $"gateway-{index}"),
        ];
        await new LongHistory(genesis, journal).WriteAsync(_plan.Blocks, processes.Select(name => Path.Combine(_folder.Path, name)));
    }

    private string LedgerFolder => Path.Combine(_folder.Path, "ledger");

    private string[] Shared(string name) =>
    [
        "--data", Path.Combine(_folder.Path, name), "--keys", KeysFolder, "--genesis", GenesisFile,
        .. _database is null ? new[] { "--ledger-folder", LedgerFolder } : ["--journal", "postgres"],
    ];

    private Dictionary<string, string> EnvironmentOf(string process, int siloPort)
    {
        Dictionary<string, string> environment = new(_environment) { ["Orleans__Endpoints__SiloPort"] = $"{siloPort}" };
        if (_database is not null)
            environment["ConnectionStrings__walrusdb"] =
                new NpgsqlConnectionStringBuilder(_database) { ApplicationName = process, MaxPoolSize = 10 }.ConnectionString;
        return environment;
    }

    private static async Task<Dictionary<string, string>> EnvironmentAsync(
        ClusterPlan plan, string name, TemporaryFolder folder, RedisServer redis)
    {
        Dictionary<string, string> environment = new() { ["Orleans__ClusterId"] = name, ["Orleans__ServiceId"] = name };
        if (plan.Membership == Membership.Sqlite)
        {
            environment["Orleans__Clustering__ProviderType"] = "AdoNet";
            environment["Orleans__Clustering__Invariant"] = "Microsoft.Data.Sqlite";
            environment[SqliteConnection] = $"Data Source={Path.Combine(folder.Path, "cluster.db")}";
            return environment;
        }

        foreach (string section in new[] { "Clustering", "GrainStorage__Default" })
        {
            environment[$"Orleans__{section}__ProviderType"] = plan.Membership == Membership.Redis ? "Redis" : "AdoNet";
            environment[$"Orleans__{section}__ConnectionName"] = plan.Membership == Membership.Redis ? "redis" : "walrusdb";
            if (plan.Membership == Membership.Postgres)
                environment[$"Orleans__{section}__Invariant"] = "Npgsql";
        }

        if (plan.Membership == Membership.Redis)
            environment[RedisConnection] = await redis.GetConnectionStringAsync();
        return environment;
    }
}
