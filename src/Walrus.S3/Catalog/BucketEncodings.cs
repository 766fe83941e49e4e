using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>The encodings of all buckets by id, including deleted buckets whose blobs are still used by copies.</summary>
internal sealed class BucketEncodings(Dictionary<long, BucketSettings> settings)
{
    // Conditions on the table bucket_setting. Text from users cannot match them, because JSON escapes its quotes.
    public const string IsCompact = """document LIKE '%"Encoding":"Compact"%'""";
    public const string IsBalanced = """document LIKE '%"Encoding":"Balanced"%'""";
    public const string IsChanging = """document LIKE '%"EncodingChange":%'""";
    public const string HasEncoding = """document LIKE '%"Encoding":%'""";
    public const string HasLock = """document LIKE '%"HasLock":true%'""";

    // The number of a bucket's encoding, as in the column blob.compact.
    private const string Number = $"CASE WHEN {IsCompact} THEN 1 WHEN {IsBalanced} THEN 2 ELSE 0 END";

    /// <summary>The latest change of encoding whose effect on shared bytes has not been checked yet.</summary>
    public long? PendingChange { get; } = settings.Values.Max(static bucket => bucket.EncodingChange);

    public BucketEncoding this[long bucket] => settings.GetValueOrDefault(bucket)?.Encoding ?? BucketEncoding.Full;

    public static async Task<BucketEncodings> ReadAsync(SqlSession db)
    {
        List<KeyValuePair<long, BucketSettings>> rows = await db.QueryAsync(
            $"SELECT bucket, document FROM bucket_setting WHERE {HasEncoding}",
            static row => KeyValuePair.Create(row.GetInt64(0), BucketSettings.Decode(row.GetString(1))));
        return new BucketEncodings(rows.ToDictionary());
    }

    public static string Is(BucketEncoding encoding) => $"{Number} = {(int)encoding}";

    /// <summary>Lists the encodings that have been set for buckets that still exist.</summary>
    public static Task<List<BucketEncoding>> ListUsedAsync(SqlSession db) => db.QueryAsync(
        $"SELECT DISTINCT {Number} FROM bucket_setting s JOIN bucket b ON b.id = s.bucket WHERE {HasEncoding}",
        static row => (BucketEncoding)row.GetNumber(0));

    /// <summary>
    /// Throws if a copied object can no longer share the source object's bytes. This can happen if a bucket's encoding or Object Lock
    /// setting changed during the copy.
    /// </summary>
    public static async Task RequireSameAsync(SqlSession db, long source, long target)
    {
        if (source == target)
            return;
        List<(long Bucket, BucketEncoding Encoding, bool HasLock)> rows = await db.QueryAsync(
            $"SELECT bucket, {Number}, {HasLock} FROM bucket_setting WHERE bucket IN ($1, $2)",
            static row => (row.GetInt64(0), (BucketEncoding)row.GetNumber(1), row.GetBoolean(2)), source, target);
        var (from, to) = (rows.Find(row => row.Bucket == source), rows.Find(row => row.Bucket == target));
        if (from.Encoding != to.Encoding)
            throw S3Exception.SlowDown("The encoding of a bucket changed during the copy.");

        // Object Lock was enabled on the target during the copy, so the copy must no longer share the source's bytes. Locking would move
        // them, which would break the source's backups. A retry copies the bytes instead.
        if (to is { Encoding: BucketEncoding.Compact, HasLock: true } && !from.HasLock)
            throw S3Exception.SlowDown("Object Lock was enabled during the copy.");
    }

    public bool HasPendingChange(long bucket) => settings.GetValueOrDefault(bucket)?.EncodingChange is not null;

    public bool IsCompactWithLock(long bucket) => settings.GetValueOrDefault(bucket) is { Encoding: BucketEncoding.Compact, HasLock: true };

    /// <summary>Marks all pending changes as checked. The encodings must have been read in the same transaction.</summary>
    public void CompleteChanges(SqlSession db)
    {
        foreach (long bucket in settings.Keys.Where(HasPendingChange))
        {
            BucketSettings done = settings[bucket] with { EncodingChange = null };
            db.Execute("UPDATE bucket_setting SET document = $2 WHERE bucket = $1", bucket, done.Encode());
        }
    }
}
