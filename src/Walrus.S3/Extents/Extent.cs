using System.Data.Common;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Quilts;
using Walrus.Ledger.Objects;
using Walrus.S3.Names;

namespace Walrus.S3.Extents;

/// <summary>A range of an extent's plain bytes. An object is a list of these.</summary>
internal readonly record struct Segment(long Extent, long Offset, long Length);

/// <summary>A whole blob, or with <c>Columns</c> one file of a quilt.</summary>
internal sealed record BlobLocation(BlobId Blob, QuiltColumns? Columns, long EndEpoch);

/// <summary>
/// A run of stored bytes that never changes, though it may move: from <c>Data</c> in its row to a quilt, and from one quilt to another. The
/// length includes the tags of encryption. Extents of public buckets have no key.
/// </summary>
internal sealed record Extent(long Id, long Length, byte[]? SealedKey, byte[]? Data, BlobLocation? Location);

/// <summary>The place of a file in a blob that was just certified. <c>BlobBytes</c> is the sum of all its files.</summary>
internal sealed record Placement(BlobObject Blob, long BlobBytes, QuiltColumns? Columns = null);

/// <summary>The table <c>extent</c>. An extent lives as long as segments refer to it, and it keeps its blob alive.</summary>
internal static class ExtentTable
{
    private const string Select = """
        SELECT e.id, length, sealed_key, data, blob_id, first_column, end_column, end_epoch FROM extent e LEFT JOIN blob b ON b.id = e.blob
        """;

    /// <summary>Adds an extent with one reference. It has either data or a placement.</summary>
    public static async Task<long> InsertExtentAsync(this SqlSession db, long bucket, Extent extent, Placement? placement)
    {
        long id = db.NewId();
        long? blob = placement is null ? null : await db.ClaimBlobAsync(bucket, placement, extent.Length);
        await db.ExecuteAsync(
            "INSERT INTO extent (id, bucket, refs, length, created, sealed_key, blob, first_column, end_column, data) VALUES ($1, $2, 1, $3, $4, $5, $6, $7, $8, $9)",
            id, bucket, extent.Length, db.Now, extent.SealedKey, blob, placement?.Columns?.Start, placement?.Columns?.End, extent.Data);
        return id;
    }

    /// <summary>Points an extent to a new copy of its bytes, unless it has been deleted in the meantime.</summary>
    public static async Task MoveExtentAsync(this SqlSession db, long bucket, Extent extent, Placement placement)
    {
        if (await db.QueryAsync("SELECT blob FROM extent WHERE id = $1", static row => row[0] as long?, extent.Id) is not [var old])
            return;

        await db.ExecuteAsync(
            "UPDATE extent SET data = NULL, blob = $2, first_column = $3, end_column = $4 WHERE id = $1",
            extent.Id, await db.ClaimBlobAsync(bucket, placement, extent.Length), placement.Columns?.Start, placement.Columns?.End);
        if (old is { } blob)
            await db.ReleaseBlobAsync(blob, extent.Length);
    }

    public static Task<List<Extent>> FindExtentsAsync(this SqlSession db, IEnumerable<long> ids) => db.QueryAsync($"{Select} WHERE e.id {db.InList}", Read, ids.ToArray());

    public static async Task<List<(Segment Segment, Extent Extent)>> LocateAsync(this SqlSession db, IEnumerable<Segment> segments)
    {
        var extents = (await db.FindExtentsAsync(segments.Select(static segment => segment.Extent))).ToDictionary(static extent => extent.Id);
        return [.. segments.Select(segment => (segment, extents.GetValueOrDefault(segment.Extent) ?? throw SourceChanged()))];
    }

    /// <summary>Counts the references of a copy.</summary>
    public static async Task RetainAsync(this SqlSession db, IEnumerable<Segment> segments)
    {
        foreach ((long[] ids, int references) in GroupByReferences(segments))
        {
            if (await db.ExecuteAsync($"UPDATE extent SET refs = refs + $2 WHERE id {db.InList}", ids, references) != ids.Length)
                throw SourceChanged();
        }
    }

