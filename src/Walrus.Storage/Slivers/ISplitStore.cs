namespace Walrus.Storage.Slivers;

/// <summary>A store that consists of one child store per disk. Expiry, audits and scrubs run on each child store.</summary>
internal interface ISplitStore
{
    /// <summary>The stores that are currently usable. Stores on missing or failed disks are excluded.</summary>
    IReadOnlyList<ISliverStore> Parts { get; }
}

internal static class SplitStores
{
    /// <summary>Returns the child stores, or the store itself if it is not split.</summary>
    public static IReadOnlyList<ISliverStore> ListParts(this ISliverStore store) => store is ISplitStore split ? split.Parts : [store];
}
