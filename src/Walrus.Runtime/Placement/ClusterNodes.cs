using Orleans.Runtime.MembershipService.SiloMetadata;

namespace Walrus.Runtime.Placement;

/// <summary>
/// Tracks which storage nodes are currently hosted by this cluster's silos. Nodes that are down or in another cluster have no grains here,
/// and can be reached only over HTTP.
/// </summary>
internal sealed class ClusterNodes(ISiloStatusOracle silos, ISiloMetadataCache metadata)
{
    /// <summary>Returns whether an active silo hosts the node with this name.</summary>
    public bool Hosts(string node) => silos.GetApproximateSiloStatuses(onlyActive: true).Keys.Any(silo => IsHostedBy(metadata, silo, node));

    /// <summary>Returns whether this silo's metadata lists the node.</summary>
    public static bool IsHostedBy(ISiloMetadataCache metadata, SiloAddress silo, string node) =>
        metadata.GetSiloMetadata(silo).Metadata.TryGetValue(NodePinned.MetadataKey, out string? names)
        && names.Split(',', StringSplitOptions.TrimEntries).Contains(node, StringComparer.Ordinal);
}
