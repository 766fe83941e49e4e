using System.Data;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>A version or an uploaded part, with the extent of each of its segments.</summary>
internal sealed record Referrer(long Id, long Bucket, long[] Extents);

/// <summary>An extent with the bucket whose encoding it follows. <c>Blob</c> is null while the extent is pending.</summary>
internal sealed record OwnedExtent(long Id, long Owner, long References, long? Blob, long? BlobOwner, bool IsWholeBlob);

/// <summary>Reads which buckets refer to extents, and changes the buckets that own them.</summary>
internal static class ExtentOwners
{
    /// <summary>Lists one page of the versions and parts of all buckets. New ones always have higher ids.</summary>
    public static Task<List<Referrer>> ListReferrersAsync(this SqlSession db, long after, int limit) => db.QueryAsync(
        """
        SELECT * FROM (SELECT id, bucket, parts FROM object WHERE id > $1 ORDER BY id LIMIT $2) objects
        UNION ALL SELECT * FROM (SELECT id, bucket, parts FROM object_version WHERE id > $1 ORDER BY id LIMIT $2) versions
        UNION ALL SELECT * FROM (
            SELECT id, (SELECT bucket FROM upload u WHERE u.id = p.upload), content FROM part p WHERE id > $1 ORDER BY id LIMIT $2) uploads
        ORDER BY id LIMIT $2
        """,
        static row => new Referrer(row.GetInt64("id"), row.GetInt64("bucket"), ExtentsOf((byte[])row["parts"])), after, limit);

    /// <summary>Finds extents, except those in permanent blobs, which keep their encoding.</summary>
    public static Task<List<OwnedExtent>> FindOwnersAsync(this SqlSession db, IEnumerable<long> extents) => db.QueryAsync(
        $"""
        SELECT e.id, e.bucket, e.refs, e.blob, l.bucket AS blob_owner, e.first_column FROM extent e {ExtentTable.JoinBlob}
        WHERE e.id {db.InList} AND l.locked_epoch IS NULL
        """,
        static row => new OwnedExtent(
            row.GetInt64("id"), row.GetInt64("bucket"), row.GetInt64("refs"), row["blob"] as long?, row["blob_owner"] as long?,
            row.IsDBNull("first_column")),
        extents.ToArray());

    /// <summary>Gives an extent to another bucket. A blob that it shares with other files is rewritten if its encoding is wrong.</summary>
    public static void Transfer(this SqlSession db, OwnedExtent extent, long bucket, BucketEncoding encoding)
    {
        db.Execute("UPDATE extent SET bucket = $2 WHERE id = $1", extent.Id, bucket);
        if (extent.Blob is not { } blob)
            return;

        if (extent.IsWholeBlob)
            db.Execute("UPDATE blob SET bucket = $2 WHERE id = $1", blob, bucket);
        else
            db.Execute($"UPDATE blob SET purge_at = {BlobTable.AtOnce} WHERE id = $1 AND compact <> $2", blob, (int)encoding);
    }

    /// <summary>Lets maintenance merge the small encrypted blobs among these, which an earlier release has stored.</summary>
    public static void MarkMergeable(this SqlSession db, long[] blobs, long smallBytes) => db.Execute(
        $"""
        UPDATE blob SET mergeable = 1 WHERE id {db.InList} AND mergeable = 0 AND merges = 0 AND compact = 0 AND size < $2
            AND NOT EXISTS (SELECT 1 FROM extent e WHERE e.blob IS NOT NULL AND e.blob = blob.id AND e.sealed_key IS NULL)
        """,
        blobs, smallBytes);

    private static long[] ExtentsOf(byte[] parts) =>
        [.. new EncodedParts(parts).Segments.Select(static segment => segment.Extent)];
}
