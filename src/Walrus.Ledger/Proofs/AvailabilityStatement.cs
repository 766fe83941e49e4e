using Walrus.Core.Identifiers;
using Walrus.Ledger.Availability;
using Walrus.Ledger.Blocks;

namespace Walrus.Ledger.Proofs;

/// <summary>The status of a blob on the ledger.</summary>
internal enum BlobAvailability
{
    /// <summary>The blob was never certified, has been deleted, or has expired.</summary>
    Absent,

    /// <summary>The blob is certified, so the network must store it.</summary>
    Certified,

    /// <summary>The blob is certified to be incorrectly encoded, and cannot be read.</summary>
    Invalid,
}

/// <summary>The statement of a verified proof.</summary>
/// <param name="BlobId">The blob.</param>
/// <param name="Availability">The blob's status.</param>
/// <param name="CertifiedUntil">The end epoch (exclusive), or null if the blob is not certified.</param>
/// <param name="IsPermanent">Whether the end epoch holds even if all deletable objects are deleted.</param>
/// <param name="Height">The height of the block that the statement refers to.</param>
/// <param name="Epoch">The epoch of that block.</param>
/// <param name="Time">The time of that block.</param>
internal sealed record AvailabilityStatement(
    BlobId BlobId, BlobAvailability Availability, Epoch? CertifiedUntil, bool IsPermanent, ulong Height, Epoch Epoch, DateTimeOffset Time)
{
    private static readonly ulong LastMs = (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>Throws unless the blob is certified and the statement is recent enough.</summary>
    /// <exception cref="StaleProofException">The statement is older than required.</exception>
    /// <exception cref="BlobNotCertifiedException">The blob is invalid or not certified.</exception>
    public void RequireCertified(ProofDemand demand)
    {
        ArgumentNullException.ThrowIfNull(demand);
        demand.RequireOf(this);
        if (Availability != BlobAvailability.Certified)
            throw new BlobNotCertifiedException(this);
    }

    internal static AvailabilityStatement Of(BlobId blob, AvailabilityValue? value, BlockHeader header)
    {
        Epoch? end = null;
        bool permanent = false;
        if (value is { Invalid: false })
        {
            end = Latest(value);
            permanent = value.PermanentEnd is not null && value.PermanentEnd == end;
        }

        BlobAvailability availability = value is { Invalid: true } ? BlobAvailability.Invalid
            : end > header.Epoch ? BlobAvailability.Certified
            : BlobAvailability.Absent;
        return new AvailabilityStatement(
            blob,
            availability,
            availability == BlobAvailability.Certified ? end : null,
            availability == BlobAvailability.Certified && permanent,
            header.Height,
            header.Epoch,
            DateTimeOffset.FromUnixTimeMilliseconds((long)Math.Min(header.TimestampMs, LastMs)));
    }

    private static Epoch? Latest(AvailabilityValue value)
    {
        Epoch? latest = value.PermanentEnd;
        foreach (DeletableEnd item in value.Deletable)
        {
            if (latest is null || item.End > latest)
                latest = item.End;
        }

        return latest;
    }
}
