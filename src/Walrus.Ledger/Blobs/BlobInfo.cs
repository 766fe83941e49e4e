using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Events;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Blobs;

/// <summary>
/// An immutable summary of all objects with the same blob id, on which nodes base their decisions. The ledger never returns
/// expired objects in a summary, so the counts are those of the current epoch.
/// </summary>
internal sealed partial record BlobInfo
{
    internal BlobInfo(BlobId blobId) => BlobId = blobId;

    /// <summary>The blob.</summary>
    public BlobId BlobId { get; }

    /// <summary>The blob's encoding. An id that became invalid or denied before it was registered counts as RS2.</summary>
    public EncodingType EncodingType { get; internal init; } = EncodingType.RS2;

    /// <summary>Set once the id is certified as invalid. All later changes to the blob are ignored.</summary>
    public InvalidBlob? Invalid { get; private init; }

    /// <summary>The epoch since which the blob has been continuously certified, or null if it is not certified.</summary>
    public Epoch? InitialCertifiedEpoch { get; private init; }

    /// <summary>The position of the event that certified the blob, or null if it is not certified.</summary>
    public ulong? CertifiedPosition { get; private init; }

    /// <summary>The number of deletable objects that have not expired.</summary>
    public int DeletableTotal { get; private init; }

    /// <summary>The number of objects in <see cref="DeletableTotal"/> that are certified.</summary>
    public int DeletableCertified { get; private init; }

    /// <summary>The tally of permanent objects that have not expired.</summary>
    public PermanentTally? PermanentTotal { get; private init; }

    /// <summary>The tally of the objects in <see cref="PermanentTotal"/> that are certified.</summary>
    public PermanentTally? PermanentCertified { get; private init; }

    /// <summary>The objects that have not expired, by id.</summary>
    public ImmutableSortedDictionary<ObjectId, BlobObjectInfo> Objects { get; private init; } =
        ImmutableSortedDictionary<ObjectId, BlobObjectInfo>.Empty;

    /// <summary>Whether the blob has at least one object, certified or not, and is neither invalid nor denied.</summary>
    public bool IsRegistered(Epoch at) => !IsClosed && (DeletableTotal > 0 || PooledTotal > 0 || PermanentTotal?.End > at);

    /// <summary>Whether the network must store the blob in epoch <paramref name="at"/>.</summary>
    public bool IsCertified(Epoch at) =>
        InitialCertifiedEpoch <= at && (DeletableCertified > 0 || PooledCertified > 0 || PermanentCertified?.End > at);

    /// <summary>
    /// The blob's size, recorded when one of its objects is burned. Storage challenges need the size, which is otherwise stored only in the
    /// objects.
    /// </summary>
    internal ulong? BurnedSize { get; init; }

    internal bool HasColumns => EncodingType.HasColumns();

    /// <summary>Whether the entry holds no information and can be removed.</summary>
    internal bool IsEmpty => !IsClosed && Objects.IsEmpty && Pooled.IsEmpty;

    internal BlobInfo Registered(ObjectId id, Epoch at, Epoch end, bool deletable, EventPlace place)
    {
        if (IsClosed)
            return this;
        return this with
        {
            Objects = Objects.Add(id, new BlobObjectInfo(id, at, null, end, deletable, place.Id)),
            DeletableTotal = DeletableTotal + (deletable ? 1 : 0),
            PermanentTotal = deletable ? PermanentTotal : PermanentTally.Add(PermanentTotal, end, place.Id),
        };
    }

    internal BlobInfo Certified(ObjectId id, Epoch at, EventPlace place)
    {
        if (IsClosed)
            return this;
        BlobObjectInfo item = Objects[id];
        bool already = IsCertified(at);
        return this with
        {
            Objects = Objects.SetItem(id, item with { CertifiedEpoch = at, Event = place.Id }),
            DeletableCertified = DeletableCertified + (item.Deletable ? 1 : 0),
            PermanentCertified = item.Deletable ? PermanentCertified : PermanentTally.Add(PermanentCertified, item.End, place.Id),
            InitialCertifiedEpoch = already ? InitialCertifiedEpoch : at,
            CertifiedPosition = already ? CertifiedPosition : place.Position,
        };
    }

