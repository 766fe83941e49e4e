using System.Text.Json;
using Walrus.Client.S3;
using Walrus.Network.Support.Server;
using Walrus.Scenario.Tests.Server.OldData;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>
/// Tests that maintenance moves no objects while the operator may still undo a disk replacement. Each test starts with two of four disks
/// blank. One object is then unreadable. Two objects survive, and would normally be moved.
/// </summary>
[LinuxOnly]
public sealed class PausedMoveTests : IAsyncLifetime
{
    private const string Flag = "--disks-were-replaced", Problem = "disks_replaced";
    private const string Compact = "/photos/compact", Full = "/photos/full", Small = "/photos/small";

    private readonly TemporaryFolder _root = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly SimulatedDisks _hardware;
    private readonly SimulatedDisk[] _disks;
    private SimulatedDisk[] _blank = [];
    private HostedServer? _server;

    public PausedMoveTests()
    {
        _hardware = new SimulatedDisks(_root.Path);
        _disks = [.. "abcd".Select(name => _hardware.Add($"{name}"))];
    }

    private string Data => Path.Combine(_root.Path, "data");

    private S3Probe S3 => new(Data);

    public async ValueTask InitializeAsync()
    {
        await RestartAsync();
        await S3.CallAsync("PUT /photos");
        await S3.CallAsync($"PUT {Compact}", ContentOf(Compact));
        await _server!.DisposeAsync();

        // Compact writes need every node. Unplug a disk, so that the compact bucket stores the next object with the full encoding.
        _disks[3].Unplug();
        await RestartAsync();
        await S3.CallAsync($"PUT {Full}", ContentOf(Full));
        await S3.CallAsync($"PUT {Small}", ContentOf(Small));
        await _server.DisposeAsync();

        _disks[2].Unplug();
        _blank = Array.ConvertAll(_disks[2..], disk => _hardware.Add(disk.Folder));
        await RestartAsync(Flag);
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
            await _server.DisposeAsync();
        _root.Dispose();
    }

    [Fact]
    public async Task Objects_stay_where_they_are_until_the_original_disks_are_back()
    {
        await RunMaintenanceAsync();
        await _server!.DisposeAsync();
        Array.ForEach(_blank, static disk => disk.Unplug());
        Array.ForEach(_disks[2..], static disk => disk.PlugIn());
        await RestartAsync(Flag);
        await AssertReadsAsync(Compact, Full, Small);

        await AssertMovesResumeAsync();
        await AssertReadsAsync(Compact, Full, Small);
    }

    [Fact]
    public async Task The_pause_outlasts_a_restart_and_ends_when_the_operator_confirms_the_loss()
    {
        await _server!.DisposeAsync();
        await RestartAsync();
        await RunMaintenanceAsync();
        S3StatusBody status = await GetStatusAsync();
        Assert.Equal((true, 1), (status.Buckets[0].Space!.FullBytes > 0, status.Buckets[0].WaitingFiles));

        string note = Path.Combine(Data, "disks-replaced");
        Assert.Contains($"deleting the file {note}", status.MovesPaused, StringComparison.Ordinal);
        Assert.Contains($"deleting the file {note}", await _server.Gateway.PrintStatusAsync(), StringComparison.Ordinal);
        File.Delete(note);
        await AssertMovesResumeAsync();
        await AssertReadsAsync(Full, Small);
    }

    private static string ContentOf(string path) => string.Concat(Enumerable.Repeat(path, path == Small ? 10 : 10_000));

    private async Task AssertMovesResumeAsync()
    {
        await _server!.Gateway.WaitForAsync("the pause has ended", static status => !status.Has(Problem));
        await RunMaintenanceAsync();
        S3StatusBody status = await GetStatusAsync();
        Assert.Equal((null, 0, 0), (status.MovesPaused, status.Buckets[0].Space!.FullBytes, status.Buckets[0].WaitingFiles));
    }

    /// <summary>Advances the clock far enough for maintenance to move the objects and delete their old blobs.</summary>
    private async Task RunMaintenanceAsync()
    {
        for (int step = 0; step < 3; step++)
            await OldBuckets.AdvanceAsync(_server!.Gateway, seconds: 2000);
    }

    private async Task AssertReadsAsync(params string[] paths)
    {
        foreach (string path in paths)
            Assert.Equal(ContentOf(path), await S3.CallAsync($"GET {path}"));
    }

    private async Task<S3StatusBody> GetStatusAsync() =>
        JsonSerializer.Deserialize(await S3.CallAsync("GET /_walrus/status"), S3Json.Default.S3StatusBody)!;

    private async Task RestartAsync(params string[] more)
    {
        string[] options =
        [
            "--nodes", "4", "--shards", "12", "--s3-encoding", "compact", .. OldBuckets.ServerOptions(), .. SimulatedDisks.Option(_disks),
            .. more,
        ];
        _server = await HostedServer.StartAsync(
            ServerProcessHandle.Arguments(_ports, Data, options), environment: null, hardware: _hardware);
    }
}
