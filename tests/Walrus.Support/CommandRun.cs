using System.Diagnostics;

namespace Walrus.Support;

/// <summary>Runs a program in a separate process, as a user would, and captures the result.</summary>
internal sealed record CommandRun(int ExitCode, string Out, string Error)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>Runs the <c>walrus</c> command.</summary>
    public static Task<CommandRun> OfAsync(params string[] arguments) => OfAsync(new Dictionary<string, string>(), arguments);

    /// <summary>Runs the <c>walrus</c> command with these variables.</summary>
    public static async Task<CommandRun> OfAsync(IReadOnlyDictionary<string, string> environment, params string[] arguments)
    {
        ProcessStartInfo start = new("dotnet", [Path.Combine(AppContext.BaseDirectory, "walrus.dll"), .. arguments]);
        foreach ((string name, string value) in environment)
            start.Environment[name] = value;
        using CancellationTokenSource limit = new(Limit);
        return await OfAsync(start, limit.Token);
    }

    /// <summary>Runs any program. Cancellation kills it.</summary>
    public static async Task<CommandRun> OfAsync(ProcessStartInfo start, CancellationToken cancellationToken = default)
    {
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        ProcessTextOutput run = await Process.RunAndCaptureTextAsync(start, cancellationToken);
        return new CommandRun(run.ExitStatus.ExitCode, run.StandardOutput, run.StandardError);
    }
}
