using Walrus.Core.Identifiers;
using Walrus.Ledger;

namespace Walrus.Dashboard.Explorer;

/// <summary>One registration of a blob. Several accounts may each own one.</summary>
/// <param name="Account">The object's owner, or null if it is shared.</param>
/// <param name="IsDeletable">Whether the owner may delete it before it expires.</param>
/// <param name="IsPooled">Whether the blob is in a storage pool. The pool's owner then counts as the blob's owner.</param>
internal sealed record BlobOwner(ObjectId Object, Address? Account, bool IsDeletable, bool IsPooled)
{
    /// <summary>Returns the first registrations of a blob and the total count. Call this under the replica's lock.</summary>
    public static (BlobOwner[] First, int Count) Of(LedgerMachine machine, BlobId blob, int max)
    {
        if (machine.FindBlob(blob) is not { } info)
            return ([], 0);
        IEnumerable<BlobOwner> single =
            from item in info.Objects
            select new BlobOwner(item.Key, machine.PeekObject(item.Key)?.Owner, item.Value.Deletable, IsPooled: false);
        IEnumerable<BlobOwner> pooled =
            from item in info.Pooled
            select new BlobOwner(item.Key, machine.FindStoragePool(item.Value.Pool)?.Owner, item.Value.Deletable, IsPooled: true);
        return ([.. single.Concat(pooled).Take(max)], info.Objects.Count + info.Pooled.Count);
    }
}
