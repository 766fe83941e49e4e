using System.Data;
using System.Data.Common;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>An extent's metadata, without its data or its encryption key.</summary>
internal sealed record ExtentSummary(long Id, long Length, DateTimeOffset Created, bool IsEncrypted);

/// <summary>
/// The table <c>extent</c>. An extent exists as long as any segment references it, and prevents its blob from being deleted.
/// </summary>
internal static class ExtentTable
{
    /// <summary>
    /// Omits the data of large pending extents, which a restore can create. Read that data with <see cref="FindExtentRangeAsync"/>.
    /// </summary>
    public const string Columns = $"CASE WHEN e.length <= 1048576 THEN e.data END AS data, {OtherColumns}";

    public const string JoinBlob = "LEFT JOIN blob l ON l.id = e.blob";

    private const string OtherColumns = "e.id, e.length, e.sealed_key, l.blob_id, l.object_id, e.first_column, e.end_column, l.end_epoch";

    public static readonly ExtentReader Reader = new(new SqlColumns(Columns));

    /// <summary>Adds the extent references of a new part, and returns its segments.</summary>
    public static async Task<List<Segment>> AddContentAsync(this SqlSession db, long bucket, NewContent content)
    {
        await BucketEncodings.RequireSameAsync(db, content.SourceBucket ?? bucket, bucket);
        await db.RetainAsync(content.Shared);
        List<Segment> segments = [.. content.Shared];
        foreach ((Extent extent, long plainLength, Placement? placement) in content.Stored)
        {
            long id = await db.NewIdAsync();
            long? blob = placement is null ? null : await db.ClaimBlobAsync(bucket, placement, extent.Length);
            BlobLocation? place = placement?.Location;
            db.Execute(
                """
                INSERT INTO extent (id, bucket, refs, length, created, sealed_key, blob, first_column, end_column, data)
                VALUES ($1, $2, 1, $3, $4, $5, $6, $7, $8, $9)
                """,
                id, bucket, extent.Length, db.Now, extent.SealedKey, blob, place?.Start, place?.Columns?.End, extent.Data);
            segments.Add(new Segment(id, Offset: 0, plainLength));
        }

        return segments;
    }

    /// <summary>
    /// Updates extents to refer to new copies of their bytes. The old blobs are kept until a snapshot records the new locations.
    /// </summary>
    public static async Task MoveExtentsAsync(this SqlSession db, long bucket, (Extent Extent, Placement Placement)[] copies)
    {
        db.MarkMoved([.. copies.Select(static copy => copy.Extent.Id)]);
        foreach ((Extent extent, Placement placement) in copies)
            await db.MoveExtentAsync(bucket, extent, placement);
    }

    /// <summary>
    /// Points an extent to a new copy of its bytes, unless it has been deleted, moved or given to another bucket since the caller saw it.
    /// A lock also takes an extent that has just moved to another deletable blob, and only a lock takes one out of a permanent blob.
    /// </summary>
    private static async Task MoveExtentAsync(this SqlSession db, long bucket, Extent extent, Placement placement)
    {
        const string Find = $"SELECT e.blob, e.bucket, e.refs, e.length, e.created, e.sealed_key FROM extent e {JoinBlob} WHERE e.id = $1";
        string movable = placement.LockedEpoch is null
            ? $"{Find} AND l.locked_epoch IS NULL AND (e.blob IS NULL OR l.object_id = $2) AND e.bucket = $3"
            : $"{Find} AND (l.locked_epoch IS NULL OR l.object_id = $2)";
        object seen = extent.Location is { } before ? before.Object : Array.Empty<byte>();
        if (await db.FindAsync(movable, ReadValues, extent.Id, seen, bucket) is not [var oldBlob, .. var unchanged])
            return;

        BlobLocation place = placement.Location;
        object?[] moved = [extent.Id, await db.ClaimBlobAsync(bucket, placement, extent.Length), place.Start, place.Columns?.End];
        if (oldBlob is long blob)
        {
            db.Execute("UPDATE extent SET data = NULL, blob = $2, first_column = $3, end_column = $4 WHERE id = $1", moved);
            db.ReleaseBlob(blob, extent.Length);
            return;
        }

        // SQLite merges sparse pages only after a deletion, so an update would leave the space of the data unused.
        db.Execute("DELETE FROM extent WHERE id = $1", extent.Id);
        db.Execute(
            """
            INSERT INTO extent (id, blob, first_column, end_column, bucket, refs, length, created, sealed_key)
            VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)
            """,
            [.. moved, .. unchanged]);

        static object[] ReadValues(DbDataReader row) => [.. Enumerable.Range(0, row.FieldCount).Select(row.GetValue)];
    }

    /// <summary>Keeps the bytes of a small file in its row, for the case that its blob is lost. The next move drops them.</summary>
    public static void KeepSpareCopy(this SqlSession db, Extent file) =>
        db.Execute("UPDATE extent SET data = $2 WHERE id = $1", file.Id, file.Data);

