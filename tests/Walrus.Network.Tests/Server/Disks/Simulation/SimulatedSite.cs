using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Process;

namespace Walrus.Server.Tests.Disks.Simulation;

/// <summary>Simulates a machine that runs four nodes, a gateway and S3 on simulated disks, and provides its operator's commands.</summary>
internal sealed class SimulatedSite : IAsyncDisposable
{
    public const int Shards = 10;

    private readonly DataFolder _root = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly int _s3Port = FreePorts.Take();
    private HostedServer? _server;
    private int _paths;

    public SimulatedSite(int disks)
    {
        Hardware = new SimulatedDisks(_root.Path) { HangTimeout = TimeSpan.FromSeconds(3) };
        Listed = [.. Enumerable.Range(0, disks).Select(_ => AddDisk())];
        Gateway = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{_ports.Gateway}") };
    }

    public SimulatedDisks Hardware { get; }

    /// <summary>The disks to pass in <c>--disks</c> at the next startup.</summary>
    public List<SimulatedDisk> Listed { get; }

    public HttpClient Gateway { get; }

    public IServiceProvider Services => _server!.Services;

    public string Data => Path.Combine(_root.Path, "data");

    /// <summary>The warnings and errors that were logged since the last startup.</summary>
    public IEnumerable<string> Log => _server?.Log ?? [];

    private string Archive => Path.Combine(_root.Path, "backup.zip");

    private string[] Arguments =>
    [
        .. ServerProcessHandle.Arguments(_ports, Data, "--roles", "node,gateway,s3", "--dev", "true", "--s3-port", $"{_s3Port}"),
        "--nodes", "4", "--shards", $"{Shards}", .. SimulatedDisks.Option(Listed),
    ];

    /// <summary>Plugs in a blank disk at a new path, without adding it to <c>--disks</c>.</summary>
    public SimulatedDisk AddDisk() => Hardware.Add($"disk-{++_paths}");

    public async Task RestartAsync(params string[] options)
    {
        await StopAsync();
        _server = await HostedServer.StartAsync([.. Arguments, .. options], environment: null, hardware: Hardware);
    }

    /// <summary>Restarts the server. Returns its error message if it refuses to start, or null if it starts.</summary>
    public async Task<string?> TryRestartAsync(params string[] options)
    {
        Exception? failure = await Record.ExceptionAsync(() => RestartAsync(options));
        if (failure is null)
            return null;
        string line = ServerFailure.Explain(failure);
        Assert.False(line.StartsWith("The server failed", StringComparison.Ordinal), $"The start has crashed: {failure}");
        return line;
    }

    /// <summary>
    /// Runs the server as a separate process, so that it can be killed. It uses the same folders, but disk faults cannot be injected.
    /// </summary>
    public async Task<ServerProcessHandle> StartProcessAsync()
    {
        await StopAsync();
        return await ServerProcessHandle.StartAsync(Arguments, environment: null);
    }

    public async Task StopAsync()
    {
        Hardware.ResumeAll();
        if (_server is not null)
            await _server.DisposeAsync();
    }

    public Task BackUpAsync()
    {
        File.Delete(Archive);
        return RunAsync("backup");
    }

    public Task RestoreAsync() => RunAsync("restore", "--replace");

    public (BlobId Id, bool IsCompact)[] ListCertifiedBlobs() => Services.GetRequiredService<LedgerReplica>().Read(
        static machine => machine.CertifiedBlobs(after: (BlobId?)null, 100_000).Select(blob => (blob, machine.IsCompact(blob))).ToArray());

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Gateway.Dispose();
        _root.Dispose();
    }

    private async Task RunAsync(string command, params string[] options)
    {
        using StringWriter output = new(), error = new();
        BackupCommands commands = new(output, error, static () => new ConfigurationBuilder());
        Assert.True(await commands.InvokeAsync([command, Archive, .. Arguments, .. options]) == 0, $"{error}");
    }
}