    /// <summary>Drops references, and the extents that have none left.</summary>
    public static async Task ReleaseAsync(this SqlSession db, IEnumerable<Segment> segments)
    {
        foreach ((long[] ids, int references) in GroupByReferences(segments))
        {
            List<(long? Blob, long Length)> dead = await db.QueryAsync(
                $"DELETE FROM extent WHERE id {db.InList} AND refs = $2 RETURNING blob, length", static row => (row[0] as long?, row.GetInt64(1)), ids, references);
            if (dead.Count < ids.Length)
                await db.ExecuteAsync($"UPDATE extent SET refs = refs - $2 WHERE id {db.InList}", ids, references);
            foreach ((long? blob, long length) in dead.Where(static extent => extent.Blob is not null))
                await db.ReleaseBlobAsync(blob!.Value, length);
        }
    }

    // Nearly always there is one group: every extent once.
    private static IEnumerable<(long[] Ids, int References)> GroupByReferences(IEnumerable<Segment> segments) => segments
        .CountBy(static segment => segment.Extent)
        .GroupBy(static count => count.Value, static count => count.Key, static (references, ids) => (ids.ToArray(), references));

    private static S3Exception SourceChanged() => S3Exception.SlowDown("The source was overwritten or deleted during the copy.");

    private static Extent Read(DbDataReader row)
    {
        QuiltColumns? columns = row.IsDBNull(5) ? null : new QuiltColumns(new SliverIndex(row.GetInt32(5)), new SliverIndex(row.GetInt32(6)));
        BlobLocation? location = row[4] is byte[] blob ? new BlobLocation(BcsFormat.FromBytes<BlobId>(blob), columns, row.GetInt64(7)) : null;
        return new Extent(row.GetInt64(0), row.GetInt64(1), row[2] as byte[], row[3] as byte[], location);
    }
}

/// <summary>
/// The table <c>blob</c>: one row for each blob object of the account, with the bytes that extents still use. Stores and keepers meet at the
/// column <c>state</c>: a keeper marks a blob before it deletes it, and a store cannot claim a marked one.
/// </summary>
internal static class BlobTable
{
    public const string Kept = "0", Deleting = "1", Gone = "2";

    /// <summary>The bucket of snapshots, and of blobs that no store has claimed.</summary>
    public const long NoBucket = 0;

    private const string Insert = $"""
        INSERT INTO blob (id, bucket, object_id, blob_id, units, end_epoch, size, live, touched, state) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, {Kept})
        ON CONFLICT (object_id) DO
        """;

    /// <summary>Adds live bytes to a blob, and restarts its grace period. Returns its row's id.</summary>
    public static async Task<long> ClaimBlobAsync(this SqlSession db, long bucket, Placement placement, long bytes) =>
        await db.InsertAsync($"UPDATE SET bucket = $2, size = $7, live = blob.live + $8, touched = $9 WHERE blob.state = {Kept}", bucket, placement, bytes) is > 0 and var id
            ? id
            : throw S3Exception.SlowDown("The upload stalled for so long that its first bytes were cleaned up.");

    /// <summary>Starts the grace period of a blob that has no row.</summary>
    public static Task NoteStrayBlobAsync(this SqlSession db, BlobObject blob) => db.InsertAsync("NOTHING", NoBucket, new Placement(blob, BlobBytes: 0), live: 0);

    public static Task ReleaseBlobAsync(this SqlSession db, long blob, long bytes) =>
        db.ExecuteAsync("UPDATE blob SET live = live - $2, touched = $3 WHERE id = $1", blob, bytes, db.Now);

    /// <summary>The storage units that the account pays for in every epoch.</summary>
    public static Task<long> CountUnitsAsync(this SqlSession db) => db.NumberAsync($"SELECT sum(units) FROM blob WHERE live > 0 AND state = {Kept}");

    private static Task<long> InsertAsync(this SqlSession db, string onConflict, long bucket, Placement placement, long live) => db.NumberAsync(
        $"{Insert} {onConflict} RETURNING id",
        db.NewId(), bucket, placement.Blob.Id, placement.Blob.BlobId, RedStuffParameters.StorageUnits((long)placement.Blob.Storage.Size), placement.Blob.End,
        placement.BlobBytes, live, db.Now);
}
