using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Hosting.Backups;
using Walrus.Network.Support.Server;
using Walrus.S3;

namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>One server with a gateway and S3. It runs inside the test process, or in its own process if the test will kill it.</summary>
internal sealed class SiteHost : IAsyncDisposable
{
    private const string AccessKey = "simulation", SecretKey = "simulation-secret";

    private readonly SocketsHttpHandler _connections = new();
    private readonly int _s3Port = FreePorts.Take();
    private readonly string _roles;
    private HostedServer? _server;

    public SiteHost(string data, string roles)
    {
        (Data, _roles) = (data, roles);
        S3 = new S3Client(_connections, new Uri($"http://127.0.0.1:{_s3Port}"), AccessKey, SecretKey, TimeProvider.System);
        Gateway = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{Ports.Gateway}"), Timeout = Site.Patience };
    }

    public string Data { get; }

    public ServerPorts Ports { get; } = ServerPorts.Find();

    public List<string> Options { get; } = ["--dev", "true"];

    public Dictionary<string, string> Settings { get; } = new() { ["Walrus:S3AccessKey"] = AccessKey, ["Walrus:S3SecretKey"] = SecretKey };

    public S3Client S3 { get; }

    public HttpClient Gateway { get; }

    /// <summary>The services of the server, or null if it does not run inside this process.</summary>
    public IServiceProvider? Services => _server?.Services;

    public IEnumerable<string> Log => _server?.Log ?? [];

    public async Task StartAsync(bool withS3 = true) => _server = await HostedServer.StartAsync(ListArguments(withS3), Settings);

    public Task<ServerProcessHandle> StartProcessAsync() => ServerProcessHandle.StartAsync(ListArguments(), Settings);

    /// <summary>Disables the snapshot that the server takes at its next shutdown, to simulate a machine failure.</summary>
    public void SkipLastSnapshot() => Services!.GetRequiredService<S3Setup>().SavesAtStop = false;

    public Task StopAsync() => Interlocked.Exchange(ref _server, null)!.StopAsync();

    /// <summary>Runs <c>backup</c> or <c>restore</c> with the server's options.</summary>
    public async Task<CommandRun> RunAsync(string[] command)
    {
        using StringWriter output = new(), error = new();
        BackupCommands commands = new(output, error, () => new ConfigurationBuilder().AddInMemoryCollection(Settings!));
        int code = await commands.InvokeAsync([.. command, .. ListArguments()]);
        return new CommandRun(code, $"{output}", $"{error}");
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
            await _server.DisposeAsync();
        Gateway.Dispose();
        _connections.Dispose();
    }

    private IEnumerable<string> ListArguments(bool withS3 = true) =>
        ServerProcessHandle.Arguments(Ports, Data, ["--roles", withS3 ? $"{_roles},s3" : _roles, "--s3-port", $"{_s3Port}", .. Options]);
}
