using System.Collections.Concurrent;
using System.Net;
using Walrus.Client.Json;
using Walrus.Client.S3;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>
/// Runs a production server on four real file systems, with one compact bucket. Tracks the objects that the server has acknowledged.
/// </summary>
internal sealed class Ext4Server : IAsyncDisposable
{
    private readonly TemporaryFolder _root = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly int _s3Port = FreePorts.Take();
    private readonly HttpClient _s3 = new() { Timeout = TimeSpan.FromMinutes(2) };
    private readonly List<Ext4Disk> _created = [];
    private readonly ConcurrentDictionary<int, int> _lengths = [];
    private ServerProcessHandle? _process;
    private S3Signer? _signer;
    private long _diskBytes;
    private int _lastKey;

    public Ext4Disk[] Disks { get; } = new Ext4Disk[4];

    /// <summary>The response to the last put that was refused.</summary>
    public string? LastRefusal { get; private set; }

    public HttpClient Gateway => _process!.Gateway;

    /// <summary>The server's options, apart from those for its folders and ports.</summary>
    public string[] Options { get; init; } = ["--shards", "10"];

    private string Mounts => Path.Combine(_root.Path, "mnt");

    private string Data => Path.Combine(Mounts, "ssd", "data");

    public string FolderOf(int disk) => Path.Combine(Disks[disk].Point, "walrus");

    /// <summary>
    /// Mounts the disks under a shared mount point, so that later mounts propagate to other mount namespaces, as they do under systemd.
    /// </summary>
    public async Task MountDisksAsync(long bytes)
    {
        _diskBytes = bytes;
        Directory.CreateDirectory(Data);
        await ServerProcess.RunAsync("mount", "--bind", "--make-shared", Mounts, Mounts);
        for (int i = 0; i < Disks.Length; i++)
            await MountBlankAsync(i);
    }

    public Task<Ext4Disk> MountDataFolderAsync() => CreateAsync("ssd", bytes: 1L << 30);

    /// <summary>
    /// Returns a shell command that runs the server in its own mount namespace. It imitates systemd's <c>ProtectSystem=strict</c> and
    /// <c>ReadWritePaths</c>.
    /// </summary>
    public string IsolateLikeSystemd(string[] writable)
    {
        IEnumerable<string> binds = writable.Append(Data).Select(static path => $"(mountpoint -q {path} || mount --bind {path} {path})");
        string setup = $"{string.Join(" && ", binds)} && mount -o remount,bind,ro {Mounts}";
        return $"exec unshare --mount --propagation slave sh -c '{setup} && exec dotnet \"$@\"' sh \"$@\"";
    }

    public async Task StartAsync(string? shellSetup = null)
    {
        string[] options =
        [
            "--dev", "false", "--nodes", "4", "--roles", "node,gateway,s3", "--s3-port", $"{_s3Port}", "--s3-encoding", "compact",
            "--disks", string.Join(',', Enumerable.Range(0, Disks.Length).Select(FolderOf)), .. Options,
        ];
        _process = await ServerProcessHandle.StartAsync(
            ServerProcessHandle.Arguments(_ports, Data, options), environment: null, _ports.Gateway, shellSetup: shellSetup);
        if (_signer is not null)
            return;
        S3Probe probe = new(Data);
        _signer = new S3Signer(
            new Uri(probe.Variables["AWS_ENDPOINT_URL"]), probe.Variables["AWS_ACCESS_KEY_ID"], probe.Variables["AWS_SECRET_ACCESS_KEY"],
            TimeProvider.System);
        await probe.SendAsync(HttpMethod.Put, "/photos");
    }

    public async Task KillAsync()
    {
        await (_process?.DisposeAsync() ?? ValueTask.CompletedTask);
        _process = null;
    }

    /// <summary>Puts a new object, and returns whether the server acknowledged it.</summary>
    public async Task<bool> TryPutAsync(int length)
    {
        int key = Interlocked.Increment(ref _lastKey);
        using HttpRequestMessage request = _signer!.CreateRequest(HttpMethod.Put, $"/photos/{key}", null, null, Bytes.Random(key, length));
        try
        {
            using HttpResponseMessage response = await _s3.SendAsync(request);
            if (response.StatusCode == HttpStatusCode.OK)
                return _lengths.TryAdd(key, length);
            LastRefusal = await response.Content.ReadAsStringAsync();
            return false;
        }
        catch (HttpRequestException)
        {
            // A connection error is expected here, because the server exits if it cannot save its ledger.
            return false;
        }
    }

    public async Task AssertAllObjectsReadAsync()
    {
        foreach ((int key, int length) in _lengths)
        {
            using HttpRequestMessage request = _signer!.CreateRequest(HttpMethod.Get, $"/photos/{key}", null, null, null);
            using HttpResponseMessage response = await _s3.SendAsync(request);
            byte[] read = await response.Content.ReadAsByteArrayAsync();
            Assert.True(read.AsSpan().SequenceEqual(Bytes.Random(key, length)), $"Object {key} cannot be read: {response.StatusCode}");
        }
    }

    /// <summary>Kills a disk, and waits until the server has looked for a replacement at that disk's path.</summary>
    public async Task KillDiskAsync(int disk)
    {
        Disks[disk].Kill();
        NetworkStatusBody failed =
            await Gateway.WaitForAsync("the disk has failed", status => status.Disk(FolderOf(disk)).State == DiskBody.Failed);
        await Gateway.WaitForAsync("the server has inspected the path", status => CountSearches(status) >= CountSearches(failed) + 3);

        static long CountSearches(NetworkStatusBody status) =>
            status.ListJobs().Single(static entry => entry.Job.Name == "disk_swaps").Job.Steps;
    }

    /// <summary>
    /// Waits for the server to close its files on a disk. Then unmounts the disk and mounts a blank one, as the server's status advises.
    /// </summary>
    public async Task ReplaceDiskAsync(int disk)
    {
        await Disks[disk].UnmountAsync();
        await MountBlankAsync(disk);
    }

    public Task<NetworkStatusBody> WaitForFullMarginAsync() => Gateway.WaitForAsync("every disk holds its share", static status =>
        status.IsSettled() && status.DiskTolerance?.Reads == 1 && status.ListDisks().All(static entry => entry.Disk.State == DiskBody.Ok));

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _s3.Dispose();
        foreach (Ext4Disk disk in _created)
            await disk.DisposeAsync();
        await ServerProcess.RunAsync("umount", "--lazy", Mounts);
        _root.Dispose();
    }

    private async Task MountBlankAsync(int disk)
    {
        Disks[disk] = await CreateAsync($"disk{disk + 1}", _diskBytes);
        Directory.CreateDirectory(FolderOf(disk));
    }

    private async Task<Ext4Disk> CreateAsync(string name, long bytes)
    {
        _created.Add(await Ext4Disk.CreateAsync(Path.Combine(Mounts, name), bytes));
        return _created[^1];
    }
}
