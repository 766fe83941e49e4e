using Walrus.Cli;
using Walrus.Cli.Output;

namespace Walrus.Scenario.Tests.Server;

/// <summary>Runs the <c>walrus</c> command inside the test process. A separate process would spend a second on JIT compilation.</summary>
internal static class HostedCommand
{
    /// <summary>Runs a command with an empty folder for the user's local data.</summary>
    public static async Task<CommandRun> RunAsync(params string[] arguments)
    {
        using TemporaryFolder data = new();
        return await RunWithDataAsync(data.Path, arguments);
    }

    /// <summary>Runs a command on a dedicated thread, because the command blocks.</summary>
    public static Task<CommandRun> RunWithDataAsync(string data, string[] arguments) =>
        Task.Factory.StartNew(() => Run(data, arguments), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public static async Task<string> OutputAsync(params string[] arguments)
    {
        CommandRun run = await RunAsync(arguments);
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out;
    }

    private static CommandRun Run(string data, string[] arguments)
    {
        using StringWriter output = new(), error = new();
        using CommandConsole console = new(output, error, errorIsTerminal: false, TimeProvider.System) { FindDataFolder = () => data };
        int exitCode = CommandLine.Run(arguments, console);
        return new CommandRun(exitCode, output.ToString(), error.ToString());
    }
}
