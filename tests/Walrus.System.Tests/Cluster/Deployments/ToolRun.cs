using System.Diagnostics;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>Runs an external tool and captures its exit code and output.</summary>
internal sealed record ToolRun(int ExitCode, string Output, string Error)
{
    public static async Task<ToolRun> OfAsync(string program, params string[] arguments)
    {
        ProcessTextOutput run = await Process.RunAndCaptureTextAsync(program, arguments);
        return new ToolRun(run.ExitStatus.ExitCode, run.StandardOutput, run.StandardError);
    }
}
