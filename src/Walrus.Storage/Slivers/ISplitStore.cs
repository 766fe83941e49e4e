namespace Walrus.Storage.Slivers;

/// <summary>A store that consists of others, one on each disk. Expiry, the audit and the scrub work on each of them.</summary>
internal interface ISplitStore
{
    /// <summary>The stores that can be used now. One whose disk is absent or has failed is left out.</summary>
    IReadOnlyList<ISliverStore> Parts { get; }
}

internal static class SplitStores
{
    /// <summary>The parts of a store; the store itself if it has none.</summary>
    public static IReadOnlyList<ISliverStore> ListParts(this ISliverStore store) => store is ISplitStore split ? split.Parts : [store];
}
