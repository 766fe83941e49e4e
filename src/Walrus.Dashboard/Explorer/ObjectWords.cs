using Walrus.Dashboard.Views;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Publishing;

namespace Walrus.Dashboard.Explorer;

/// <summary>Describes ledger objects in words.</summary>
internal static class ObjectWords
{
    /// <summary>Describes an object. An object without a specific description is shown by its type name.</summary>
    public static Phrase Describe(LedgerObject item) => item switch
    {
        StorageReservation storage =>
            $"{Words.Bytes(storage.Size)} of unused storage, from epoch {storage.Start} until epoch {storage.End}",
        BlobObject blob when SitePointer.Of(blob.Attributes) is { } site =>
            $"Site {site.Name ?? "without a name"}, which shows collection {site.Collection}",
        BlobObject { CertifiedEpoch: null } blob => $"Blob {blob.BlobId} of {Words.Bytes(blob.Size)}, not certified yet",
        BlobObject blob when FileLabel.Of(blob.Attributes).Type is PublishedObjects.RootType =>
            $"Root of collection {blob.BlobId}, until epoch {blob.End}",
        BlobObject blob when FileLabel.Of(blob.Attributes).Type is PublishedObjects.PartType =>
            $"Part {blob.BlobId} of a collection, until epoch {blob.End}",
        BlobObject blob => $"Blob {blob.BlobId} of {Words.Bytes(blob.Size)}, until epoch {blob.End}",
        SharedBlob shared => $"Shared blob {shared.Blob.BlobId}, funded with {Words.Wal(shared.Funds)}",
        StakedWal { WithdrawEpoch: { } leaves } stake =>
            $"{Words.Wal(stake.Principal)} staked with {stake.Node}, withdrawing in epoch {leaves}",
        StakedWal stake => $"{Words.Wal(stake.Principal)} staked with {stake.Node}, active from epoch {stake.ActivationEpoch}",
        StoragePool pool =>
            $"Storage pool with {Words.Count(pool.Blobs.Count, "blob")}, "
            + $"{Words.Bytes(pool.UsedBytes)} of {Words.Bytes(pool.Storage.Size)} used",
        BlobBucketCapability capability => $"Capability to manage bucket {capability.Bucket}",
        Capability { Role: CapabilityRole.EmergencyUpgrade } => $"Capability for emergency upgrades",
        Capability => $"Capability to set subsidies",
        null => throw new ArgumentNullException(nameof(item)),
        _ => $"{Names.Spaced(item.GetType().Name)}",
    };
}