    internal BlobInfo Extended(ObjectId id, Epoch end, EventPlace place)
    {
        if (IsClosed)
            return this;
        BlobObjectInfo item = Objects[id];
        return this with
        {
            Objects = Objects.SetItem(id, item with { End = end, Event = place.Id }),
            PermanentTotal = item.Deletable ? PermanentTotal : PermanentTotal?.Raise(end, place.Id),
            PermanentCertified = item.Deletable ? PermanentCertified : PermanentCertified?.Raise(end, place.Id),
        };
    }

    internal BlobInfo Deleted(ObjectId id) => IsClosed ? this : Without([Objects[id]]);

    internal BlobInfo ExpiredAt(Epoch now) => Without([.. Objects.Values.Where(item => item.End <= now)]);

    internal BlobInfo Invalidated(Epoch at, EventPlace place) =>
        Invalid is not null ? this : new BlobInfo(BlobId) { EncodingType = EncodingType, Invalid = new InvalidBlob(at, place.Id) };

    internal void Write(BcsWriter writer)
    {
        writer.Value(BlobId);
        FlagPair.Write(writer, Invalid is not null, BurnedSize is not null);
        if (Invalid is not null)
        {
            writer.U32(Invalid.Epoch.Value);
            writer.Value(Invalid.Event);
        }

        if (BurnedSize is { } size)
            writer.U64(size);
        writer.Option(InitialCertifiedEpoch, static (w, epoch) => w.U32(epoch.Value));
        writer.Option(CertifiedPosition, static (w, position) => w.U64(position));
        WriteOptional(writer, PermanentTotal);
        WriteOptional(writer, PermanentCertified);
        writer.Vector(Objects, static (w, item) => item.Value.Write(w));
        WritePooled(writer);
        WriteDenialAndEncoding(writer);
    }

    /// <summary>Reads the format that <see cref="Write"/> produces. The counts are recomputed from the objects.</summary>
    internal static BlobInfo Read(ref BcsReader reader)
    {
        BlobInfo info = new(BlobId.Read(ref reader))
        {
            Invalid = FlagPair.Read(ref reader, out bool hasSize)
                ? new InvalidBlob(new Epoch(reader.U32()), EventId.Read(ref reader))
                : null,
            BurnedSize = hasSize ? reader.U64() : null,
            InitialCertifiedEpoch = reader.Option(static (ref BcsReader r) => new Epoch(r.U32())),
            CertifiedPosition = reader.Option(static (ref BcsReader r) => r.U64()),
            PermanentTotal = reader.Bool() ? PermanentTally.Read(ref reader) : null,
            PermanentCertified = reader.Bool() ? PermanentTally.Read(ref reader) : null,
            Objects = reader.Vector(BlobObjectInfo.Read).ToMap(static item => item.Id),
        };
        info = info with
        {
            DeletableTotal = info.Objects.Values.Count(static item => item.Deletable),
            DeletableCertified = info.Objects.Values.Count(static item => item.Deletable && item.CertifiedEpoch is not null),
        };
        return info.WithPooled(ref reader).WithDenialAndEncoding(ref reader);
    }

    private BlobInfo Without(IReadOnlyList<BlobObjectInfo> gone)
    {
        if (gone.Count == 0)
            return this;
        return (this with
        {
            Objects = Objects.RemoveRange(gone.Select(static item => item.Id)),
            DeletableTotal = DeletableTotal - gone.Count(static item => item.Deletable),
            DeletableCertified = DeletableCertified - gone.Count(static item => item.Deletable && item.CertifiedEpoch is not null),
            PermanentTotal = PermanentTally.Remove(PermanentTotal, gone.Count(static item => !item.Deletable)),
            PermanentCertified = PermanentTally.Remove(
                PermanentCertified, gone.Count(static item => !item.Deletable && item.CertifiedEpoch is not null)),
        }).Settled();
    }

    private static void WriteOptional(BcsWriter writer, PermanentTally? tally)
    {
        writer.Bool(tally is not null);
        tally?.Write(writer);
    }
}
