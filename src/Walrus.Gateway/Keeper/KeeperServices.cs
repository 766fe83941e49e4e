using Microsoft.Extensions.DependencyInjection;
using Walrus.Evm.Chains;
using Walrus.Gateway.Evm;
using Walrus.Gateway.Keeper.Indexing;
using Walrus.Gateway.Keeper.Watching;
using Walrus.Gateway.Keeper.Work;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Gateway.Keeper;

/// <summary>Adds a keeper to a process that has a gateway.</summary>
internal static class KeeperServices
{
    public static void AddKeeper(this IServiceCollection services, KeeperDependencies parts)
    {
        services.AddSingleton(parts).AddSingleton(parts.Settings);
        services.AddSingleton(provider => new Chain(parts.Settings.Chain, parts.Settings.Timeout)
        {
            Clock = provider.GetRequiredService<NetworkClock>(),
            // The jobs have their own backoff. One retry is enough for a round to get past a per-second rate limit.
            RetryPauses = [TimeSpan.FromSeconds(Math.Min(parts.Settings.Period.TotalSeconds, 2))],
        });
        services.AddSingleton<EndowmentReader>().AddSingleton<PaymentCosts>();
        services.AddSingleton<IndexFolder>().AddSingleton<StagedBlobs>().AddSingleton<EscrowIndex>().AddSingleton<KeeperBlobs>();
        services.AddSingleton<ChainMonitor>().AddSingleton<Planner>().AddSingleton<LightClientMaintenance>();
        services.AddSingleton<KeeperHealth>().AddSingleton<KeeperMetrics>().AddSingleton<IKeeperService, KeeperService>();
        services.AddSingleton<FailureLog>().AddSingleton<IOutlookSource, KeeperOutlook>();
        services.AddJob<ServerCheck>().AddJob<EscrowMonitor>().AddJob<KeeperDriver>().AddJob<OrderStorer>().AddJob<EndowmentRenewer>();
    }
}
