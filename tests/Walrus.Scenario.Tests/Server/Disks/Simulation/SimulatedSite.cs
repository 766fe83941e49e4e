using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Parts;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server.Disks.Simulation;

/// <summary>
/// Simulates a machine and its disks, and provides the commands that an operator would use. The machine runs nodes, a gateway and S3. The
/// network follows production rules, but development controls are enabled so that tests can advance the clock.
/// </summary>
internal sealed class SimulatedSite : IAsyncDisposable
{
    private readonly TemporaryFolder _root = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly int _s3Port = FreePorts.Take();
    private readonly long _diskBytes;
    private HostedServer? _server;
    private int _paths;

    public SimulatedSite(Layout layout, long diskBytes = 1L << 30)
    {
        (Layout, _diskBytes) = (layout, diskBytes);
        Hardware = new SimulatedDisks(_root.Path) { HangTimeout = TimeSpan.FromSeconds(3) };
        Power = new PowerSupply(Hardware);
        Listed = [.. Enumerable.Range(0, layout.Disks).Select(_ => AddDisk())];
        Gateway = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{_ports.Gateway}") };
    }

    public Layout Layout { get; }

    public SimulatedDisks Hardware { get; }

    public PowerSupply Power { get; }

    /// <summary>Whether the journal's limit is so small that a few epochs exceed it.</summary>
    public bool HasSmallJournal { get; init; }

    /// <summary>Keeps the server from pruning its journal at a moment that the simulation has not chosen.</summary>
    public JournalBrake Brake { get; } = new();

    public WallClock Clock { get; } = new();

    /// <summary>The disks to pass in <c>--disks</c> at the next startup.</summary>
    public List<SimulatedDisk> Listed { get; }

    public HttpClient Gateway { get; }

    /// <summary>The latest epoch that <see cref="AdvanceEpochAsync"/> has reached.</summary>
    public uint Epoch { get; private set; }

    public IServiceProvider Services => _server!.Services;

    public string Data => Path.Combine(_root.Path, "data");

    /// <summary>The warnings and errors that were logged since the last startup.</summary>
    public IEnumerable<string> Log => _server?.Log ?? [];

    private string Archive => Path.Combine(_root.Path, "backup.zip");

    /// <summary>Plugs in a blank disk at a new path, without adding it to <c>--disks</c>.</summary>
    public SimulatedDisk AddDisk() => Hardware.Add($"disk-{++_paths}", _diskBytes);

    /// <summary>Returns an unplugged disk, which is blank or a copy of the given disk.</summary>
    public SimulatedDisk CreateSpare(SimulatedDisk? original = null)
    {
        SimulatedDisk spare = AddDisk();
        spare.Unplug();
        if (original is not null)
            spare.CopyFrom(original);
        return spare;
    }

    /// <summary>Unplugs each disk in <c>present</c>, and mounts its replacement at the same path.</summary>
    public void Exchange(List<SimulatedDisk> present, List<SimulatedDisk> replacements)
    {
        foreach ((SimulatedDisk old, SimulatedDisk replacement) in present.Zip(replacements))
        {
            if (old.IsPluggedIn)
                old.Unplug();
            replacement.PlugIn(old.Folder);
            Listed[Listed.IndexOf(old)] = replacement;
        }
    }

    public async Task RestartAsync(params string[] options)
    {
        // Create the network in production mode first. It keeps the production rules when it is restarted in development mode.
        _server ??= await HostedServer.StartAsync(ListArguments(isDevelopment: false), environment: null, time: Clock, hardware: Power);
        await StopAsync();
        _server = await HostedServer.StartAsync(
            [.. ListArguments(), .. options], environment: null, services => services.AddSingleton<IJournalHolds>(Brake), Clock,
            hardware: Power);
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
        return await ServerProcessHandle.StartAsync(ListArguments(), environment: null);
    }

    public async Task StopAsync()
    {
        Hardware.ResumeAll();
        Power.Wake();
        if (_server is not null)
            await _server.DisposeAsync();
        Power.Reset();
    }

    /// <summary>Skips the minute for which the server distrusts a clock that has leapt.</summary>
    public void EndProbationOfClock()
    {
        NetworkClock clock = Services.GetRequiredService<NetworkClock>();
        clock.Machine.Follow();
        clock.Confirmed.Follow();
    }

    public Task BackUpAsync()
    {
        File.Delete(Archive);
        return RunAsync("backup", Archive);
    }

    public Task RestoreAsync() => RunAsync("restore", Archive, "--replace", "--discard-newer");

    public Task RestoreFromDisksAsync(params string[] options) => RunAsync(["restore", "--from-disks", .. options]);

    /// <summary>Renames the data folder and returns its new path. Moves the replacement folder, if given, to the original path.</summary>
    public string ExchangeDataFolder(string? replacement = null)
    {
        string away = Path.Combine(_root.Path, $"data-{++_paths}");
        Directory.Move(Data, away);
        if (replacement is not null)
            Directory.Move(replacement, Data);
        return away;
    }

    public Task<NetworkStatusBody> GetStatusAsync() => Gateway.WaitForAsync("the status responds", static _ => true);

    public async Task AdvanceClockAsync(int seconds)
    {
        using HttpResponseMessage moved = await Gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { seconds });
        Assert.True(moved.IsSuccessStatusCode, await moved.Content.ReadAsStringAsync());
    }

    public async Task AdvanceEpochAsync()
    {
        await DevelopmentControls.AdvanceAsync(Gateway, epochs: 1);
        Epoch = Services.GetRequiredService<LedgerReplica>().Read(static machine => machine.Epoch.Value);
    }

    public (BlobId Id, EncodingType Encoding)[] ListCertifiedBlobs() => Services.GetRequiredService<LedgerReplica>().Read(
        static machine => machine.CertifiedBlobs(after: (BlobId?)null, 100_000).Select(blob => (blob, machine.EncodingOf(blob))).ToArray());

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Gateway.Dispose();
        _root.Dispose();
    }

    private string[] ListArguments(bool isDevelopment = true) =>
    [
        .. ServerProcessHandle.Arguments(_ports, Data, "--roles", "node,gateway,s3", "--s3-port", $"{_s3Port}"),
        "--dev", $"{isDevelopment}", "--convert-to-dev", $"{isDevelopment}",
        "--nodes", $"{Layout.Nodes}", "--shards", $"{Layout.Shards}",
        "--keys-on-disks", "true", .. SimulatedDisks.Option(Listed),
        .. HasSmallJournal ? ["--journal-size", "16KiB"] : Array.Empty<string>(),
    ];

    private async Task RunAsync(params string[] command) => (await RecoveryChecks.RunAsync([.. command, .. ListArguments()])).Succeeded();
}
