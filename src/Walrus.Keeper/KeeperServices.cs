using Microsoft.Extensions.DependencyInjection;
using Walrus.Evm.Chains;
using Walrus.Gateway.Evm;
using Walrus.Grains.Jobs;
using Walrus.Grains.Outlook;
using Walrus.Keeper.Books;
using Walrus.Keeper.Watching;
using Walrus.Keeper.Work;

namespace Walrus.Keeper;

/// <summary>Adds a keeper to a process that has a gateway.</summary>
internal static class KeeperServices
{
    public static void AddKeeper(this IServiceCollection services, KeeperParts parts)
    {
        services.AddSingleton(parts).AddSingleton(parts.Settings);
        services.AddSingleton(_ => new Chain(parts.Settings.Chain, parts.Settings.Timeout));
        services.AddSingleton<BookFolder>().AddSingleton<StagedBlobs>().AddSingleton<EscrowBook>().AddSingleton<KeeperBlobs>();
        services.AddSingleton<ChainWatch>().AddSingleton<Planner>().AddSingleton<LightClientUpkeep>();
        services.AddSingleton<KeeperHealth>().AddSingleton<KeeperMetrics>().AddSingleton<IKeeperDesk, KeeperDesk>();
        services.AddSingleton<FailureLog>().AddSingleton<IOutlookSource, KeeperOutlook>();
        services.AddJob<KeeperDriver>().AddJob<OrderStorer>().AddJob<EndowmentRenewer>();
    }
}
