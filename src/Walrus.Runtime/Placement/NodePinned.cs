using Orleans.Placement;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.Runtime.Placement;
using Walrus.Runtime.Contracts;

namespace Walrus.Runtime.Placement;

/// <summary>Places a grain on the silo that hosts the storage node named in its key. See <see cref="NodePinnedDirector"/>.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class NodePinnedAttribute() : PlacementAttribute(NodePinned.Singleton);

/// <summary>A strategy that places grains by storage node. The node's name is the grain key up to the last slash.</summary>
[GenerateSerializer, Immutable, SuppressReferenceTracking, Alias("walrus.node-pinned")]
internal sealed class NodePinned : PlacementStrategy
{
    /// <summary>The silo metadata key for the comma-separated names of the storage nodes that the silo hosts.</summary>
    public const string MetadataKey = "nodes";

    internal static readonly NodePinned Singleton = new();
}

/// <summary>
/// Finds the silo whose metadata lists the node. If there is none, the call fails immediately, because storing a sliver on another node's
/// disk would be worse than not storing it.
/// </summary>
internal sealed class NodePinnedDirector(ISiloMetadataCache metadata) : IPlacementDirector
{
    public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        string node = NodeOf(target.GrainIdentity);
        foreach (SiloAddress silo in context.GetCompatibleSilos(target))
        {
            if (ClusterNodes.IsHostedBy(metadata, silo, node))
                return Task.FromResult(silo);
        }

        throw new NodeUnavailableException(node);
    }

    private static string NodeOf(GrainId grain)
    {
        string key = grain.Key.ToString()!;
        int slash = key.LastIndexOf('/');
        return slash < 0 ? key : key[..slash];
    }
}
