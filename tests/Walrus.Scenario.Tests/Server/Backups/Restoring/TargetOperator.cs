using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Backups.Targets;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Process;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Backups.Restoring;

/// <summary>Runs <c>backup --to</c> and <c>restore --from</c> in this process, together with the server that a restore starts.</summary>
internal sealed record TargetOperator(string Target, string KeyFile)
{
    /// <summary>The environment of the command and of its server.</summary>
    public Dictionary<string, string> Settings { get; init; } = [];

    public IDiskHardware? Hardware { get; init; }

    public TimeProvider? Clock { get; init; }

    /// <summary>Runs after the archive has been restored, before the server starts.</summary>
    public Action? BeforeStart { get; init; }

    /// <summary>Runs once the server has started. The command then waits for the server to stop.</summary>
    public Func<HostedServer, Task>? Meanwhile { get; init; }

    /// <summary>Stops a server as Ctrl-C would.</summary>
    public static void Interrupt(HostedServer server) => server.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

    /// <summary>Creates the key and the target, and takes the first backup.</summary>
    public async Task<CommandRun> BackUpAsync(params string[] options)
    {
        BackupKey.Generate(KeyFile);
        CommandRun run = await TryBackUpAsync(["--init", .. options]);
        Assert.True(run.ExitCode == 0, run.Error);
        return run;
    }

    public Task<CommandRun> TryBackUpAsync(params string[] options) =>
        InvokeAsync(["backup", "--to", Target, BackupKey.Option, KeyFile, .. options]);

    public Task<CommandRun> TryPruneAsync(params string[] options) =>
        InvokeAsync(["backup", "prune", "--in", Target, BackupKey.Option, KeyFile, "--keep", "1h", .. options]);

    public Task<CommandRun> TryRestoreAsync(params string[] options) =>
        InvokeAsync(["restore", "--from", Target, BackupKey.Option, KeyFile, .. options]);

    public async Task<CommandRun> RestoreAsync(params string[] options)
    {
        CommandRun run = await TryRestoreAsync(options);
        Assert.True(run.ExitCode == 0, run.Error);
        return run;
    }

    private async Task<CommandRun> InvokeAsync(string[] arguments)
    {
        using StringWriter output = new(), error = new();
        ExceptionDispatchInfo? failure = null;
        BackupCommands commands = new(output, error, () => new ConfigurationBuilder().AddInMemoryCollection(Settings!))
        {
            RunServer = async (start, addServices) =>
            {
                // The command would turn a failed assertion into one line of its output.
                if (await Record.ExceptionAsync(() => RunServerAsync(start, addServices, error)) is { } exception)
                    failure = ExceptionDispatchInfo.Capture(exception);
            },
        };
        int code = await commands.InvokeAsync(arguments);
        failure?.Throw();
        return new CommandRun(code, output.ToString(), error.ToString());
    }

    private async Task RunServerAsync(ServerStart start, Action<IServiceCollection> addServices, StringWriter said)
    {
        BeforeStart?.Invoke();
        await using HostedServer server = await HostedServer.StartAsync(start, Settings, addServices, Clock, Hardware);
        CancellationToken stopping = server.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        await (Meanwhile?.Invoke(server) ?? Task.CompletedTask);
        await Until("the restore has ended", () => stopping.IsCancellationRequested, said.ToString);
    }
}
