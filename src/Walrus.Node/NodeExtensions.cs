using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Client.Transfer;
using Walrus.Client.Work;
using Walrus.Grains;
using Walrus.Grains.Challenges;
using Walrus.Grains.Nodes;
using Walrus.Grains.Nodes.Shards;
using Walrus.Grains.Time;

namespace Walrus.Node;

/// <summary>Registers the services of storage nodes.</summary>
public static class NodeExtensions
{
    /// <summary>Adds healing, shard transfers and challenge answers for the nodes that were given to <see cref="ActorExtensions.AddWalrusActors"/>.</summary>
    public static IServiceCollection AddWalrusStorageNodes(this IServiceCollection services)
    {
        services.AddSingleton<RecoveryTally>();
        services.AddSingleton(static provider => new SliverRecoverer(
            provider.GetRequiredService<StorageNodeClients>(),
            provider.GetRequiredService<BoundedWork>(),
            provider.GetRequiredService<NetworkClock>().Underlying,
            provider.GetRequiredService<RecoveryTally>(),
            observer: provider.GetRequiredService<PeerObservations>()));
        services.AddSingleton<SymbolRecovery>();
        services.AddSingleton(static provider =>
            ActivatorUtilities.CreateInstance<WholeBlobRebuild>(provider, provider.GetRequiredService<ActorParts>().SpoolFolder));
        services.AddSingleton<InconsistencyReporter>();
        services.AddSingleton<BlobRebuilder>();
        services.AddSingleton<NodeHealers>();

        services.AddSingleton(static provider => new ShardTransfer(
            provider.GetRequiredService<StorageNodeClients>(),
            provider.GetRequiredService<BoundedWork>(),
            provider.GetRequiredService<RecoveryTally>(),
            provider.GetRequiredService<PeerObservations>()));
        services.AddSingleton<ShardIntakes>();

        services.AddSingleton<ChallengeMembers>();
        services.AddHostedService<NodeDriver>();
        return services;
    }
}
