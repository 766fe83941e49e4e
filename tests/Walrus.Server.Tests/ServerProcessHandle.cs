using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Walrus.Server.Tests;

/// <summary>The server as a real process on loopback ports of its own, on a data folder that outlives it.</summary>
internal sealed class ServerProcessHandle : IAsyncDisposable
{
    private const string Server = "Walrus.Server.dll";
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(90);

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _output = new();
    private readonly ConcurrentQueue<string> _errors = new();
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ServerProcessHandle(
        IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null,
        string assembly = Server, int? maxFiles = null)
    {
        ProcessStartInfo start = maxFiles is null ? new("dotnet") : new("sh", ["-c", $"ulimit -n {maxFiles} && exec dotnet \"$@\"", "sh"]);
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        // 2000 calls: a server that lives for seconds gains from optimising only its hottest code.
        start.Environment["DOTNET_TC_CallCountThreshold"] = "7d0";
        start.ArgumentList.Add(Path.Combine(AppContext.BaseDirectory, assembly));
        foreach (string argument in arguments)
            start.ArgumentList.Add(argument);
        foreach ((string name, string value) in environment ?? new Dictionary<string, string>())
            start.Environment[name] = value;
        _process = new Process { StartInfo = start, EnableRaisingEvents = true };
        _process.OutputDataReceived += (_, line) => Take(line.Data);
        _process.ErrorDataReceived += (_, line) =>
        {
            if (line.Data is { } text)
                _errors.Enqueue(text);
            Take(line.Data);
        };
        _process.Exited += (_, _) => _ready.TrySetException(new InvalidOperationException("The server ended before it was ready."));
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public HttpClient Gateway { get; } = new() { Timeout = TimeSpan.FromMinutes(2) };

    /// <summary>The system's number of the process.</summary>
    public int Id => _process.Id;

    /// <summary>Every line it said.</summary>
    public IReadOnlyCollection<string> Output => _output;

    /// <summary>Whether it has a file open. Linux alone tells.</summary>
    public bool HasOpen(string file) => Directory.EnumerateFiles($"/proc/{_process.Id}/fd")
        .Any(descriptor => new FileInfo(descriptor).LinkTarget == file);

    /// <summary>Those of them that it said to the error stream.</summary>
    public IReadOnlyCollection<string> Errors => _errors;

    /// <summary>Starts a server and waits for nothing.</summary>
    public static ServerProcessHandle Begin(IEnumerable<string> arguments)
    {
        ServerProcessHandle server = new(arguments);
        server._ready.Task.ContinueWith(static task => task.Exception, TaskScheduler.Default).Ignore();
        return server;
    }

    /// <summary>Starts a whole network and waits for <c>ready</c>.</summary>
    public static Task<ServerProcessHandle> StartAsync(ServerPorts ports, string data, params string[] more) =>
        StartAsync(Arguments(ports, data, more), environment: null, ports.Gateway);

    /// <summary>Starts a server and waits for <c>ready</c>.</summary>
    public static async Task<ServerProcessHandle> StartAsync(
        IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment,
        int? gatewayPort = null, string assembly = Server, int? maxFiles = null)
    {
        ServerProcessHandle server = new(arguments, environment, assembly, maxFiles);
        if (gatewayPort is { } port)
            server.Gateway.BaseAddress = new Uri($"http://127.0.0.1:{port}");
        try
        {
            await server._ready.Task.WaitAsync(StartLimit);
            return server;
        }
        catch (Exception failure)
        {
            string said = string.Join('\n', server.Output);
            await server.DisposeAsync();
            throw new InvalidOperationException($"The server did not become ready. It said:\n{said}", failure);
        }
    }

    /// <summary>Runs a server that is expected to end by itself.</summary>
    public static Task<(int ExitCode, string Output)> RunToEndAsync(params string[] arguments) =>
        RunToEndAsync(arguments, environment: null);

    /// <summary>Runs a server that is expected to end by itself.</summary>
    public static async Task<(int ExitCode, string Output)> RunToEndAsync(
        string[] arguments, IReadOnlyDictionary<string, string>? environment)
    {
        await using ServerProcessHandle server = new(arguments, environment);
        server._ready.Task.ContinueWith(static task => task.Exception, TaskScheduler.Default).Ignore();
        return (await server.WaitForExitAsync(), string.Join('\n', server.Output));
    }

    /// <summary>Nodes and a gateway; all roles if <paramref name="more"/> names the port of another one.</summary>
    public static IEnumerable<string> Arguments(ServerPorts ports, string data, params string[] more)
    {
        string[] otherPorts = ["--dashboard-port", "--s3-port"];
        IEnumerable<string> roles = more.Contains("--roles") ? []
            : more.Intersect(otherPorts).Any()
                ? otherPorts.Except(more).SelectMany(static option => new[] { option, $"{ServerPorts.FindRow(1)}" })
            : ["--roles", "node,gateway"];
        return ["--data", data, "--gateway-port", $"{ports.Gateway}", "--node-base-port", $"{ports.NodeBase}", .. roles, .. more];
    }

    /// <summary>SIGKILL: nothing is flushed, nothing is said goodbye to.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await WaitForExitAsync();
    }

