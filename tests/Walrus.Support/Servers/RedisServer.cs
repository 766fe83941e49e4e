using System.Diagnostics;
using System.Globalization;

namespace Walrus.Support.Servers;

/// <summary>A private, in-memory Redis server. It listens on loopback and starts on first use.</summary>
public sealed class RedisServer : IAsyncDisposable
{
    private readonly int _port = FreePorts.Take();
    private readonly Lazy<Task<Process>> _started;

    public RedisServer() => _started = new Lazy<Task<Process>>(StartAsync);

    /// <summary>Starts the server if necessary, and returns its connection string.</summary>
    public async Task<string> GetConnectionStringAsync()
    {
        Needs.Check(Tool.Redis);
        await _started.Value;
        return string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{_port}");
    }

    public async ValueTask DisposeAsync()
    {
        if (_started.IsValueCreated)
            await ServerProcess.KillAsync(await _started.Value);
    }

    private Task<Process> StartAsync() => ServerProcess.StartAsync(
        ServerProcess.Find("redis-server", "Redis", ["/usr/bin"]),
        ["--port", _port.ToString(CultureInfo.InvariantCulture), "--bind", "127.0.0.1", "--save", "", "--appendonly", "no"],
        listens: "Ready to accept connections");
}
