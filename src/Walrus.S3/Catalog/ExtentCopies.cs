using System.Data;
using System.Data.Common;
using System.Text;
using Walrus.Client.S3;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.S3.Catalog;

/// <summary>A file that may leave its blob. <c>Blob</c> is the id of the blob object.</summary>
internal sealed record PackedExtent(long Id, long Length, long Created, byte[] Blob)
{
    /// <summary>The place of an unencrypted file. It is still there for a while after its extent has been replaced.</summary>
    public S3BlobPlace? PlainPlace { get; init; }
}

/// <summary>
/// The stored bytes of an extent in a backup, still encrypted. <c>Blob</c> is empty if the extent was pending. A restored catalog gives
/// ids out again, so an extent is recognized by its id, its time and its length together.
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
/// Packing and compaction move small files to new blobs, encryption moves public ones, and the old blobs are deleted. A backup therefore
/// has their bytes, and a restore puts these back into the table <c>extent</c>, from where maintenance stores them again.
/// </summary>
internal static class ExtentCopies
{
    private const int MaxBatchRows = 50_000, MaxBatchBytes = 64 << 20;

    public static async Task<long> CopyPendingAsync(this SqlSession db, Stream destination)
    {
        await using DbDataReader row = await db.OpenAsync("SELECT id, created, data FROM extent WHERE blob IS NULL");
        long count = 0;
        for (; await row.ReadAsync(); count++)
            new ExtentCopy(row.GetInt64("id"), row.GetInt64("created"), Blob: [], (byte[])row["data"]).WriteTo(destination);
        return count;
    }

    /// <summary>An encrypted extent that fills a blob by itself never moves, nor does one in a permanent quilt.</summary>
    public static Task<List<PackedExtent>> ListPackedAsync(this SqlSession db, long schemaVersion) => db.QueryAsync(
        $"""
        SELECT e.id, e.length, e.created, e.sealed_key, e.first_column, e.end_column, l.object_id, l.blob_id
        FROM extent e JOIN blob l ON l.id = e.blob
        WHERE e.blob IS NOT NULL AND (e.first_column IS NOT NULL OR e.sealed_key IS NULL)
            {(schemaVersion < 4 ? "" : "AND l.locked_epoch IS NULL")}
        ORDER BY e.blob
        """,
        ReadPacked);

    /// <summary>Makes extents pending again, and releases their quilts. Returns how many there were.</summary>
    /// <param name="db">A write.</param>
    /// <param name="copies">Extents that have been deleted, or are pending, are skipped.</param>
    /// <param name="onlyMoved">Also skips those that are still in the blob that the backup knows.</param>
    public static async Task<long> UnpackAsync(this SqlSession db, IEnumerable<ExtentCopy> copies, bool onlyMoved)
    {
        string hasMoved = onlyMoved ? $"AND (l.object_id <> saved.object_id OR l.state <> {(int)BlobState.Kept})" : "";
        long count = 0;
        foreach (List<ExtentCopy> batch in InBatches(copies))
        {
            await db.RunScriptAsync("CREATE TEMPORARY TABLE saved AS SELECT e.id, created, object_id, data FROM extent e, blob LIMIT 0");
            IEnumerable<object?[]> rows = batch.Select(static copy => new object?[] { copy.Id, copy.Created, copy.Blob, copy.Bytes });
            await db.InsertRowsAsync("saved", "id,created,object_id,data", rows);
            await db.RunScriptAsync(
                $"""
                DELETE FROM saved WHERE (
                    SELECT 1 FROM extent e JOIN blob l ON l.id = e.blob
                    WHERE e.id = saved.id AND e.created = saved.created AND e.length = length(saved.data) {hasMoved}) IS NULL;
                UPDATE blob SET live = live - freed.bytes, released = 1
                FROM (SELECT e.blob AS id, sum(e.length) AS bytes FROM saved JOIN extent e ON e.id = saved.id GROUP BY e.blob) freed
                WHERE blob.id = freed.id;
                UPDATE extent SET data = saved.data, blob = NULL, first_column = NULL, end_column = NULL
                FROM saved WHERE extent.id = saved.id
                """);
            count += await db.NumberAsync("SELECT count(*) FROM saved");
            await db.RunScriptAsync("DROP TABLE saved");
        }

        return count;
    }

    private static PackedExtent ReadPacked(DbDataReader row)
    {
        PackedExtent extent = new(row.GetInt64("id"), row.GetInt64("length"), row.GetInt64("created"), (byte[])row["object_id"]);
        if (!row.IsDBNull("sealed_key"))
            return extent;

        BlobId blob = BcsFormat.FromBytes<BlobId>((byte[])row["blob_id"]);
        return extent with { PlainPlace = new S3BlobPlace(blob, extent.Length, row["first_column"] as long?, row["end_column"] as long?) };
    }

    private static IEnumerable<List<ExtentCopy>> InBatches(IEnumerable<ExtentCopy> copies)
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