    /// <summary>SIGTERM: drains and stops. Returns the exit code.</summary>
    public async Task<int> TerminateAsync()
    {
        using Process kill = Process.Start("kill", ["-TERM", $"{_process.Id}"]);
        await kill.WaitForExitAsync();
        return await WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            await KillAsync();
        _process.Dispose();
        Gateway.Dispose();
    }

    /// <summary>Waits until it has ended. Returns the exit code.</summary>
    public async Task<int> WaitForExitAsync()
    {
        using CancellationTokenSource limit = new(StartLimit);
        await _process.WaitForExitAsync(limit.Token);
        return _process.ExitCode;
    }

    private void Take(string? line)
    {
        if (line is null)
            return;
        _output.Enqueue(line);
        if (line == "ready")
            _ready.TrySetResult();
    }
}

/// <summary>
/// Ports that no other test gets. Test programs run side by side, so each reserves blocks of ports by listening on their first one.
/// </summary>
internal sealed record ServerPorts(int Gateway, int NodeBase)
{
    private const int NodePorts = 10, BlockPorts = 200;

    // Below the range of outgoing connections, and below the server's default ports.
    private const int FirstPort = 20_000, EndPort = 31_400;

    private static readonly Lock Gate = new();
    private static readonly List<Socket> Reservations = [];
    private static int s_next = FirstPort, s_blockEnd = FirstPort;

    public static ServerPorts Find()
    {
        int first = FindRow(NodePorts + 1);
        return new ServerPorts(first, first + 1);
    }

    /// <summary>The first of so many free ports in a row.</summary>
    public static int FindRow(int count)
    {
        lock (Gate)
        {
            while (true)
            {
                if (s_next + count > s_blockEnd)
                    ReserveNextBlock();
                int first = s_next;
                s_next += count;
                if (s_next <= s_blockEnd && Enumerable.Range(first, count).All(IsFree))
                    return first;
            }
        }
    }

    private static void ReserveNextBlock()
    {
        for (int start = s_blockEnd; start < EndPort; start += BlockPorts)
        {
            if (TryOpen(start, listens: true) is not { } reservation)
                continue;
            Reservations.Add(reservation);
            (s_next, s_blockEnd) = (start + 1, start + BlockPorts);
            return;
        }

        throw new InvalidOperationException($"No ports are left between {FirstPort} and {EndPort}.");
    }

    /// <summary>Only binds: a new child process inherits the socket for a moment, and a listener would block the port.</summary>
    private static bool IsFree(int port)
    {
        using Socket? probe = TryOpen(port, listens: false);
        return probe is not null;
    }

    private static Socket? TryOpen(int port, bool listens)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            if (listens)
                socket.Listen();
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }
}
