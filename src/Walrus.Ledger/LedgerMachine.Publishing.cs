using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Publishing;

namespace Walrus.Ledger;

internal sealed partial class LedgerMachine
{
    internal PublishedObjects Published => _indexes.Published;

    /// <summary>Returns a site's pointer, or null if the object is not a site.</summary>
    internal SitePointer? FindSite(ObjectId id) => SitePointer.Of((PeekObject(id) as BlobObject)?.Attributes?.Labels);

    /// <summary>Returns the shared blob that wraps a blob object, or null if the object is not shared.</summary>
    internal ObjectId? FindWrapper(ObjectId blobObject) => _state.FindShared(blobObject);

    /// <summary>Returns a blob's certified copies and their end epochs.</summary>
    internal Holding FindHolding(BlobId blob, Address? owner)
    {
        if (FindBlob(blob) is not { } info || !info.IsCertified(Epoch))
            return new Holding(blob, End: null, PermanentEnd: null, Owned: [], Kept: null);

        BlobObjectInfo[] copies = [.. info.Objects.Values.Where(static copy => copy.CertifiedEpoch is not null)];
        BlobObject[] owned = owner is null
            ? []
            : [.. copies.Select(copy => PeekObject(copy.Id)).OfType<BlobObject>().Where(copy => copy.Owner == owner && Fits(copy))];
        SharedBlob? kept = copies
            .Select(copy => _state.FindShared(copy.Id) is { } shared ? FindObject(shared) : null)
            .OfType<SharedBlob>()
            .Where(shared => Keeping.IsKept(shared) && Fits(shared.Blob))
            .MaxBy(Keeping.Of(this).FundedUntil);
        Epoch? end = copies.Length > 0 ? copies.Max(static copy => copy.End) : FindEnd(blob);
        return new Holding(blob, end, info.PermanentCertified?.End, owned, kept);
    }

    /// <summary>Returns the shared, certified, permanent copy that expires last. Anyone can extend such a copy.</summary>
    internal SharedBlob? FindSharedCopy(BlobId blob) => FindBlob(blob)?.Objects.Values
        .Where(copy => copy is { CertifiedEpoch: not null, Deletable: false } && copy.End > Epoch)
        .Select(copy => _state.FindShared(copy.Id) is { } shared ? FindObject(shared) : null)
        .OfType<SharedBlob>()
        .Where(shared => Fits(shared.Blob))
        .MaxBy(static shared => shared.Blob.End);

    /// <summary>
    /// Checks that a blob object's reservation has no unused space. An attacker could register a blob in a huge reservation, which would
    /// waste any funds spent on extending it.
    /// </summary>
    private bool Fits(BlobObject copy) => Occupancy.Of(_state, copy).EmptyBytes == 0;

    /// <summary>Returns the epoch until which a blob cannot be deleted, or null if the blob has no certified permanent copy.</summary>
    internal Epoch? FindPermanentEnd(BlobId blob) =>
        FindBlob(blob) is { IsClosed: false } info && PoolAvailability.LaterEnd(_state, info, info.PermanentCertified?.End) is { } end
        && end > Epoch ? end : null;
}

/// <summary>The certified copies of a blob.</summary>
/// <param name="End">The latest end epoch of any copy, or null if there is no copy.</param>
/// <param name="PermanentEnd">The latest end epoch of any permanent copy.</param>
/// <param name="Owned">The copies that the requested account owns.</param>
/// <param name="Kept">Among the shared copies that gateways renew automatically, the copy whose funds last longest.</param>
internal sealed record Holding(BlobId Blob, Epoch? End, Epoch? PermanentEnd, BlobObject[] Owned, SharedBlob? Kept);
