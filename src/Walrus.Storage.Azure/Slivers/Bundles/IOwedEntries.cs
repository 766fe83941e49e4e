using Walrus.Core.Identifiers;

namespace Walrus.Storage.Azure.Slivers.Bundles;

/// <summary>
/// The entries that the ledger requires a node to hold. A store checks this before freeing space, because its index may be wrong.
/// </summary>
internal interface IOwedEntries
{
    /// <summary>Catches up with the ledger. Returns false if the ledger is currently unavailable.</summary>
    Task<bool> TryCatchUpAsync(CancellationToken cancellationToken);

    /// <summary>Whether the blob has neither expired nor been deleted.</summary>
    bool IsLive(BlobId blob);

    /// <summary>Whether the node owns the shard, or must keep it for a later owner.</summary>
    bool IsOwed(ShardIndex shard);
}
