using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.Jobs;

internal static class JobServices
{
    /// <summary>
    /// Registers a job as a singleton, unless it is already registered, and adds a runner for it. A job with startup or shutdown work also
    /// implements <see cref="IHostedService"/>, and is then started before its first step and stopped after its last.
    /// </summary>
    public static IServiceCollection AddJob<TJob>(this IServiceCollection services) where TJob : class, IJob
    {
        services.TryAddSingleton<JobRegistry>();
        services.TryAddSingleton<TJob>();
        if (typeof(TJob).IsAssignableTo(typeof(IHostedService)))
            services.AddSingleton(static provider => (IHostedService)provider.GetRequiredService<TJob>());
        return services.AddSingleton<IHostedService>(static provider => provider.CreateRunner(provider.GetRequiredService<TJob>()));
    }

    /// <summary>
    /// Creates a runner for a job. The runner reports the job's status and health to the registries in the given service provider. The
    /// caller starts and stops the runner.
    /// </summary>
    public static JobRunner CreateRunner<TJob>(this IServiceProvider services, TJob job) where TJob : class, IJob
    {
        TimeProvider time = services.GetRequiredService<NetworkClock>().Underlying;
        ILogger logger = services.GetRequiredService<ILogger<TJob>>();
        JobRunner runner = new(job, services.GetService<JobRegistry>(), services.GetService<HealthRegistry>(), time, logger)
        {
            Replica = job.Options.NeedsLedger ? services.GetRequiredService<LedgerReplica>() : null,
        };
        if (job.Options.RunsBeforeClockMoves)
            services.GetRequiredService<ClockDriver>().BeforeAdvance.Enqueue(runner.SettleAsync);
        if (job.Options.RunsAfterClockStep)
            services.GetRequiredService<ClockDriver>().AfterStep.Enqueue(runner.SettleAsync);
        return runner;
    }
}
