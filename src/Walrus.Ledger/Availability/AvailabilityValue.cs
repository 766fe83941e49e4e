using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Hashing;
using Walrus.Ledger.Pools;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Availability;

/// <summary>A certified deletable object.</summary>
/// <param name="Object">Its id.</param>
/// <param name="End">Epoch at which it ends.</param>
[BcsRecord]
public readonly partial record struct DeletableEnd(ObjectId Object, Epoch End) : IBcs<DeletableEnd>;

/// <summary>Until when a blob is certified, as block headers commit to it.</summary>
/// <param name="Invalid">Whether the id is certified as invalid.</param>
/// <param name="PermanentEnd">Latest end of its certified permanent objects.</param>
/// <param name="Deletable">Its certified deletable objects, by id.</param>
[BcsRecord]
public sealed partial record AvailabilityValue(bool Invalid, Epoch? PermanentEnd, ImmutableArray<DeletableEnd> Deletable)
    : IBcs<AvailabilityValue>
{
    /// <summary>Whether the network must hold the blob in <paramref name="epoch"/>.</summary>
    public bool IsAvailable(Epoch epoch) => !Invalid && (PermanentEnd > epoch || Deletable.Any(item => item.End > epoch));

    /// <summary>Hash of the canonical bytes, which the map's leaf holds.</summary>
    public Bytes32 ComputeHash() => LedgerHash.Of(BcsFormat.ToBytes(this));

    /// <summary>A blob's value in the map, or null if it has none.</summary>
    internal static AvailabilityValue? Of(LedgerState state, BlobInfo? info)
    {
        if (info?.Invalid is not null)
            return new AvailabilityValue(true, null, []);
        if (info?.InitialCertifiedEpoch is null)
            return null;
        IEnumerable<DeletableEnd> deletable = info.Objects.Values
            .Where(static item => item.Deletable && item.CertifiedEpoch is not null)
            .Select(static item => new DeletableEnd(item.Id, item.End));
        return new AvailabilityValue(
            false,
            PoolAvailability.LaterEnd(state, info, info.PermanentCertified?.End),
            [.. deletable.AndPooled(state, info)]);
    }
}
