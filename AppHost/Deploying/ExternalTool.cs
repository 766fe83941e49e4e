using System.ComponentModel;
using System.Diagnostics;

namespace Walrus.AppHost.Deploying;

/// <summary>A program on the PATH, with the arguments that are passed to every call.</summary>
internal sealed class ExternalTool(string program, string[] common, CancellationToken cancellationToken)
{
    /// <summary>Runs the program, and returns its output.</summary>
    /// <param name="failure">The message to show if the call fails. The program's error output is appended.</param>
    /// <param name="arguments">The arguments. They must not contain secrets, because other users can see them.</param>
    /// <param name="input">The text to write to standard input.</param>
    /// <exception cref="DistributedApplicationException">The program is missing or failed.</exception>
    public async Task<string> RunAsync(string failure, string[] arguments, string input = "")
    {
        using Process process = Start(arguments);
        await using CancellationTokenRegistration stop = cancellationToken.Register(() => process.Kill(entireProcessTree: true));
        Task<string> output = process.StandardOutput.ReadToEndAsync(cancellationToken);
        Task<string> errors = process.StandardError.ReadToEndAsync(cancellationToken);
        bool hasTakenInput = await TryWriteAsync(process.StandardInput, input);
        await process.WaitForExitAsync(cancellationToken);
        if (process.ExitCode == 0 && hasTakenInput)
            return await output;
        string report = string.IsNullOrWhiteSpace(await errors) ? await output : await errors;
        throw new DistributedApplicationException($"{failure} {program} reported: {Summarize(report)}");
    }

    private Process Start(string[] arguments)
    {
        ProcessStartInfo start = new(program, [.. common, .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception exception)
        {
            throw new DistributedApplicationException($"Cannot start {program}. Install it, and add it to the PATH.", exception);
        }
    }

    private static async Task<bool> TryWriteAsync(StreamWriter pipe, string input)
    {
        try
        {
            await using (pipe)
                await pipe.WriteAsync(input);
            return true;
        }
        catch (IOException)
        {
            // The program exited early, and its own error output explains why.
            return false;
        }
    }

    /// <summary>Joins the first lines of the output, without MSBuild's file names and stack traces.</summary>
    private static string Summarize(string report)
    {
        IEnumerable<string> lines =
            from line in report.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            where !line.Contains("   at ", StringComparison.Ordinal)
            select line.Split("): error ", 2)[^1];
        return string.Join(' ', lines.Distinct().Take(4));
    }
}