    public static Task<List<Extent>> FindExtentsAsync(this SqlSession db, IEnumerable<long> ids) =>
        db.QueryAsync($"SELECT {Columns} FROM extent e {JoinBlob} WHERE e.id {db.InList}", Reader.Read, ids.ToArray());

    /// <summary>Finds an extent. If it is pending, its <c>Data</c> contains only the given range.</summary>
    public static async Task<Extent> FindExtentRangeAsync(this SqlSession db, long id, int offset, int length) =>
        await db.FindAsync(
            $"SELECT substr(e.data, CAST($2 AS int), CAST($3 AS int)) AS data, {OtherColumns} FROM extent e {JoinBlob} WHERE e.id = $1",
            Reader.Read, id, offset + 1, length)
        ?? throw S3Exception.SlowDown("The object was overwritten or deleted while it was being read.");

    public static async Task<List<(Segment Segment, Extent Extent)>> LocateAsync(this SqlSession db, IReadOnlyList<Segment> segments)
    {
        List<Extent> found = await db.FindExtentsAsync(segments.Select(static segment => segment.Extent));
        var extents = found.ToDictionary(static extent => extent.Id);
        return [.. segments.Select(segment => (segment, extents.GetValueOrDefault(segment.Extent) ?? throw SourceChanged()))];
    }

    /// <summary>Lists the small files of a bucket that are stored only in the database, oldest first.</summary>
    public static Task<List<ExtentSummary>> ListPendingAsync(
        this SqlSession db, long bucket, DateTimeOffset createdBy, bool onlyEncrypted, int limit) => db.QueryAsync(
        $"""
        SELECT id, length, created, sealed_key IS NOT NULL AS is_encrypted FROM extent
        WHERE blob IS NULL AND bucket = $1 AND created <= $2 {(onlyEncrypted ? "AND sealed_key IS NOT NULL" : "")} ORDER BY created LIMIT $3
        """,
        ReadSummary, bucket, createdBy, limit);

    /// <summary>Lists the extents in these blobs, grouped by the bucket that owns them.</summary>
    public static async Task<ILookup<long, Extent>> ListExtentsInAsync(this SqlSession db, long[] blobs)
    {
        List<(long Bucket, Extent Extent)> rows = await db.QueryAsync(
            $"SELECT {Columns}, e.bucket FROM extent e {JoinBlob} WHERE e.blob IS NOT NULL AND e.blob {db.InList}",
            static row => (row.GetInt64(row.FieldCount - 1), Reader.Read(row)), blobs);
        return rows.ToLookup(static row => row.Bucket, static row => row.Extent);
    }

    /// <summary>Increments the reference counts of the extents that a copy shares.</summary>
    public static async Task RetainAsync(this SqlSession db, IEnumerable<Segment> segments)
    {
        foreach ((long[] ids, int references) in GroupByReferences(segments))
        {
            string update = $"UPDATE extent SET refs = refs + $2 WHERE id {db.InList} RETURNING id";
            if ((await db.QueryAsync(update, static row => row.GetInt64(0), ids, references)).Count != ids.Length)
                throw SourceChanged();
        }
    }

    /// <summary>Decrements reference counts, and deletes the extents that are no longer referenced.</summary>
    public static void Release(this SqlSession db, IEnumerable<Segment> segments)
    {
        foreach ((long[] ids, int references) in GroupByReferences(segments))
        {
            // A small object has one extent. For a list or a sum, SQLite would build temporary tables.
            (string test, object value) = ids is [long only] ? ("= $1", (object)only) : (db.InList, ids);
            db.Execute(
                ids.Length == 1
                    ? """
                    UPDATE blob SET live = live - (SELECT length FROM extent WHERE id = $1), touched = $3, released = 1
                    WHERE id = (SELECT blob FROM extent WHERE id = $1 AND refs = $2)
                    """
                    : $"""
                    UPDATE blob SET live = live - dead.bytes, touched = $3, released = 1
                    FROM (SELECT blob AS id, sum(length) AS bytes FROM extent WHERE id {test} AND refs = $2 GROUP BY blob) dead
                    WHERE blob.id = dead.id
                    """,
                value, references, db.Now);
            db.Execute($"DELETE FROM extent WHERE id {test} AND refs = $2", value, references);
            db.Execute($"UPDATE extent SET refs = refs - $2 WHERE id {test}", value, references);
        }
    }

    private static ExtentSummary ReadSummary(DbDataReader row) =>
        new(row.GetInt64("id"), row.GetInt64("length"), row.GetTime("created"), row.GetBoolean("is_encrypted"));

    // There is almost always a single group, in which each extent is referenced once.
    private static IEnumerable<(long[] Ids, int References)> GroupByReferences(IEnumerable<Segment> segments) => segments
        .CountBy(static segment => segment.Extent)
        .GroupBy(static count => count.Value, static count => count.Key, static (references, ids) => (ids.ToArray(), references));

    private static S3Exception SourceChanged() => S3Exception.SlowDown("The source was overwritten or deleted during the copy.");
}
