using Walrus.Dashboard.Views;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;

namespace Walrus.Dashboard.Explorer;

/// <summary>Describes ledger objects in words.</summary>
public static class ObjectWords
{
    /// <summary>One object. A kind that has no words of its own goes by its name.</summary>
    public static Phrase Describe(LedgerObject item) => item switch
    {
        StorageReservation storage => $"{Words.Bytes(storage.Size)} of storage, epochs {storage.Start} to {storage.End.Value - 1}, not used by a blob",
        BlobObject blob => $"blob {blob.BlobId} of {Words.Bytes(blob.Size)}, {(blob.CertifiedEpoch is null ? "not on the nodes yet" : $"until the end of epoch {blob.End.Value - 1}")}",
        SharedBlob shared => $"shared blob {shared.Blob.BlobId} with {Words.Wal(shared.Funds)} to keep it",
        StakedWal { WithdrawEpoch: { } leaves } stake => $"{Words.Wal(stake.Principal)} staked with {stake.Node}, leaving with epoch {leaves}",
        StakedWal stake => $"{Words.Wal(stake.Principal)} staked with {stake.Node}, counted from epoch {stake.ActivationEpoch} on",
        StoragePool pool => $"storage pool with {Words.Count(pool.Blobs.Count, "blob")}, {Words.Bytes(pool.UsedBytes)} of {Words.Bytes(pool.Storage.Size)} used",
        BlobBucketCapability capability => $"the right to change bucket {capability.Bucket}",
        Capability { Role: CapabilityRole.EmergencyUpgrade } => $"the right to accept code without votes",
        Capability => $"the right to set subsidies",
        null => throw new ArgumentNullException(nameof(item)),
        _ => $"{Names.Spaced(item.GetType().Name)}",
    };
}
