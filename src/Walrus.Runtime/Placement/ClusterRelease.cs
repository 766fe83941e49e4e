using Orleans.Runtime.MembershipService.SiloMetadata;
using Walrus.Ledger.Releases;

namespace Walrus.Runtime.Placement;

/// <summary>The releases that the processes of this cluster run.</summary>
internal sealed class ClusterRelease(ISiloStatusOracle silos, ISiloMetadataCache metadata)
{
    /// <summary>The silo metadata key for the silo's release. Release 1.0 does not set it.</summary>
    public const string MetadataKey = "walrus.release";

    /// <summary>
    /// Whether all active silos run the given release or a later one. A silo whose metadata has not arrived yet is assumed to be older.
    /// </summary>
    public bool IsAtLeast(Release release) => silos.GetApproximateSiloStatuses(onlyActive: true).Keys
        .Where(silo => !silo.Equals(silos.SiloAddress))
        .All(silo => Release.Parse(metadata.GetSiloMetadata(silo).Metadata.GetValueOrDefault(MetadataKey)) >= release);
}
