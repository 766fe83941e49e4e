using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Stores;

/// <summary>Keeps the objects in a store. Each blob of a pool has its own row, so that changing it does not rewrite the others.</summary>
internal sealed class StoredObjects(StoreSession session)
{
    private static readonly KeyFormat<(ObjectId Pool, BlobId Blob)> PooledKeys = KeyFormats.ObjectId.Then(KeyFormats.BlobId);

    private readonly StoredAttributes _attributes = new(session);
    private readonly SortedKeys<(Epoch, ObjectId)> _poolsByEnd = new(session, Section.PoolEnds, KeyFormats.Epoch.Then(KeyFormats.ObjectId));

    public void Attach(LedgerState state)
    {
        state.Objects.MoveTo(new(session, Section.Objects, KeyFormats.ObjectId, new(Read, Write), CacheShare.Large)
        {
            Follow = Follow,
            Split = DetachAttributes,
            CountItems = static item => (item as StoragePool)?.Blobs.Count ?? 0,
        });
        state.Markets.PoolChanges.Committed = Put;

        // The schedule is rebuilt from the unexpired pools. Saving it directly would rewrite many ids for each new pool.
        Epoch firstEnd = state.IsExpiring ? state.Now : state.Now.Plus(1);
        foreach ((Epoch end, ObjectId pool) in session.IsNew ? [] : _poolsByEnd.From((firstEnd, default)))
            PoolSchedule.Add(state, end, pool);
    }

    private static BlobObject? BlobOf(LedgerObject? item) => item is SharedBlob shared ? shared.Blob : item as BlobObject;

    private static LedgerObject WithAttributes(LedgerObject item, BlobAttributes attributes) => item switch
    {
        SharedBlob shared => shared with { Blob = shared.Blob with { Attributes = attributes } },
        BlobObject blob => blob with { Attributes = attributes },
        _ => item,
    };

    private LedgerObject DetachAttributes(LedgerObject item) =>
        BlobOf(item) is { } blob && _attributes.Detach((blob.Id, blob.BlobId), blob.Attributes) is { } placeholder
            ? WithAttributes(item, placeholder)
            : item;

    private static void Write(LedgerObject item, BcsWriter writer)
    {
        if (BlobOf(item)?.Attributes is { Detached: not null } placeholder)
        {
            WithAttributes(item, placeholder.Labels).Write(writer);
            StoredAttributes.WriteSummary(placeholder, writer);
            return;
        }

        if (item is not StoragePool pool)
        {
            item.Write(writer);
            return;
        }

        (pool with { Blobs = pool.Blobs.Clear() }).Write(writer);
        writer.U32((uint)pool.Blobs.Count);
    }

    private LedgerObject Read(ref BcsReader reader)
    {
        LedgerObject item = LedgerObject.Read(ref reader);
        if (reader.Remaining > 0 && BlobOf(item) is { } labeled)
            return WithAttributes(item, _attributes.ReadSummary((labeled.Id, labeled.BlobId), labeled.Attributes, ref reader));
        if (item is not StoragePool pool)
            return item;
        ValueFormat<PooledBlob> format = PooledFormat(pool.Id);
        ImmutableSortedDictionary<BlobId, PooledBlob> blobs = session
            .Scan(Section.PooledBlobs, PooledKeys, (pool.Id, default), (pool.Id, KeyFormats.BlobId.Last))
            .Select(row => session.Decode(row.Value, format))
            .ToImmutableSortedDictionary(static blob => blob.BlobId, static blob => blob);
        return blobs.Count == reader.U32() ? pool with { Blobs = blobs } : throw session.Unusable($"pool {pool.Id} is damaged");
    }

    private ValueFormat<PooledBlob> PooledFormat(ObjectId pool) => new((ref reader) => ReadPooled(pool, ref reader), WritePooled);

    private static void WritePooled(PooledBlob blob, BcsWriter writer)
    {
        (blob with { Attributes = blob.Attributes?.Labels }).Write(writer);
        StoredAttributes.WriteSummary(blob.Attributes, writer);
    }

    private PooledBlob ReadPooled(ObjectId pool, ref BcsReader reader)
    {
        PooledBlob blob = PooledBlob.Read(ref reader);
        return reader.Remaining == 0
            ? blob
            : blob with { Attributes = _attributes.ReadSummary((pool, blob.BlobId), blob.Attributes, ref reader) };
    }

    private static (Epoch, ObjectId)? FindPoolEnd(LedgerObject? item) => item is StoragePool pool ? (pool.End, pool.Id) : null;

    private void Follow(LedgerObject? before, LedgerObject? after)
    {
        _poolsByEnd.Replace(FindPoolEnd(before), FindPoolEnd(after));
        if (BlobOf(before) is { Attributes.Detached: not null } former)
            _attributes.Release((former.Id, former.BlobId));

        // A pool restored from a snapshot already contains blobs, so save them. Destroyed pools are always empty and need no cleanup.
        if (before is not null || after is not StoragePool pool)
            return;
        foreach ((BlobId id, PooledBlob blob) in pool.Blobs)
            Put(pool.Id, id, blob);
    }

    private void Put(ObjectId pool, BlobId id, PooledBlob? blob)
    {
        _attributes.Release((pool, id));
        if (blob is not null && _attributes.Detach((pool, id), blob.Attributes) is { } placeholder)
            blob = blob with { Attributes = placeholder };
        session.Put(PooledKeys.Encode(Section.PooledBlobs, (pool, id)), blob, PooledFormat(pool));
        session.CountChange();
    }
}
