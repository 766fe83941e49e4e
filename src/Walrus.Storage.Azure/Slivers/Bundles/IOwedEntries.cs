using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers.Bundles;

/// <summary>What the ledger says that a node must hold. A store asks this before it frees bytes, because its index may be wrong.</summary>
internal interface IOwedEntries
{
    /// <summary>Returns false if the ledger cannot answer now.</summary>
    Task<bool> TryCatchUpAsync(CancellationToken cancellationToken);

    /// <summary>Whether the blob has neither ended nor been deleted.</summary>
    bool IsLive(BlobId blob);

    /// <summary>Whether the node owns the shard, or must keep it for a later owner.</summary>
    bool IsOwed(ShardIndex shard);
}
