using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Walrus.Support.Hosts;
using Walrus.Support.Servers;

namespace Walrus.System.Tests.Cluster.Containers;

/// <summary>
/// The machine of <c>tests/lab</c>, with a real Docker engine and a registry. It has no route out, so its tests can use any port. It ends
/// with this process, even if the process is killed.
/// </summary>
public sealed class Lab : IAsyncLifetime
{
    public const string Registry = "localhost:5000";

    // The lab cannot download packages. The image of release 1.5 is not precompiled.
    private const string RestoreImage = """
        dotnet restore src/Walrus.Server
        dotnet restore src/Walrus.Cli
        precompile=src/Walrus.Server/Image/Precompile.proj
        [ ! -e $precompile ] || dotnet restore $precompile --use-current-runtime
        """;

    private readonly TemporaryFolder _folder = new();
    private readonly List<Process> _started = [];
    private readonly Dictionary<string, Task<string>> _images = [];
    private Process? _machine;
    private NetworkNamespace? _network;

    /// <summary>The folder for a test's files. Scripts know it as <c>$LAB</c>.</summary>
    public string Folder => _folder.Path;

    /// <summary>The arguments that run a program in the lab's network.</summary>
    internal string[] Enter { get; private set; } = [];

    public async ValueTask InitializeAsync()
    {
        _machine = StartProcess([Path.Combine(Repository.Root, "tests", "lab", "up.sh")]);
        if (await _machine.StandardOutput.ReadLineAsync() is null)
            Assert.Fail(await _machine.StandardError.ReadToEndAsync());
        int process = int.Parse(await File.ReadAllTextAsync(_folder.Of("pid")), CultureInfo.InvariantCulture);
        _network = new NetworkNamespace(process);
        Enter = ["nsenter", $"--target={process}", "--net"];
        await RunAsync("tests/lab/docker.sh");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Process process in _started)
        {
            process.Kill(entireProcessTree: true);
            process.Dispose();
        }

        _network?.Dispose();
        if (_machine is { } machine)
        {
            machine.StandardInput.Close();
            await machine.WaitForExitAsync();
            machine.Dispose();
        }

        _folder.Dispose();
    }

    /// <summary>Builds this clone's image once, with the manual's command, and returns its name in the Docker engine.</summary>
    public Task<string> LoadImageAsync() => Once("clone", async () =>
    {
        await RunOutsideAsync($"{RestoreImage}; dotnet build AppHost");
        await RunAsync("dotnet publish src/Walrus.Server -t:PublishContainer");
        return $"walrus-server:{typeof(Hosting.WalrusServer).Assembly.GetName().Version!.ToString(3)}";
    });

    /// <summary>Builds the image of an earlier release once, and returns its name in the Docker engine.</summary>
    public Task<string> LoadReleaseAsync(string commit) => Once(commit, async () =>
    {
        await ReleasedServer.BuildCommandAsync(commit);
        string source = ReleasedServer.SourceOf(commit), tag = $"released-{commit}";
        await RunOutsideAsync($"cd {source}; {RestoreImage}");
        // As variables, these properties also reach the separate build of the command, which must run on the lab's newer runtime.
        await RunAsync($"""
            cd {source}
            RunAnalyzers=false RollForward=Major dotnet publish src/Walrus.Server -t:PublishContainer -p:ContainerImageTag={tag}
            """);
        return $"walrus-server:{tag}";
    });

    /// <summary>
    /// Runs a bash script as an operator would, in the clone's root and the lab's network. Fails at the first command that fails.
    /// </summary>
    /// <returns>The standard output, without the last line break.</returns>
    public async Task<string> RunAsync(string script) => Require(script, await TryRunAsync(script));

    /// <summary>Runs a script that may fail.</summary>
    public Task<ShellResult> TryRunAsync(string script) => FinishAsync(StartProcess(InLab(script)));

    /// <summary>Starts a script that runs until it is killed, or the lab ends. The caller must read its output.</summary>
    public Process Start(string script)
    {
        Process process = StartProcess(InLab(script));
        _started.Add(process);
        return process;
    }

    /// <summary>Creates an HTTP handler that connects from the lab's network to <c>localhost</c> or an IPv4 address.</summary>
    public SocketsHttpHandler CreateHandler() => new() { UseProxy = false, ConnectCallback = ConnectAsync };

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        (string host, int port) = (context.DnsEndPoint.Host, context.DnsEndPoint.Port);
        Socket socket = _network!.CreateSocket();
        try
        {
            socket.NoDelay = true;
            await socket.ConnectAsync(host == "localhost" ? IPAddress.Loopback : IPAddress.Parse(host), port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private Task<string> Once(string name, Func<Task<string>> build) =>
        _images.TryGetValue(name, out Task<string>? image) ? image : _images[name] = build();

    /// <summary>
    /// Runs a script in the machine's own network, which can download packages. It restores with the lab's settings, so that a restore in
    /// the lab finds nothing to do.
    /// </summary>
    private async Task RunOutsideAsync(string script) =>
        Require(script, await FinishAsync(StartProcess(["env", "NuGetAudit=false", "bash", "-ec", script])));

    private string[] InLab(string script) => [.. Enter, "bash", "-e", "-o", "pipefail", "-c", $"source tests/lab/env.sh\n{script}"];

    private Process StartProcess(string[] command) => Process.Start(new ProcessStartInfo(command[0], command[1..])
    {
        WorkingDirectory = Repository.Root,
        Environment = { ["LAB"] = Folder },
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
    })!;

    private static async Task<ShellResult> FinishAsync(Process process)
    {
        using (process)
        {
            process.StandardInput.Close();
            Task<string> output = process.StandardOutput.ReadToEndAsync(), errors = process.StandardError.ReadToEndAsync();
            await process.WaitForExitAsync();
            return new ShellResult(process.ExitCode, await output, await errors);
        }
    }

    private static string Require(string script, ShellResult result)
    {
        Assert.True(result.ExitCode == 0, $"Exit code {result.ExitCode} from: {script}\n{result.Output}{result.Errors}");
        return result.Output.TrimEnd('\n');
    }
}

/// <summary>These tests share one lab, and run one at a time, because they use the manual's ports.</summary>
[CollectionDefinition(nameof(LabCollection), DisableParallelization = true)]
public sealed class LabCollection : ICollectionFixture<Lab>;
