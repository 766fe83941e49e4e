using Walrus.Ledger.Releases;
using Walrus.Runtime.Placement;
using Walrus.S3.Catalog;

namespace Walrus.S3.Maintenance;

/// <summary>Tells whether a gateway of the previous release may still share S3's database.</summary>
internal sealed class UpgradeGate(ISqlEngine engine, ISiloStatusOracle silos, ClusterRelease release)
{
    private static readonly Release Needed = new(2, 0);

    public static string Advice { get; } = $"This needs release {Needed} in every process of the cluster. Finish the upgrade.";

    public bool IsOpen => !engine.IsRemote || (silos.CurrentStatus == SiloStatus.Active && release.IsAtLeast(Needed));
}
