using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server.Disks;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Runs a production server with S3 on simulated disks, for tests that delete its data folder.</summary>
internal sealed class RecoverySite : IAsyncDisposable
{
    private readonly TemporaryFolder _root = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly int _s3Port = FreePorts.Take();
    private readonly SimulatedDisks _disks;
    private HostedServer? _server;

    /// <param name="partition">The mount point of another file system, below which the disks are mounted.</param>
    public RecoverySite(int disks = 4, string partition = "")
    {
        _disks = new SimulatedDisks(_root.Path);
        Hardware = new RecoveryHardware(_disks);
        if (partition != "")
            _disks.Add(partition);
        Disks = [.. Enumerable.Range(1, disks).Select(number => _disks.Add(Path.Combine(partition, $"disk-{number}")))];
        Users = new S3Users(Data);
    }

    public RecoveryHardware Hardware { get; }

    /// <summary>The disks to pass in <c>--disks</c> to the server and to commands.</summary>
    public List<SimulatedDisk> Disks { get; }

    public S3Users Users { get; }

    public int Shards { get; init; } = 10;

    public string Roles { get; set; } = "node,gateway,s3";

    public TimeProvider? Clock { get; set; }

    public TimeSpan HangTimeout { get => _disks.HangTimeout; init => _disks.HangTimeout = value; }

    public bool? KeysOnDisks { get; set; }

    /// <summary>
    /// Whether the next start enables the development controls. This does not switch an existing ledger to the development rules.
    /// </summary>
    public bool HasControls { get; set; }

    public RecoveryLimits Limits { get; set; } = new(Scrub: null) { Retry = TimeSpan.FromSeconds(1) };

    public string Data => PathOf("data");

    public string Archive => PathOf("backup.zip");

    public HttpClient Gateway => _server!.Gateway;

    public IServiceProvider Services => _server!.Services;

    public IEnumerable<string> Log => _server!.Log;

    public LedgerReplica Ledger => Services.GetRequiredService<LedgerReplica>();

    public string[] Arguments =>
    [
        .. ServerProcessHandle.Arguments(_ports, Data, "--roles", Roles, "--s3-port", $"{_s3Port}"),
        "--dev", $"{HasControls}", "--convert-to-dev", $"{HasControls}", "--nodes", "4", "--shards", $"{Shards}",
        .. SimulatedDisks.Option(Disks),
        .. KeysOnDisks is { } isOn ? ["--keys-on-disks", $"{isOn}"] : Array.Empty<string>(),
    ];

    public static RecoveryFolder FolderOn(SimulatedDisk disk) => new(disk.Contents);

    /// <summary>Flips a byte near the start of each matching file in a disk's recovery copy.</summary>
    public static void Damage(SimulatedDisk disk, string pattern)
    {
        const int Offset = 120;
        foreach (string path in Directory.GetFiles(FolderOn(disk).Copy, pattern))
        {
            using FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite) { Position = Offset };
            int value = file.ReadByte();
            file.Position = Offset;
            file.WriteByte((byte)~value);
        }
    }

    public string PrintBanner() => _server!.PrintBanner();

    public string PathOf(string name) => Path.Combine(_root.Path, name);

    /// <summary>Creates the network and a bucket, and stores one small and one large object.</summary>
    public async Task FoundAsync()
    {
        await RestartAsync();
        await Users.CreateBucketAsync();
        await Users.PutBothSizesAsync("first");
    }

    public async Task RestartAsync(params string[] options)
    {
        await StopAsync();
        _server = await HostedServer.StartAsync(
            [.. Arguments, .. options], environment: null, services => services.AddSingleton(Limits), Clock, hardware: Hardware);
    }

    public Task<string> RefusalAsync(params string[] options) => HostedServer.RefusalAsync([.. Arguments, .. options], hardware: Hardware);

    public async Task StopAsync()
    {
        Hardware.Repair();
        _disks.ResumeAll();
        if (_server is not null)
            await _server.DisposeAsync();
    }

    /// <summary>Simulates a crash by making all disk writes fail while the server stops.</summary>
    public async Task CrashAsync()
    {
        Disks.ForEach(static disk => disk.Failing = DiskCalls.Writes);
        await StopAsync();
        Disks.ForEach(static disk => disk.Failing = DiskCalls.None);
    }

    public void LoseDataFolder() => Directory.Delete(Data, recursive: true);

    public void ReplaceWithBlank(int index)
    {
        Disks[index].Unplug();
        Disks[index] = _disks.Add(Path.GetFileName(Disks[index].Folder));
    }

    public Task<CommandRun> RunAsync(params string[] command) => RecoveryChecks.RunAsync([.. command, .. Arguments]);

    /// <summary>Rebuilds the data folder from the disks, starts the server, and checks all objects.</summary>
    public async Task<CommandRun> RecoverAsync(params string[] options)
    {
        CommandRun run = (await RunAsync(["restore", .. options, "--from-disks"])).Succeeded();
        await RestartAsync();
        await Users.VerifyAsync();
        return run;
    }

    public Task<NetworkStatusBody> WaitForAsync(string reason, Func<RecoveryBody, bool> holds) =>
        Gateway.WaitForAsync(reason, status => status.Processes[0].Recovery is { } recovery && holds(recovery));

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Users.Dispose();
        _root.Dispose();
    }
}
