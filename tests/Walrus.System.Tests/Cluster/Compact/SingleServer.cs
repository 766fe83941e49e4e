using System.Security.Cryptography;
using Walrus.Client.S3;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Compact;

/// <summary>A server process with the default ten nodes and 301 shards. Its development controls let a test skip long waits.</summary>
internal sealed class SingleServer : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly int _port = FreePorts.Take(12);
    private readonly SocketsHttpHandler _connections = new();
    private readonly string _secret = RandomNumberGenerator.GetHexString(40);
    private ServerProcessHandle? _process;

    public List<string> Options { get; } = [];

    public HttpClient Gateway => _process!.Gateway;

    public S3Client S3 => new(_connections, new Uri($"http://127.0.0.1:{_port + 1}"), "root", _secret, TimeProvider.System);

    private string[] Arguments =>
    [
        "--data", PathOf("data"), "--roles", "node,gateway,s3", "--dev", "true", "--s3-access-key", "root", "--s3-secret-key", _secret,
        "--gateway-port", $"{_port}", "--s3-port", $"{_port + 1}", "--node-base-port", $"{_port + 2}", .. Options,
    ];

    private string PathOf(string name) => Path.Combine(_folder.Path, name);

    public async Task StartAsync(string assembly = ClusterPlan.PresentServer)
    {
        await DisposeProcessAsync();
        _process = await ServerProcessHandle.StartAsync(Arguments, environment: null, _port, assembly);
    }

    public async Task StopAsync() => Assert.Equal(0, await _process!.TerminateAsync());

    public Task KillAsync() => _process!.KillAsync();

    /// <summary>Advances the clock, and waits for the maintenance that becomes due.</summary>
    public Task AdvanceAsync(TimeSpan time) => ControlAsync("clock/advance", new { seconds = (long)time.TotalSeconds });

    public async Task ControlAsync(string path, object? body = null)
    {
        using HttpResponseMessage response = await Gateway.PostAsJsonAsync($"/dev/v1/{path}", body);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Runs <c>backup</c> or <c>restore</c> with the server's options, and returns what it printed.</summary>
    public async Task<string> RunAsync(string command, params string[] options)
    {
        (int exitCode, string output) = await ServerProcessHandle.RunToEndAsync([command, PathOf("backup.zip"), .. Arguments, .. options]);
        Assert.True(exitCode == 0, output);
        return output;
    }

    /// <summary>Runs <c>backup</c> or <c>restore</c> with the server of any release.</summary>
    public Task<string> RunWithAsync(string assembly, string command, string[] options) =>
        ServerProcess.RunAsync(
            "dotnet", [Path.Combine(AppContext.BaseDirectory, assembly), command, PathOf("backup.zip"), .. Arguments, .. options]);

    public async ValueTask DisposeAsync()
    {
        await DisposeProcessAsync();
        _connections.Dispose();
        _folder.Dispose();
    }

    private ValueTask DisposeProcessAsync() => Interlocked.Exchange(ref _process, null)?.DisposeAsync() ?? ValueTask.CompletedTask;
}
