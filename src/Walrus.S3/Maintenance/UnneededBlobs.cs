using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Queries;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Finds the blobs of S3 that are still on the ledger, although no object, upload, hold or current snapshot needs them. It only reads, and
/// <see cref="BlobDeleter"/> decides for itself. A blob counts as needed whenever the database is missing, outdated or freshly restored.
/// </summary>
internal sealed class UnneededBlobs(
    CatalogDatabase catalog, CatalogFence fence, SnapshotIndex index, BlobAccount account, LedgerReplica replica)
{
    // An encoding with more blobs than this counts as needed, until enough of them are deleted.
    private const int MaxBlobs = 20_000;

    public async Task<bool> ContainAsync(BlobId blob, CancellationToken cancellationToken)
    {
        if (ListOwnObjects(blob) is not [_, ..] objects || await FindCurrentSnapshotAsync(cancellationToken) is not [_, ..] chain)
            return false;

        // Superseded snapshots are kept for a ledger from a backup, but the names no longer depend on them.
        if (objects.All(id => IsSuperseded(id, chain)))
            return true;
        return await catalog.ReadAsync(async db =>
        {
            List<long> rows = [];
            foreach (ObjectId id in objects)
            {
                if (await db.FindBlobAsync(id) is { } row)
                    rows.Add(row.Id);
            }

            return (await SelectUnusedAsync(db, [.. rows], chain)).IsSupersetOf(objects);
        });
    }

    /// <summary>Lists the weakest encodings as far as none of their certified blobs is needed.</summary>
    public async Task<ImmutableDictionary<EncodingType, BlobTotals>> ListEncodingsAsync(CancellationToken cancellationToken)
    {
        ImmutableDictionary<EncodingType, BlobTotals> unneeded = [];
        await foreach ((EncodingType type, List<EmptiedBlob> blobs) in ListEmptiedEncodingsAsync())
        {
            // Read the totals first, so that a blob that is deleted meanwhile cannot make up for a needed one.
            BlobTotals certified = TotalsOf(type);
            if (await FindCurrentSnapshotAsync(cancellationToken) is not [_, ..] chain)
                break;
            HashSet<ObjectId> unused = await catalog.ReadAsync(db => SelectUnusedAsync(db, IdsOf(blobs), chain));
            IEnumerable<BlobId> distinct = blobs.Select(static emptied => emptied.Blob).Distinct();
            if (distinct.Count(blob => ListOwnObjects(blob) is [_, ..] objects && unused.IsSupersetOf(objects)) != certified.Blobs)
                break;
            unneeded = unneeded.Add(type, certified);
        }

        return unneeded;
    }

    /// <summary>Returns whether a conversion has emptied the weakest blobs, so that only the last snapshot keeps the margin low.</summary>
    public async Task<bool> AwaitSnapshotAsync()
    {
        await foreach ((_, List<EmptiedBlob> blobs) in ListEmptiedEncodingsAsync())
        {
            long[] moved = IdsOf(blobs.Where(static blob => blob.WasMoved));
            if ((await catalog.QueryAsync(db => db.SelectReleasedAsync(moved))).Count < moved.Length)
                return true;
        }

        return false;
    }

    private static long[] IdsOf(IEnumerable<EmptiedBlob> blobs) => [.. blobs.Select(static blob => blob.Id)];

    private static async Task<HashSet<ObjectId>> SelectUnusedAsync(SqlSession db, long[] rows, List<SnapshotLink> chain)
    {
        List<BlobUses> released = await db.FindUsesAsync(await db.SelectReleasedAsync(rows));
        IEnumerable<BlobUses> unused = released.Where(static blob => blob is { HasFiles: false, IsHeld: false, IsNeededByBlobId: false });
        return [.. unused.Select(static blob => blob.Object).Except(chain.Select(static link => link.Blob.Id))];
    }

    /// <summary>Lists the column encodings on the ledger, the weakest first, as far as S3 has only released blobs in them.</summary>
    private async IAsyncEnumerable<(EncodingType Type, List<EmptiedBlob> Blobs)> ListEmptiedEncodingsAsync()
    {
        if (!catalog.WasOpened)
            yield break;
        foreach (EncodingType type in EncodingSizes.WeakestFirst.Where(type => type.HasColumns() && TotalsOf(type).Blobs > 0))
        {
            BucketEncoding encoding = type.ToBucketEncoding();
            if (TotalsOf(type).Blobs > MaxBlobs || !await catalog.QueryAsync(db => db.HasOnlyReleasedBlobsAsync(encoding)))
                yield break;
            yield return (type, await catalog.QueryAsync(db => db.ListEmptiedBlobsAsync(encoding, MaxBlobs)));
        }
    }

    /// <summary>
    /// Returns the blobs of the last snapshot, or none if the catalog cannot tell what is needed. A restored catalog lacks the holds of
    /// later backups until its first snapshot.
    /// </summary>
    /// <exception cref="S3Exception">The database is unavailable, outdated or still loading.</exception>
    private async Task<List<SnapshotLink>> FindCurrentSnapshotAsync(CancellationToken cancellationToken)
    {
        await fence.RequireCurrentAsync(cancellationToken);
        SnapshotState state = await catalog.QueryAsync(SnapshotState.ReadAsync);
        return state.IsRestored ? [] : index.ChainOf(state.Head);
    }

    private bool IsSuperseded(ObjectId id, List<SnapshotLink> chain) =>
        index.Find(id)?.Label.Number < chain[^1].Label.Number && !chain.Exists(link => link.Blob.Id == id);

    /// <summary>Lists the objects that pay for a certified blob. Returns none if the blob is permanent, or also somebody else's.</summary>
    private ObjectId[] ListOwnObjects(BlobId blob)
    {
        if (replica.Read(machine => machine.FindBlob(blob)) is not { CertifiedPosition: not null, PooledTotal: 0 } info)
            return [];
        return info.Objects.Keys.All(id => account.Find(id) is { Deletable: true }) ? [.. info.Objects.Keys] : [];
    }

    private BlobTotals TotalsOf(EncodingType type) => replica.Read(machine => machine.CertifiedTotals(type));
}
