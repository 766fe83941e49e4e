using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Walrus.Support;

/// <summary>Runs the server as a real process on its own loopback ports. The data folder outlives the process.</summary>
internal sealed class ServerProcessHandle : IAsyncDisposable
{
    private const string Server = "Walrus.Server.dll";
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(3);

    private readonly Process _process;
    private readonly Action<string> _log = ServerLog.Open();
    private readonly ConcurrentQueue<string> _output = new();
    private readonly ConcurrentQueue<string> _errors = new();
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ServerProcessHandle(
        IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null,
        string assembly = Server, string? shellSetup = null)
    {
        ProcessStartInfo start = shellSetup is null ? new("dotnet") : new("sh", ["-c", $"{shellSetup} && exec dotnet \"$@\"", "sh"]);
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        // Optimize a method only after 2000 (0x7d0) calls. A short-lived server benefits from optimizing only its hottest code.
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

    /// <summary>The operating system's process id.</summary>
    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    /// <summary>All lines that the process wrote to standard output and standard error.</summary>
    public IReadOnlyCollection<string> Output => _output;

    /// <summary>Returns whether the process has the file open. This works only on Linux.</summary>
    public bool HasOpen(string file) => Directory.EnumerateFiles($"/proc/{_process.Id}/fd")
        .Any(descriptor => new FileInfo(descriptor).LinkTarget == file);

    /// <summary>The lines that the process wrote to standard error.</summary>
    public IReadOnlyCollection<string> Errors => _errors;

    /// <summary>Starts a server without waiting for it to become ready.</summary>
    public static ServerProcessHandle Begin(IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null)
    {
        ServerProcessHandle server = new(arguments, environment);
        _ = server._ready.Task.ContinueWith(static task => task.Exception, TaskScheduler.Default);
        return server;
    }

    /// <summary>Starts a whole network and waits for <c>ready</c>.</summary>
    public static Task<ServerProcessHandle> StartAsync(ServerPorts ports, string data, params string[] more) =>
        StartAsync(Arguments(ports, data, more), environment: null, ports.Gateway);

    /// <summary>Starts a server and waits for <c>ready</c>.</summary>
    public static async Task<ServerProcessHandle> StartAsync(
        IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment,
        int? gatewayPort = null, string assembly = Server, int? maxFiles = null, string? shellSetup = null)
    {
        ServerProcessHandle server = new(arguments, environment, assembly, maxFiles is null ? shellSetup : $"ulimit -n {maxFiles}");
        if (gatewayPort is { } port)
            server.Gateway.BaseAddress = new Uri($"http://127.0.0.1:{port}");
        try
        {
            await server._ready.Task.WaitAsync(StartLimit);
            return server;
        }
        catch (Exception exception)
        {
            string said = string.Join('\n', server.Output);
            await server.DisposeAsync();
            throw new InvalidOperationException($"The server did not become ready. It said:\n{said}", exception);
        }
    }

    /// <summary>Runs a server that is expected to exit on its own.</summary>
    public static Task<(int ExitCode, string Output)> RunToEndAsync(params string[] arguments) =>
        RunToEndAsync(arguments, environment: null);

    /// <summary>Runs a server that is expected to exit on its own.</summary>
    public static async Task<(int ExitCode, string Output)> RunToEndAsync(
        string[] arguments, IReadOnlyDictionary<string, string>? environment, string assembly = Server)
    {
        await using ServerProcessHandle server = new(arguments, environment, assembly);
        _ = server._ready.Task.ContinueWith(static task => task.Exception, TaskScheduler.Default);
        return (await server.WaitForExitAsync(), string.Join('\n', server.Output));
    }

    /// <summary>
    /// Builds the arguments for a server with nodes and a gateway. If <paramref name="more"/> specifies the dashboard port or the S3 port,
    /// the server runs all roles.
    /// </summary>
    public static IEnumerable<string> Arguments(ServerPorts ports, string data, params string[] more)
    {
        string[] otherPorts = ["--dashboard-port", "--s3-port"];
        IEnumerable<string> roles = more.Contains("--roles") ? []
            : more.Intersect(otherPorts).Any()
                ? otherPorts.Except(more).SelectMany(static option => new[] { option, $"{FreePorts.Take()}" })
            : ["--roles", "node,gateway"];
        return ["--data", data, "--gateway-port", $"{ports.Gateway}", "--node-base-port", $"{ports.NodeBase}", .. roles, .. more];
    }

    /// <summary>Sends SIGKILL, so the server cannot flush data or shut down gracefully.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await WaitForExitAsync();
    }

    /// <summary>Sends SIGTERM, waits for the server to drain and stop, and returns the exit code.</summary>
    public Task<int> TerminateAsync()
    {
        _process.Signal(PosixSignal.SIGTERM);
        return WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            await KillAsync();
        _process.Dispose();
        Gateway.Dispose();
    }

    /// <summary>Waits for the process to exit, and returns the exit code.</summary>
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
        _log(line);
        if (line == "ready")
            _ready.TrySetResult();
    }
}
