using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Client.Transfer;
using Walrus.Client.Work;
using Walrus.Grains;
using Walrus.Grains.Challenges;
using Walrus.Grains.Nodes;
using Walrus.Grains.Nodes.Shards;

namespace Walrus.Node;

/// <summary>Registers the services of storage nodes.</summary>
internal static class NodeServices
{
    /// <summary>
    /// Adds healing, shard transfers and challenge answers. <see cref="ActorExtensions.AddWalrusActors"/> calls this by name.
    /// </summary>
    public static void Register(IServiceCollection services)
    {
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
    }
}
