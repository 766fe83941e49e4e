using System.Diagnostics;
using System.Net.Sockets;

namespace Walrus.Support.Hosts;

/// <summary>
/// A set of Linux namespaces for the network, processes, mounts and host name. They are anonymous, so test runs cannot collide. Their init
/// process exits when its standard input closes, so the kernel removes the namespaces and everything in them when the test ends, even if it
/// is killed.
/// </summary>
internal sealed class Sandbox : IAsyncDisposable
{
    private const string SearchPath = "/usr/local/sbin:/usr/sbin:/sbin";

    private readonly Process _owner;
    private readonly NetworkNamespace _network;

    private Sandbox(Process owner) => (_owner, _network) = (owner, new NetworkNamespace(owner.Id));

    /// <summary>The id of the process that owns the network namespace.</summary>
    public int ProcessId => _owner.Id;

    public static async Task<Sandbox> CreateAsync()
    {
        string[] namespaces = ["--net", "--pid", "--mount-proc", "--uts", "--ipc", "--fork", "--kill-child"];
        Process owner = Process.Start(Redirect(new ProcessStartInfo("unshare", [.. namespaces, "sh", "-c", "echo created; exec cat"])))!;
        if (await owner.StandardOutput.ReadLineAsync() is not null)
            return new Sandbox(owner);
        using (owner)
            throw new InvalidOperationException($"Hosts need Linux and root: {await owner.StandardError.ReadToEndAsync()}");
    }

    /// <summary>Starts a program in the sandbox, with all three standard streams redirected.</summary>
    public Process Start(IEnumerable<string> command, IReadOnlyDictionary<string, string>? environment = null)
    {
        string processes = $"--pid=/proc/{ProcessId}/ns/pid_for_children";
        ProcessStartInfo start = new("nsenter", ["--target", $"{ProcessId}", "--net", "--mount", "--uts", "--ipc", processes, .. command]);
        start.Environment["PATH"] += $":{SearchPath}";
        // Proxies are not reachable from the sandbox.
        string[] proxies = [.. start.Environment.Keys.Where(static name => name.EndsWith("_proxy", StringComparison.OrdinalIgnoreCase))];
        foreach (string proxy in proxies)
            start.Environment.Remove(proxy);
        foreach ((string name, string value) in environment ?? new Dictionary<string, string>())
            start.Environment[name] = value;
        return Process.Start(Redirect(start))!;
    }

    /// <summary>Runs a bash script in the sandbox. The script stops at the first command that fails.</summary>
    public async Task<ShellResult> TryRunAsync(string script, IReadOnlyDictionary<string, string>? environment = null)
    {
        using Process shell = Start(["bash", "-e", "-o", "pipefail", "-c", script], environment);
        shell.StandardInput.Close();
        Task<string> output = shell.StandardOutput.ReadToEndAsync(), errors = shell.StandardError.ReadToEndAsync();
        await shell.WaitForExitAsync();
        return new ShellResult(shell.ExitCode, await output, await errors);
    }

    /// <summary>Runs a script that must succeed, and returns its output.</summary>
    public async Task<string> RunAsync(string script, IReadOnlyDictionary<string, string>? environment = null)
    {
        ShellResult result = await TryRunAsync(script, environment);
        return result.ExitCode == 0
            ? result.Output
            : throw new InvalidOperationException($"Exit code {result.ExitCode} from: {script}\n{result.Output}{result.Errors}");
    }

    /// <summary>Creates a TCP socket in the sandbox's network namespace. The socket can then be used from any thread.</summary>
    public Socket CreateSocket() => _network.CreateSocket();

    public async ValueTask DisposeAsync()
    {
        _owner.StandardInput.Close();
        await _owner.WaitForExitAsync();
        _owner.Dispose();
        _network.Dispose();
    }

    private static ProcessStartInfo Redirect(ProcessStartInfo start)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        return start;
    }
}

/// <summary>The exit code and output of a shell script.</summary>
public sealed record ShellResult(int ExitCode, string Output, string Errors);
