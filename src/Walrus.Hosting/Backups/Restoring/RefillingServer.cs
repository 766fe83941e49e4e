using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Walrus.Client.Files;
using Walrus.Hosting.Backups.Targets;
using Walrus.Hosting.Options;
using Walrus.Hosting.Process;
using Walrus.Hosting.S3;
using Walrus.Hosting.Serving;

namespace Walrus.Hosting.Backups.Restoring;

/// <summary>Runs a server in this process until it stops. The server itself prints why it has failed.</summary>
internal delegate Task RunServer(ServerStart start, Action<IServiceCollection> addServices);

/// <summary>
/// The second half of <c>walrus restore --from</c>: it starts the restored server, prints the progress of its <see cref="RefillJob"/>, and
/// stops it once that has ended.
/// </summary>
/// <param name="given">The server options of the command line, by name.</param>
internal sealed class RefillingServer(TargetRestore restore, IReadOnlyDictionary<string, string> given, ProgressLog progress)
{
    private static readonly TimeSpan ReportPeriod = TimeSpan.FromSeconds(1);

    /// <summary>Returns false if the server has stopped before the job has ended.</summary>
    public async Task<bool> RunAsync(RunServer run, BackupKey key)
    {
        Task<bool> hasEnded = Task.FromResult(false);
        progress.Report($"Starting the server", CancellationToken.None);
        await run(new ServerStart(ReadOptions, Announce), AddServices);
        return await hasEnded;

        // Standard output has only the command's result, which a script may parse.
        void AddServices(IServiceCollection services) => services.AddSingleton(key)
            .Configure<ConsoleLoggerOptions>(static log => log.LogToStandardErrorThreshold = LogLevel.Trace);

        Task Announce(ServerProcess process, IServiceProvider services)
        {
            if (services.GetService<S3Host>()?.Url is { } s3)
                progress.Tell($"S3 is at {s3.ToString().TrimEnd('/')}. It answers 503 for the objects that are not back yet.");
            hasEnded = FollowAsync(services.GetService<RefillJob>(), services.GetRequiredService<IHostApplicationLifetime>());
            return Task.CompletedTask;
        }
    }

    private ServerOptions ReadOptions(IConfigurationManager configuration)
    {
        ServerOptions restored = restore.Options;
        Dictionary<string, string> options = new(given) { [OptionTable.Data.Option.Name] = restored.DataFolder! };
        if (!restored.IsCluster && new ServedFolder(restored.DataFolder!).HasSettings)
        {
            options.Remove(OptionTable.Disks.Option.Name);
            return new ServePlan(new ServeRequest([.. restored.Disks ?? []], options), configuration, TimeProvider.System).Make();
        }

        if (restore.Secret is { } secret)
            options[OptionTable.ClusterSecret.Option.Name] = secret;

        // With the default roles, this process would join the cluster as a further node.
        if (restored is { ClusterSecret: not null, Roles: ServerRoles.All, HostsOneNode: false })
            options[OptionTable.Roles.Option.Name] = "gateway,s3";
        configuration.AddInMemoryCollection(
            from option in ServerOption.All
            where options.ContainsKey(option.Name)
            select KeyValuePair.Create(option.Key, (string?)options[option.Name]));
        return ServerOptions.From(configuration);
    }

    /// <param name="job">Null if the server has restarted by itself after the job had ended.</param>
    private async Task<bool> FollowAsync(RefillJob? job, IHostApplicationLifetime lifetime)
    {
        CancellationToken stopping = lifetime.ApplicationStopping;
        while (job is { Ended.IsCompleted: false })
        {
            if (stopping.IsCancellationRequested)
                return false;
            progress.Report($"Restored {job.Progress ?? "no blobs yet"}{(job.Obstacle is { } cause ? $". {cause}" : "")}", default);
            await job.Ended.WaitAsync(ReportPeriod, TimeProvider.System, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        progress.Report($"Stopping the server", CancellationToken.None);
        lifetime.StopApplication();
        return true;
    }
}
