using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Walrus.Core.Signatures;

namespace Walrus.Benchmarks.Network;

/// <summary>The wall time of an operation, and the CPU time that the server used for it.</summary>
internal readonly record struct ServerCost(TimeSpan Wall, TimeSpan Cpu)
{
    /// <summary>The average number of cores that the server kept busy.</summary>
    public double Cores => Cpu / Wall;
}

/// <summary>
/// Runs the server as users do: one process with the gateway, the ledger and all storage nodes, on loopback ports, with on-disk storage and
/// default settings. It is a separate process so that its CPU time and memory do not include the client's.
/// </summary>
internal sealed class ServerUnderTest : IAsyncDisposable
{
    /// <summary>Among the further arguments, this makes the server run as <c>walrus serve</c>.</summary>
    public const string Serve = "serve";

    // The timeout is long, because the first start of an aged network imports millions of blobs.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(30);

    private readonly ProcessStartInfo _start;
    private readonly ConcurrentQueue<string> _said = new();
    private Process _process = null!;

    private ServerUnderTest(string program, string folder, int nodes, int shards, int? firstPort, string[] more)
    {
        int port = FindRow(firstPort ?? 20_000 + Environment.ProcessId % 500 * 20, nodes + 3);
        string[] arguments =
        [
            program, "--data", folder,
            "--nodes", Text(nodes), "--shards", Text(shards), "--gateway-port", Text(port), "--node-base-port", Text(port + 1),
            "--dashboard-port", Text(port + 1 + nodes), .. more.Except([Serve]),
        ];
        if (more.Contains(Serve))
            arguments = [program, Serve, .. arguments[1..], "--bind", "127.0.0.1"];
        // A build without the S3 interface rejects the --s3-port option.
        if (File.Exists(Path.Combine(Path.GetDirectoryName(program)!, "Walrus.S3.dll")))
            arguments = [.. arguments, "--s3-port", Text(port + 2 + nodes)];
        _start = Path.GetExtension(program) == ".dll" ? new("dotnet", arguments) : new(program, arguments[1..]);
        _start.RedirectStandardOutput = _start.RedirectStandardError = true;
        SocketsHttpHandler handler = new();
        string? certificate = more.SkipWhile(static option => option != "--tls-cert").ElementAtOrDefault(1);
        if (certificate is not null)
        {
            handler.SslOptions.CertificateChainPolicy = NetworkKey.CreateOfflinePolicy();
            handler.SslOptions.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(certificate);
        }

        string scheme = certificate is null ? "http" : "https";
        Gateway = new HttpClient(handler) { BaseAddress = new Uri($"{scheme}://127.0.0.1:{port}"), Timeout = Timeout };
        Dashboard = new Uri($"{scheme}://127.0.0.1:{port + 1 + nodes}");
        Folder = folder;
    }

    public HttpClient Gateway { get; }

    public Uri Dashboard { get; }

    public AnonymousMemory Memory { get; private set; } = null!;

    public TimeSpan CpuTime => _process.TotalProcessorTime;

    public string Folder { get; }

    public int ProcessId => _process.Id;

    /// <summary>The server's output, across all restarts.</summary>
    public string Log => string.Join('\n', _said);

    /// <summary>The time from launch until the server printed <c>ready</c>.</summary>
    public TimeSpan StartTime { get; private set; }

    public static Task<ServerUnderTest> StartAsync(
        string program, string folder, int nodes, int shards, int? firstPort, params string[] more) =>
        StartAsync(program, folder, nodes, shards, firstPort, variables: [], more);

