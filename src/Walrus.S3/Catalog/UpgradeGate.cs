using Walrus.Grains.Placement;
using Walrus.Ledger.Releases;

namespace Walrus.S3.Catalog;

/// <summary>Decides when the catalog may get the schema of release 1.3, which would stop the writes of any older process.</summary>
internal sealed class UpgradeGate(ISqlEngine engine, ISiloStatusOracle silos, ClusterRelease release)
{
    private static readonly Release Needed = new(1, 3);

    /// <summary>
    /// Whether no older process uses the catalog. SQLite has only one process. In a cluster, a process knows its peers only after it has
    /// joined, and it waits for all of them, because older releases do not announce whether they have the role s3.
    /// </summary>
    public bool IsOpen => !engine.IsRemote || (silos.CurrentStatus == SiloStatus.Active && release.IsAtLeast(Needed));

    public static S3Exception Refuse(string feature) => new(
        409, "UpgradeIncomplete", $"{feature} needs release {Needed} in every process of the cluster. Finish the upgrade, and try again.");
}
