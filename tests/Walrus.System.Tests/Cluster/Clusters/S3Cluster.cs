using System.Net;
using Npgsql;
using Walrus.Client.S3;
using Walrus.System.Tests.Cluster.Deployments;
using Walrus.System.Tests.Cluster.Security;

namespace Walrus.System.Tests.Cluster.Clusters;

/// <summary>
/// Runs nodes and S3 gateways as the chart does, but on loopback: founded from one secret, with TLS between them, and without development
/// controls. The nodes are the first processes, and the gateways follow.
/// </summary>
internal sealed class S3Cluster(string database, int nodes, int gateways) : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly int _firstPort = FreePorts.Take(3 * (nodes + gateways));
    private readonly string _secret = SecretCluster.NewSecret();
    private readonly ServerProcessHandle?[] _processes = new ServerProcessHandle?[nodes + gateways];
    private readonly SocketsHttpHandler _connections = new();

    public string Epoch { get; init; } = "1d";

    public IPAddress Bind { get; init; } = IPAddress.Loopback;

    public IPAddress Address { get; init; } = IPAddress.Loopback;

    public string[] GatewayOptions { get; init; } = [];

    public Dictionary<string, string> Credentials =>
        new() { ["Walrus__ClusterSecret"] = _secret, ["ConnectionStrings__walrusdb"] = database };

    public ServerProcessHandle this[int process] => _processes[process]!;

    public S3Client ConnectS3(int gateway)
    {
        Dictionary<string, string> key = new S3Probe(FolderOf(nodes + gateway)).Variables;
        return ConnectS3(gateway, key["AWS_ACCESS_KEY_ID"], key["AWS_SECRET_ACCESS_KEY"]);
    }

    public S3Client ConnectS3(int gateway, string accessKey, string secretKey) => new(
        _connections, new Uri($"http://{new IPEndPoint(Address, PortOf(nodes + gateway) + 1)}"), accessKey, secretKey, TimeProvider.System);

    public Uri GatewayUrl(int gateway) => new(UrlOf(nodes + gateway));

    public S3Signer SignerOf(int gateway)
    {
        Dictionary<string, string> key = new S3Probe(FolderOf(nodes + gateway)).Variables;
        return new S3Signer(new Uri(key["AWS_ENDPOINT_URL"]), key["AWS_ACCESS_KEY_ID"], key["AWS_SECRET_ACCESS_KEY"], TimeProvider.System);
    }

    public HttpClient ConnectGateway(int gateway) =>
        new(_connections, disposeHandler: false) { BaseAddress = new Uri(UrlOf(nodes + gateway)) };

    /// <summary>Returns the process that holds the journal's lock.</summary>
    public async Task<int> FindOrdererAsync()
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(database);
        await using NpgsqlCommand find = source.CreateCommand(
            """
            SELECT session.application_name::int
            FROM pg_locks JOIN pg_stat_activity session USING (pid)
            WHERE locktype = 'advisory' AND granted AND session.datname = current_database() AND session.state = 'idle'
            """);
        object? orderer = null;
        await Until("a process orders the ledger", async () => (orderer = await find.ExecuteScalarAsync()) is int);
        return (int)orderer!;
    }

    public Task StartAllAsync(string assembly = ClusterPlan.PresentServer) =>
        Task.WhenAll(Enumerable.Range(0, _processes.Length).Select(process => StartAsync(process, assembly)));

    /// <summary>Restarts a process from the given server assembly, which may be another release, and waits until it is ready.</summary>
    public async Task RestartAsync(int process, string assembly = ClusterPlan.PresentServer)
    {
        if (!this[process].HasExited)
            Assert.Equal(0, await this[process].TerminateAsync());
        await Interlocked.Exchange(ref _processes[process], null)!.DisposeAsync();
        await StartAsync(process, assembly);
        await Until($"process {process} is ready", () => IsReadyAsync(process));
    }

    /// <summary>Stops a process, and starts this release in its place until that exits. Returns the exit code and the output.</summary>
    public async Task<(int ExitCode, string Output)> RunToEndAsync(int process)
    {
        Assert.Equal(0, await this[process].TerminateAsync());
        return await ServerProcessHandle.RunToEndAsync(ArgumentsOf(process), EnvironmentOf(process));
    }

    /// <summary>Kills a process and starts it again, without waiting for it to become ready.</summary>
    public async Task CrashAsync(int process)
    {
        await Interlocked.Exchange(ref _processes[process], null)!.DisposeAsync();
        _processes[process] = ServerProcessHandle.Begin(ArgumentsOf(process), EnvironmentOf(process));
    }

    /// <summary>Probes a process. Like the kubelet, this does not verify a node's certificate.</summary>
    public async Task<bool> IsReadyAsync(int process)
    {
        string url = UrlOf(process) + (process < nodes ? "/health/ready" : "/health");
        return (await ToolRun.OfAsync("curl", "-fsk", "--noproxy", "*", "--max-time", "5", url)).ExitCode == 0;
    }

    /// <summary>Runs <c>walrus</c> against the first gateway, with the cluster's secret.</summary>
    public Task<CommandRun> RunAsync(params string[] arguments) => CommandRun.OfAsync(Credentials, [.. arguments, "--url", UrlOf(nodes)]);

    public async ValueTask DisposeAsync()
    {
        foreach (ServerProcessHandle process in _processes.OfType<ServerProcessHandle>())
            await process.DisposeAsync();
        _connections.Dispose();
        _folder.Dispose();
    }

    private async Task StartAsync(int process, string assembly) =>
        _processes[process] = await ServerProcessHandle.StartAsync(ArgumentsOf(process), EnvironmentOf(process), assembly: assembly);

    private string[] ArgumentsOf(int process)
    {
        int port = PortOf(process);
        string[] role = process < nodes
            ? ["--roles", "node", "--node-name", $"node-{process}", "--node-port", $"{port}"]
            : ["--roles", "gateway,s3", "--gateway-port", $"{port}", "--s3-port", $"{port + 1}", "--nodes", $"{nodes}", "--epoch", Epoch];
        return ["--data", FolderOf(process), "--bind", $"{Bind}", .. role, .. process < nodes ? [] : GatewayOptions];
    }

    private Dictionary<string, string> EnvironmentOf(int process) => new(Credentials)
    {
        ["ConnectionStrings__walrusdb"] = $"{database};Application Name={process}",
        ["Orleans__Endpoints__AdvertisedIPAddress"] = $"{Address}",
        ["Orleans__Endpoints__SiloPort"] = $"{PortOf(process) + 2}",
    };

    private int PortOf(int process) => _firstPort + 3 * process;

    private string UrlOf(int process) => $"{(process < nodes ? "https" : "http")}://{new IPEndPoint(Address, PortOf(process))}";

    private string FolderOf(int process) => Path.Combine(_folder.Path, $"{process}");
}