    public static async Task<ServerUnderTest> StartAsync(
        string program, string folder, int nodes, int shards, int? firstPort, Dictionary<string, string> variables, string[] more)
    {
        ServerUnderTest server = new(program, folder, nodes, shards, firstPort, more);
        foreach ((string name, string value) in variables)
            server._start.Environment[name] = value;
        try
        {
            await server.LaunchAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Restarts the server with scrubbing disabled, so that the new process has not read any of the stored blobs.</summary>
    public async Task RestartAsync()
    {
        if (!_start.ArgumentList.Contains("--scrub-rate"))
            Array.ForEach(["--scrub-rate", "0"], _start.ArgumentList.Add);
        await RelaunchAsync();
    }

    /// <summary>Kills the process if it still runs, and starts another with the same options.</summary>
    public async Task RelaunchAsync()
    {
        await KillAsync();
        await LaunchAsync();
    }

    /// <summary>Sends SIGTERM, and waits for the process to end.</summary>
    public async Task StopAsync()
    {
        _process.Signal(PosixSignal.SIGTERM);
        await _process.WaitForExitAsync().WaitAsync(Timeout);
    }

    /// <summary>
    /// Measures an operation's wall time, and the server's CPU time until it is idle again, because a write continues after its response.
    /// </summary>
    public async Task<ServerCost> MeasureAsync(Func<Task> work)
    {
        (long start, TimeSpan cpu) = (Stopwatch.GetTimestamp(), _process.TotalProcessorTime);
        await work();
        TimeSpan wall = Stopwatch.GetElapsedTime(start);
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        for (int i = 0; i < 30; i++)
        {
            TimeSpan before = _process.TotalProcessorTime;
            await tick.WaitForNextTickAsync();
            if (_process.TotalProcessorTime - before <= tick.Period / 10)
                break;
        }
        return new ServerCost(wall, _process.TotalProcessorTime - cpu);
    }

    /// <summary>Waits for the specified time, and then returns the resident memory in bytes.</summary>
    public async Task<long> MemoryAfterAsync(TimeSpan pause)
    {
        using var timer = new PeriodicTimer(pause);
        await timer.WaitForNextTickAsync();
        _process.Refresh();
        return _process.WorkingSet64;
    }

    /// <summary>Returns the total size of all nodes' segment files. This equals the bytes written, because nothing is deleted.</summary>
    public long SegmentBytes() => Directory.EnumerateDirectories(Path.Combine(Folder, "slivers"))
        .SelectMany(static node => new DirectoryInfo(node).EnumerateFiles())
        .Sum(static file => file.Length);

    /// <summary>Stops or starts a storage node.</summary>
    public async Task SwitchAsync(int node, string verb)
    {
        using HttpResponseMessage answer =
            await Gateway.PostAsync(new Uri($"/dev/v1/nodes/{node}/{verb}", UriKind.Relative), content: null);
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Resets the peak resident memory counter. This has an effect only on Linux.</summary>
    public void ResetPeakMemory()
    {
        if (OperatingSystem.IsLinux())
            File.WriteAllText($"/proc/{_process.Id}/clear_refs", "5");
    }

    /// <summary>Returns the peak resident memory in bytes.</summary>
    public long PeakMemory()
    {
        _process.Refresh();
        return _process.PeakWorkingSet64;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        Gateway.Dispose();
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    private async Task LaunchAsync()
    {
        TaskCompletionSource ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _process = new Process { StartInfo = _start, EnableRaisingEvents = true };
        _process.OutputDataReceived += Hear;
        _process.ErrorDataReceived += Hear;
        _process.Exited += (_, _) => ready.TrySetException(new InvalidOperationException("The server ended by itself."));
        long start = Stopwatch.GetTimestamp();
        _process.Start();
        Memory = new AnonymousMemory(_process.Id);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        try
        {
            await ready.Task.WaitAsync(Timeout);
            StartTime = Stopwatch.GetElapsedTime(start);
        }
        catch
        {
            Console.Error.WriteLine(Log);
            throw;
        }

        void Hear(object sender, DataReceivedEventArgs line)
        {
            _said.Enqueue(line.Data ?? "");
            if (line.Data == "ready")
                ready.TrySetResult();
        }
    }

    private async Task KillAsync()
    {
        if (!_process.HasExited)
            _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        Memory.Dispose();
    }

    /// <summary>Finds consecutive free ports below the system's ephemeral range, and returns the first.</summary>
    private static int FindRow(int first, int count)
    {
        for (; first + count < 32_768; first += count)
        {
            if (Enumerable.Range(first, count).All(IsFree))
                return first;
        }
        throw new InvalidOperationException($"No {count} free ports in a row.");
    }

    private static bool IsFree(int port)
    {
        try
        {
            using TcpListener probe = new(IPAddress.Loopback, port);
            probe.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
