using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Scenario.Tests.Server.Recovery;

internal static class RecoveryChecks
{
    /// <summary>Runs <c>backup</c> or <c>restore</c> in this process.</summary>
    public static async Task<CommandRun> RunAsync(IEnumerable<string> arguments, Dictionary<string, string>? settings = null)
    {
        using StringWriter output = new(), error = new();
        var values = (settings ?? []).Select(static pair => KeyValuePair.Create(pair.Key, (string?)pair.Value));
        BackupCommands commands = new(output, error, () => new ConfigurationBuilder().AddInMemoryCollection(values));
        return new CommandRun(await commands.InvokeAsync([.. arguments]), output.ToString(), error.ToString());
    }

    public static CommandRun Succeeded(this CommandRun run)
    {
        Assert.True(run.ExitCode == 0, run.Error);
        return run;
    }

    public static void WasRefused(this CommandRun run, string reason, int exitCode = 1)
    {
        Assert.True(run.Error.Contains(reason, StringComparison.Ordinal), $"Expected '{reason}' in: {run.Error}");
        Assert.Equal(exitCode, run.ExitCode);
    }

    public static JobRunner Job(this IServiceProvider server, string name) =>
        server.GetServices<IHostedService>().OfType<JobRunner>().Single(runner => runner.Job.Options.Name == name);

    /// <summary>Waits until the given number of recovery copies contain every change that was acknowledged before this call.</summary>
    public static async Task WaitForCopiesAsync(this IServiceProvider server, int count)
    {
        long now = server.GetRequiredService<NetworkClock>().Underlying.GetTimestamp();
        RecoveryCopies copies = server.GetRequiredService<RecoveryCopies>();
        await Until(
            $"{count} copies are current",
            () => copies.ListCurrent().Count(copy => copy.Reached?.Timestamp > now) >= count,
            () => $"{copies.Progress}. {copies.ExplainTrouble()} {server.GetRequiredService<RecoveryPoints>().NamesFailure}");
    }
}
