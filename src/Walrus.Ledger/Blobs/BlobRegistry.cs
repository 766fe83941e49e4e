using Walrus.Core.Identifiers;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Expiry;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Blobs;

/// <summary>Maintains the <c>BlobInfo</c> of each blob id in the ledger state.</summary>
internal static class BlobRegistry
{
    /// <summary>Returns a blob's entry without any copies that have ended, or null if nothing else is known about the blob.</summary>
    public static BlobInfo? Find(LedgerState state, BlobId blob) =>
        state.Blobs.Find(blob) is { } stored && ExpiryRules.WithoutEnded(state, stored) is { IsEmpty: false } live ? live : null;

    /// <summary>Returns a blob's entry, or an empty entry if the blob is unknown.</summary>
    public static BlobInfo Get(LedgerState state, BlobId blob) => Find(state, blob) ?? new BlobInfo(blob);

    /// <summary>Returns a blob's entry, and throws if the blob is denied and may not be registered.</summary>
    /// <exception cref="LedgerException"><c>EBlobDenied</c>.</exception>
    public static BlobInfo GetAllowed(LedgerState state, BlobId blob)
    {
        BlobInfo info = Get(state, blob);
        LedgerException.Require(info.Denied is null, Reason.EBlobDenied);
        return info;
    }

    /// <summary>Enumerates the existing objects of a blob, including objects inside shared blobs and pools.</summary>
    public static IEnumerable<(ulong Size, BlobAttributes? Attributes)> Registrations(LedgerState state, BlobInfo blob)
    {
        foreach (ObjectId id in blob.Objects.Keys)
        {
            LedgerObject? item = state.Objects.Find(state.FindShared(id) ?? id);
            if ((item is SharedBlob shared ? shared.Blob : item) is BlobObject copy)
                yield return (copy.Size, copy.Attributes);
        }

        foreach (PooledObjectInfo item in blob.Pooled.Values)
        {
            if ((state.Objects.Find(item.Pool) as StoragePool)?.Blobs.GetValueOrDefault(blob.BlobId) is { } copy)
                yield return (copy.Size, copy.Attributes);
        }
    }

    /// <summary>Returns the unencoded size, or null if all objects were burned before the ledger began to record their sizes.</summary>
    public static ulong? FindSize(LedgerState state, BlobInfo blob) =>
        blob.BurnedSize ?? Registrations(state, blob).Select(static copy => (ulong?)copy.Size).FirstOrDefault();

    public static void Put(LedgerState state, BlobInfo info)
    {
        CertifiedBlobs.Follow(state, state.Blobs.Find(info.BlobId), info);
        if (info.IsEmpty)
            state.Blobs.Remove(info.BlobId);
        else
            state.Blobs.Set(info.BlobId, info);
    }
}
