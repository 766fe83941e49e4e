using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Publishing;

namespace Walrus.Ledger;

public sealed partial class LedgerMachine
{
    internal PublishedObjects Published => _indexes.Published;

    /// <summary>Null if the object is not a site.</summary>
    internal SitePointer? FindSite(ObjectId id) => SitePointer.Of((FindObject(id) as BlobObject)?.Attributes);

    /// <summary>Who holds a blob, and for how long.</summary>
    internal Holding FindHolding(BlobId blob, Address? owner)
    {
        if (FindBlob(blob) is not { } info || !info.IsCertified(Epoch))
            return new Holding(blob, End: null, PermanentEnd: null, Owned: [], Kept: null);

        BlobObjectInfo[] copies = [.. info.Objects.Values.Where(static copy => copy.CertifiedEpoch is not null)];
        BlobObject[] owned = owner is null
            ? []
            : [.. copies.Select(copy => FindObject(copy.Id)).OfType<BlobObject>().Where(copy => copy.Owner == owner && Fits(copy))];
        SharedBlob? kept = copies
            .Select(copy => _state.FindShared(copy.Id) is { } shared ? FindObject(shared) : null)
            .OfType<SharedBlob>()
            .Where(shared => Keeping.IsKept(shared) && Fits(shared.Blob))
            .MaxBy(Keeping.Of(this).FundedUntil);
        Epoch? end = copies.Length > 0 ? copies.Max(static copy => copy.End) : FindEnd(blob);
        return new Holding(blob, end, info.PermanentCertified?.End, owned, kept);
    }

    /// <summary>The certified permanent copy that ends last, among those that anyone can extend.</summary>
    internal SharedBlob? FindSharedCopy(BlobId blob) => FindBlob(blob)?.Objects.Values
        .Where(copy => copy is { CertifiedEpoch: not null, Deletable: false } && copy.End > Epoch)
        .Select(copy => _state.FindShared(copy.Id) is { } shared ? FindObject(shared) : null)
        .OfType<SharedBlob>()
        .Where(shared => Fits(shared.Blob))
        .MaxBy(static shared => shared.Blob.End);

    /// <summary>A stranger could wrap a blob in a huge reservation, which would eat whatever is paid for it.</summary>
    private bool Fits(BlobObject copy) => Occupancy.Of(_state, copy).EmptyBytes == 0;

    /// <summary>The epoch until which nobody can delete a blob; null if it has no certified permanent copy.</summary>
    internal Epoch? FindPermanentEnd(BlobId blob) =>
        FindBlob(blob) is { IsClosed: false } info && PoolAvailability.LaterEnd(_state, info, info.PermanentCertified?.End) is { } end
        && end > Epoch ? end : null;
}

/// <summary>The certified copies of a blob.</summary>
/// <param name="Blob">The blob.</param>
/// <param name="End">The end of the last copy; null if there is none.</param>
/// <param name="PermanentEnd">The end of the last permanent copy.</param>
/// <param name="Owned">The copies of one account.</param>
/// <param name="Kept">The kept copy whose funds last longest.</param>
internal sealed record Holding(BlobId Blob, Epoch? End, Epoch? PermanentEnd, BlobObject[] Owned, SharedBlob? Kept);
