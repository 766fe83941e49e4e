using Microsoft.Data.Sqlite;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.S3.Model;

namespace Walrus.Benchmarks.Aged;

/// <summary>
/// Inserts an object for each blob into the only bucket of a stopped server. S3's catalog snapshots do not include these objects.
/// </summary>
internal sealed class AgedCatalog : IDisposable
{
    private const string Insert = """
        INSERT INTO blob (id, bucket, object_id, blob_id, units, end_epoch, size, live, touched, state)
        SELECT $id, id, $object, $blob, 1, $end, $size, $size, created, 0 FROM bucket;
        INSERT INTO extent (id, bucket, refs, length, created, blob) SELECT $id + 1, id, 1, $size, created, $id FROM bucket;
        INSERT INTO object (id, bucket, key, modified, size, etag, algorithm, checksum, headers, parts, first_extent)
        SELECT $id + 2, id, CAST($key AS BLOB), created, $size, $etag, $algorithm, $checksum, '', $parts, $id + 1 FROM bucket;
        """;

    private const int FirstId = 1000, RowsPerBlob = 3;

    private readonly SqliteConnection _database;
    private readonly SqliteCommand _insert;

    public AgedCatalog(string folder)
    {
        _database = Open(folder);
        using SqliteCommand begin = new("PRAGMA cache_size = -2000000; BEGIN IMMEDIATE", _database);
        begin.ExecuteNonQuery();
        _insert = new SqliteCommand(Insert, _database);
    }

    /// <summary>Returns whether the S3 database has a blob that expires in this epoch. It is safe to call while the server runs.</summary>
    public static bool HasBlobEndingIn(string folder, Epoch end)
    {
        using SqliteConnection database = Open(folder);
        using SqliteCommand query = new("SELECT 1 FROM blob WHERE state = 0 AND size > 0 AND end_epoch = $end LIMIT 1", database);
        query.Parameters.AddWithValue("$end", end.Value);
        return query.ExecuteScalar() is not null;
    }

    public void Add(AgedBlob blob, Epoch end)
    {
        long id = FirstId + (long)blob.Number * RowsPerBlob;
        byte[] content = AgedBlob.ContentOf(blob.Number);
        Dictionary<ChecksumAlgorithm, byte[]> sums = new()
        {
            [ChecksumAlgorithm.Md5] = ChecksumAlgorithm.Md5.Hash([content]),
            [ChecksumAlgorithm.Default] = ChecksumAlgorithm.Default.Hash([content]),
        };

        SqliteParameterCollection values = _insert.Parameters;
        values.Clear();
        values.AddWithValue("$id", id);
        values.AddWithValue("$object", BcsFormat.ToBytes(blob.Object));
        values.AddWithValue("$blob", BcsFormat.ToBytes(blob.Id));
        values.AddWithValue("$end", end.Value);
        values.AddWithValue("$size", AgedBlob.Length);
        values.AddWithValue("$key", AgedBlob.KeyOf(blob.Number));
        values.AddWithValue("$etag", Convert.ToHexStringLower(sums[ChecksumAlgorithm.Md5]));
        values.AddWithValue("$algorithm", ChecksumAlgorithm.Default.Name);
        values.AddWithValue("$checksum", Convert.ToBase64String(sums[ChecksumAlgorithm.Default]));
        values.AddWithValue("$parts", Part.Encode([new Part(1, sums, [new Segment(id + 1, 0, AgedBlob.Length)])]));
        _insert.ExecuteNonQuery();
    }

    public void Commit()
    {
        using SqliteCommand commit = new("UPDATE state SET last_id = (SELECT max(id) FROM object); DELETE FROM change; COMMIT", _database);
        commit.ExecuteNonQuery();
    }

    public void Dispose()
    {
        _insert.Dispose();
        _database.Dispose();
    }

    private static SqliteConnection Open(string folder)
    {
        SqliteConnectionStringBuilder file = new() { DataSource = Path.Combine(folder, "s3", "names.db"), Pooling = false };
        SqliteConnection database = new(file.ConnectionString);
        database.Open();
        return database;
    }
}
