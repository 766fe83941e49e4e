using System.Collections.Concurrent;
using System.Diagnostics;

namespace Walrus.Support.Servers;

/// <summary>Finds, starts and stops third-party programs.</summary>
internal static class ServerProcess
{
    /// <summary>Returns the path of a program, searching the specified folders and then the PATH.</summary>
    /// <exception cref="FileNotFoundException">The program is not installed. The message explains how to install it.</exception>
    public static string Find(string program, string server, IEnumerable<string> folders) => folders
        .Concat((Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator))
        .Select(folder => Path.Combine(folder, program))
        .FirstOrDefault(File.Exists)
        ?? throw new FileNotFoundException($"{program} is not installed: run ./test, it installs {server}.");

    /// <summary>Runs a program that must succeed, and returns its output.</summary>
    public static Task<string> RunAsync(string program, params string[] arguments) => RunAsync(new ProcessStartInfo(program, arguments));

    /// <inheritdoc cref="RunAsync(string, string[])"/>
    public static async Task<string> RunAsync(ProcessStartInfo start, CancellationToken cancellationToken = default)
    {
        CommandRun run = await CommandRun.OfAsync(start, cancellationToken);
        return run.ExitCode == 0
            ? run.Out
            : throw new InvalidOperationException(
                $"{start.FileName} {string.Join(' ', start.ArgumentList)} ended with {run.ExitCode}: {run.Out}{run.Error}");
    }

    /// <summary>Starts a program, and returns when its output shows that it is listening.</summary>
    public static async Task<Process> StartAsync(string program, string[] arguments, string listens)
    {
        var said = new ConcurrentQueue<string>();
        var ready = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        var process = new Process
        {
            StartInfo = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true },
        };
        process.OutputDataReceived += (_, line) => Hear(line.Data);
        process.ErrorDataReceived += (_, line) => Hear(line.Data ?? "");
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        if (await ready.Task)
            return process;
        await process.WaitForExitAsync();
        throw new InvalidOperationException($"{program} ended with {process.ExitCode}: {string.Join('\n', said)}");

        void Hear(string? line)
        {
            said.Enqueue(line ?? "");
            if (line is null)
                ready.TrySetResult(false);
            else if (line.Contains(listens, StringComparison.Ordinal))
                ready.TrySetResult(true);
        }
    }

    /// <summary>Kills a process and its children immediately, as a crash would.</summary>
    public static async Task KillAsync(Process process)
    {
        process.Kill(entireProcessTree: true);
        await process.WaitForExitAsync();
        process.Dispose();
    }
}
