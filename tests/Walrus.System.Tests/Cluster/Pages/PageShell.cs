using System.Diagnostics;
using System.Text;

namespace Walrus.System.Tests.Cluster.Pages;

/// <summary>
/// Simulates a shell into which a reader pastes the code blocks of a page. It exits at the first command that fails. The page's ports and
/// folders are replaced with the test's.
/// </summary>
internal sealed class PageShell(IReadOnlyDictionary<string, string> places, IReadOnlyDictionary<string, string> environment)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(8);

    private readonly StringBuilder _script = new("""
        set -emx
        trap 'jobs -p | xargs -r kill -9' EXIT
        # Every program that was started in the background ends well when it is asked to.
        stop() { for job in $(jobs -p); do kill $job; wait $job; done; }

        """);

    public void Paste(string commands) =>
        _script.Append(places.Aggregate(commands, static (text, place) => text.Replace(place.Key, place.Value, StringComparison.Ordinal)));

    /// <summary>Runs everything that was pasted.</summary>
    public async Task RunAsync()
    {
        ProcessStartInfo start = new("bash")
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Repository.Root,
        };
        start.ArgumentList.Add("-c");
        start.ArgumentList.Add(_script.ToString());
        foreach ((string name, string value) in environment)
            start.Environment[name] = value;
        StringBuilder said = new();
        using Process shell = new() { StartInfo = start };
        shell.OutputDataReceived += (_, line) => Hear(line.Data);
        shell.ErrorDataReceived += (_, line) => Hear(line.Data);
        shell.Start();
        shell.BeginOutputReadLine();
        shell.BeginErrorReadLine();
        using CancellationTokenSource limit = new(Limit);
        try
        {
            await shell.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            lock (said)
                Assert.Fail($"The commands did not end within {Limit}:\n{said}");
        }
        finally
        {
            if (!shell.HasExited)
                shell.Kill(entireProcessTree: true);
        }

        Assert.True(shell.ExitCode == 0, $"A command failed, the last one here:\n{said}");

        void Hear(string? line)
        {
            lock (said)
                said.Append(line).Append('\n');
        }
    }
}
