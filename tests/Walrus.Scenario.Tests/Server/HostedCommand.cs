using Walrus.Cli;
using Walrus.Cli.Output;

namespace Walrus.Server.Tests;

/// <summary>Runs the <c>walrus</c> command inside the test process. A separate process would spend a second on JIT compilation.</summary>
internal static class HostedCommand
{
    /// <summary>Runs a command on a dedicated thread, because the command blocks.</summary>
    public static Task<CommandRun> RunAsync(params string[] arguments) =>
        Task.Factory.StartNew(() => Run(arguments), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public static async Task<string> OutputAsync(params string[] arguments)
    {
        CommandRun run = await RunAsync(arguments);
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out;
    }

    private static CommandRun Run(string[] arguments)
    {
        using StringWriter output = new(), error = new();
        using CommandConsole console = new(output, error, errorIsTerminal: false, TimeProvider.System);
        int exitCode = CommandLine.Run(arguments, console);
        return new CommandRun(exitCode, output.ToString(), error.ToString());
    }
}
