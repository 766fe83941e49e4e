using Walrus.Ledger.Releases;
using Walrus.Runtime.Placement;

namespace Walrus.S3.Catalog;

/// <summary>Blocks a feature until all processes that use the catalog have been upgraded to support the feature.</summary>
internal sealed class UpgradeGate(ISqlEngine engine, ISiloStatusOracle silos, ClusterRelease release)
{
    private static readonly Release OfSchema = new(1, 3), OfExtendedKeys = new(1, 4), OfUndo = new(1, 5), OfBalanced = new(1, 5);

    /// <summary>Whether the catalog may be upgraded to the schema of release 1.3. Older processes cannot write to that schema.</summary>
    public bool IsOpen => AllRun(OfSchema);

    public static S3Exception Refuse(string feature) => Refuse(feature, OfSchema);

    /// <summary>Throws unless every gateway supports the access key properties that release 1.4 introduced.</summary>
    public void RequireExtendedKeys()
    {
        if (!AllRun(OfExtendedKeys))
            throw Refuse("A key with a name, a chosen id or secret, several buckets, a policy or an end", OfExtendedKeys);
    }

    /// <summary>Throws unless every gateway knows undo. An older one would let any key delete versions, and drop the setting.</summary>
    public void RequireUndo()
    {
        if (!AllRun(OfUndo))
            throw Refuse("Undo", OfUndo);
    }

    /// <summary>
    /// Throws unless every gateway knows balanced buckets. They need no new tables, and an older process cannot return afterwards, because
    /// it cannot follow a ledger that allows balanced blobs.
    /// </summary>
    public void RequireBalancedBuckets()
    {
        if (!AllRun(OfBalanced))
            throw Refuse("A balanced bucket", OfBalanced);
    }

    private static S3Exception Refuse(string feature, Release needed) => new(
        409, "UpgradeIncomplete", $"{feature} needs release {needed} in every process of the cluster. Finish the upgrade, and try again.");

    /// <summary>
    /// Whether no older process uses the catalog. SQLite has only one process. In a cluster, a process knows its peers only after it has
    /// joined, and it waits for all of them, because older releases do not announce whether they have the role s3.
    /// </summary>
    private bool AllRun(Release needed) => !engine.IsRemote || (silos.CurrentStatus == SiloStatus.Active && release.IsAtLeast(needed));
}
