using Orleans.Runtime.MembershipService.SiloMetadata;
using Walrus.Ledger.Releases;

namespace Walrus.Grains.Placement;

/// <summary>The releases that the processes of this cluster run.</summary>
internal sealed class ClusterRelease(ISiloStatusOracle silos, ISiloMetadataCache metadata)
{
    /// <summary>The entry of a silo's metadata that names its release. Release 1.0 has none.</summary>
    public const string MetadataKey = "walrus.release";

    /// <summary>Whether no active silo runs an earlier release than this one. A silo whose metadata have not arrived might.</summary>
    public bool IsCurrent => silos.GetApproximateSiloStatuses(onlyActive: true).Keys
        .Where(silo => !silo.Equals(silos.SiloAddress))
        .All(silo => Release.Parse(metadata.GetSiloMetadata(silo).Metadata.GetValueOrDefault(MetadataKey)) >= Release.Current);
}
