using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Hashing;
using Walrus.Ledger.Pools;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Availability;

/// <summary>A certified deletable object.</summary>
/// <param name="Object">The object's id.</param>
/// <param name="End">The epoch in which the object expires.</param>
[BcsRecord]
internal readonly partial record struct DeletableEnd(ObjectId Object, Epoch End) : IBcs<DeletableEnd>;

/// <summary>Describes how long a blob is certified. Block headers commit to this value.</summary>
/// <param name="Invalid">Whether the id is certified as invalid.</param>
/// <param name="PermanentEnd">The latest end epoch of the blob's certified permanent objects.</param>
/// <param name="Deletable">The blob's certified deletable objects, ordered by id.</param>
[BcsRecord]
internal sealed partial record AvailabilityValue(bool Invalid, Epoch? PermanentEnd, ImmutableArray<DeletableEnd> Deletable)
    : IBcs<AvailabilityValue>
{
    /// <summary>Whether the network must hold the blob in <paramref name="epoch"/>.</summary>
    public bool IsAvailable(Epoch epoch) => !Invalid && (PermanentEnd > epoch || Deletable.Any(item => item.End > epoch));

    /// <summary>Computes the hash of the canonical bytes, which is stored in the leaf of the availability map.</summary>
    public Bytes32 ComputeHash() => LedgerHash.Of(BcsFormat.ToBytes(this));

    /// <summary>Computes a blob's value in the availability map. Returns null if the blob has no entry.</summary>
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
