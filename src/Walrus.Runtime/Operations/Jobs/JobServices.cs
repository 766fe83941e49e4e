using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;

namespace Walrus.Grains.Jobs;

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
        return services.AddSingleton<IHostedService>(CreateRunner<TJob>);
    }

    private static JobRunner CreateRunner<TJob>(IServiceProvider services) where TJob : class, IJob
    {
        TJob job = services.GetRequiredService<TJob>();
        JobRunner runner = new(
            job,
            services.GetRequiredService<JobRegistry>(),
            services.GetRequiredService<HealthRegistry>(),
            services.GetRequiredService<NetworkClock>().Underlying,
            services.GetRequiredService<ILogger<TJob>>())
        {
            WaitUntilReady = async stopping =>
            {
                if (job.Options.NeedsLedger)
                    await services.GetRequiredService<LedgerReplica>().WaitForPositionAsync(1, stopping);
            },
        };
        if (job.Options.RunsBeforeClockMoves)
            services.GetRequiredService<ClockDriver>().BeforeAdvance.Enqueue(runner.SettleAsync);
        if (job.Options.RunsAfterClockStep)
            services.GetRequiredService<ClockDriver>().AfterStep.Enqueue(runner.SettleAsync);
        return runner;
    }
}
