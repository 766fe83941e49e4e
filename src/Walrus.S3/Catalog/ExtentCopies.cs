using System.Data;
using System.Data.Common;
using System.Text;
using Walrus.Core.Identifiers;

namespace Walrus.S3.Catalog;

/// <summary>
/// The stored bytes of an extent in a backup, still encrypted. <c>Blob</c> is empty if the extent was pending. A restored catalog reuses
/// ids, so an extent is identified by its id, creation time and length together.
/// </summary>
internal sealed record ExtentCopy(long Id, long Created, byte[] Blob, byte[] Bytes)
{
    private const int Marker = 1;

    public static IEnumerable<ExtentCopy> ReadAll(Stream source)
    {
        using BinaryReader reader = new(source, Encoding.UTF8, leaveOpen: true);
        while (source.ReadByte() == Marker)
            yield return new ExtentCopy(reader.ReadInt64(), reader.ReadInt64(), ReadBytes(), ReadBytes());

        byte[] ReadBytes() => reader.ReadBytes(reader.ReadInt32());
    }

    public void WriteTo(Stream destination)
    {
        // Not disposed, because that would flush the stream after every extent.
        BinaryWriter writer = new(destination, Encoding.UTF8, leaveOpen: true);
        writer.Write((byte)Marker);
        writer.Write(Id);
        writer.Write(Created);
        foreach (byte[] field in (byte[][])[Blob, Bytes])
        {
            writer.Write(field.Length);
            writer.Write(field);
        }
    }
}

/// <summary>
/// Copies extents to and from backups. Packing and compaction move small files to new blobs, encryption moves public files, and the old
/// blobs are deleted. A backup therefore contains these files' bytes, and a restore puts them back into the table <c>extent</c> for
/// maintenance to store again. For a file in a held quilt, the backup contains only its location.
/// </summary>
internal static class ExtentCopies
{
    private const int MaxBatchRows = 50_000, MaxBatchBytes = 16 << 20;

    private sealed record PlacedFile(long Id, long Created, long Length, long Bucket, long Blob, ObjectId Object);

    public static async Task<long> CopyPendingAsync(this SqlSession db, Stream destination)
    {
        await using DbDataReader row = await db.OpenAsync("SELECT id, created, data FROM extent WHERE blob IS NULL");
        long count = 0;
        for (; await row.ReadAsync(); count++)
            new ExtentCopy(row.GetInt64("id"), row.GetInt64("created"), Blob: [], (byte[])row["data"]).WriteTo(destination);
        return count;
    }

    /// <summary>Makes extents pending again, and releases their quilts. Returns the number of extents that were changed.</summary>
    /// <param name="db">A write session.</param>
    /// <param name="batch">The extents to restore. Extents that have been deleted or are already pending are skipped.</param>
    /// <param name="onlyMoved">Whether to also skip extents that are still in the same blob as in the backup.</param>
    public static async Task<long> UnpackAsync(this SqlSession db, List<ExtentCopy> batch, bool onlyMoved)
    {
        string hasMoved = onlyMoved ? $"AND (l.object_id <> saved.object_id OR l.state <> {(int)BlobState.Kept})" : "";
        await db.RunScriptAsync("CREATE TEMPORARY TABLE saved AS SELECT e.id, created, object_id, data FROM extent e, blob LIMIT 0");
        IEnumerable<object?[]> rows = batch.Select(static copy => new object?[] { copy.Id, copy.Created, copy.Blob, copy.Bytes });
        await db.InsertRowsAsync("saved", "id,created,object_id,data", rows);
        await db.RunScriptAsync(
            $"""
            DELETE FROM saved WHERE (
                SELECT 1 FROM extent e JOIN blob l ON l.id = e.blob
                WHERE e.id = saved.id AND e.created = saved.created AND e.length = length(saved.data) {hasMoved}) IS NULL;
            {(onlyMoved ? "" : $"{UnpackedExtents.Remember};")}
            UPDATE blob SET live = live - freed.bytes, released = 1
            FROM (SELECT e.blob AS id, sum(e.length) AS bytes FROM saved JOIN extent e ON e.id = saved.id GROUP BY e.blob) freed
            WHERE blob.id = freed.id;
            UPDATE extent SET data = saved.data, blob = NULL, first_column = NULL, end_column = NULL
            FROM saved WHERE extent.id = saved.id
            """);
        long count = await db.NumberAsync("SELECT count(*) FROM saved");
        await db.RunScriptAsync("DROP TABLE saved");
        return count;
    }

    /// <summary>
    /// Points files that have moved since a backup back to their held quilts. If the hold has ended, this applies only to quilts that the
    /// catalog still retains.
    /// </summary>
    public static async Task MoveBackAsync(this SqlSession db, PackedExtent[] batch, bool hasHoldEnded)
    {
        var saved = batch.ToDictionary(static file => file.Id);
        List<PlacedFile> files = await db.QueryAsync(
            $"""
            SELECT e.id, e.created, e.length, e.bucket, e.blob, l.object_id
            FROM extent e JOIN blob l ON l.id = e.blob WHERE e.id {db.InList}
            """,
            static row => new PlacedFile(
                row.GetInt64("id"), row.GetInt64("created"), row.GetInt64("length"), row.GetInt64("bucket"), row.GetInt64("blob"),
                row.GetObjectId("object_id")),
            saved.Keys.ToArray());
        foreach (PlacedFile now in files)
        {
            PackedExtent then = saved[now.Id];
            ObjectId quilt = then.Placement.Location.Object;
            if (now.Created != then.Created || now.Length != then.Length || now.Object == quilt)
                continue;
            if (hasHoldEnded && await db.FindBlobAsync(quilt) is not { State: BlobState.Kept })
                continue;

            db.Execute("UPDATE blob SET state = $2 WHERE object_id = $1", quilt, (int)BlobState.Kept);
            long blob = await db.ClaimBlobAsync(now.Bucket, then.Placement, now.Length);
            db.Execute(
                "UPDATE extent SET blob = $2, first_column = $3, end_column = $4 WHERE id = $1",
                now.Id, blob, then.Placement.Location.Start, then.Columns?.End);
            db.ReleaseBlob(now.Blob, now.Length);
        }
    }

    public static IEnumerable<List<ExtentCopy>> InBatches(IEnumerable<ExtentCopy> copies)
    {
        (List<ExtentCopy> batch, long bytes) = ([], 0);
        foreach (ExtentCopy copy in copies)
        {
            batch.Add(copy);
            bytes += copy.Bytes.Length;
            if (batch.Count < MaxBatchRows && bytes < MaxBatchBytes)
                continue;
            yield return batch;
            (batch, bytes) = ([], 0);
        }

        if (batch.Count > 0)
            yield return batch;
    }
}
