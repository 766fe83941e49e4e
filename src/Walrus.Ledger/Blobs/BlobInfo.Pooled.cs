using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Blobs;

/// <content>The part of a blob's record that tracks its objects inside storage pools.</content>
internal sealed partial record BlobInfo
{
    /// <summary>The number of pooled objects whose pools have not expired.</summary>
    public int PooledTotal => Pooled.Count;

    /// <summary>The number of objects in <see cref="PooledTotal"/> that are certified.</summary>
    public int PooledCertified { get; private init; }

    /// <summary>The pooled objects whose pools have not expired, by id.</summary>
    public ImmutableSortedDictionary<ObjectId, PooledObjectInfo> Pooled { get; private init; } =
        ImmutableSortedDictionary<ObjectId, PooledObjectInfo>.Empty;

    /// <summary>
    /// Checks whether nodes may confirm that they store the blob for the deletable object <paramref name="deletable"/>, or as a permanent
    /// blob if the argument is null.
    /// </summary>
    public bool IsConfirmable(ObjectId? deletable, Epoch at)
    {
        if (IsClosed)
            return false;
        if (deletable is not { } id)
            return PermanentTotal?.End > at || Pooled.Values.Any(static item => !item.Deletable);
        return (Objects.GetValueOrDefault(id) is { Deletable: true } found && found.End > at)
            || Pooled.GetValueOrDefault(id) is { Deletable: true };
    }

    internal BlobInfo PooledRegistered(ObjectId id, ObjectId pool, Epoch at, bool deletable, EventPlace place) => IsClosed
        ? this
        : this with { Pooled = Pooled.Add(id, new PooledObjectInfo(id, pool, at, null, deletable, place.Id)) };

    internal BlobInfo PooledCertifiedAt(ObjectId id, Epoch at, EventPlace place)
    {
        if (IsClosed)
            return this;
        bool already = IsCertified(at);
        return this with
        {
            Pooled = Pooled.SetItem(id, Pooled[id] with { CertifiedEpoch = at, Event = place.Id }),
            PooledCertified = PooledCertified + 1,
            InitialCertifiedEpoch = already ? InitialCertifiedEpoch : at,
            CertifiedPosition = already ? CertifiedPosition : place.Position,
        };
    }

    /// <summary>Returns a copy without a pooled object that was deleted or whose pool has expired.</summary>
    internal BlobInfo PooledGone(ObjectId id)
    {
        if (IsClosed)
            return this;
        bool certified = Pooled[id].CertifiedEpoch is not null;
        return (this with { Pooled = Pooled.Remove(id), PooledCertified = PooledCertified - (certified ? 1 : 0) }).Settled();
    }

    // Clears the certification epoch and position once no certified object is left.
    private BlobInfo Settled() => DeletableCertified > 0 || PermanentCertified is not null || PooledCertified > 0
        ? this
        : this with { InitialCertifiedEpoch = null, CertifiedPosition = null };

    private void WritePooled(BcsWriter writer) => writer.Vector(Pooled, static (w, item) => item.Value.Write(w));

    private BlobInfo WithPooled(ref BcsReader reader)
    {
        PooledObjectInfo[] items = reader.Vector(static (ref BcsReader r) => PooledObjectInfo.Read(ref r));
        return this with
        {
            Pooled = items.ToMap(static item => item.Id),
            PooledCertified = items.Count(static item => item.CertifiedEpoch is not null),
        };
    }
}
