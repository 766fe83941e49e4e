using System.Data.Common;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>A position in the list of all versions: at this key, after the version with this row id.</summary>
internal sealed record VersionPosition(byte[] Key, long Behind = long.MaxValue)
{
    public static readonly VersionPosition Start = new([]);

    public static VersionPosition After(ObjectSummary version) => new(version.Key.ToUtf8(), version.Id);
}

/// <summary>
/// The keys of a bucket that start with a prefix. With a delimiter, one row is read for each common prefix and a single seek skips the
/// rest, so the cost of a page does not depend on the bucket's size.
/// </summary>
internal sealed class KeyRange(Bucket bucket, string prefix, string delimiter)
{
    // This byte never occurs in UTF-8, so a prefix followed by it sorts after every key with that prefix.
    private const byte Ceiling = 0xFF;

    private const string Columns = $"{ObjectTable.SummaryColumns}, {ObjectTable.IsLatest}";
    private const string Scan = $"SELECT {Columns} FROM object o WHERE bucket = $1 AND key >= $2 AND key < $3 ORDER BY key LIMIT $4";

    // The seeks run inside the database, because a round trip would cost more than the seek itself.
    private const string SkipScan = $"""
        WITH RECURSIVE walk AS (
            SELECT {Columns} FROM object o
            WHERE id = (SELECT id FROM object WHERE bucket = $1 AND key >= $2 AND key < $3 ORDER BY key LIMIT 1)
            UNION ALL
            SELECT {Columns} FROM walk, object o
            WHERE o.id = (
                SELECT id FROM object n WHERE n.bucket = $1 AND n.key >= next_key(walk.key, $5, $6) AND n.key < $3 ORDER BY n.key LIMIT 1))
        SELECT * FROM walk LIMIT $4
        """;

    private const string VersionScan = $"""
        SELECT * FROM (
            SELECT * FROM (
                SELECT {Columns} FROM object o WHERE bucket = $1 AND key >= $2 AND (key > $2 OR -id > $3) AND key < $4
                ORDER BY key LIMIT $5) latest
            UNION ALL SELECT * FROM (
                SELECT {ObjectTable.SummaryColumns}, superseded FROM object_version o
                WHERE bucket = $1 AND (key, age) > ($2, $3) AND key < $4
                ORDER BY key, age LIMIT $5) older
        ) merged ORDER BY key, id DESC LIMIT $5
        """;

    private const string LatestScan = $"""
        SELECT * FROM (
            SELECT * FROM (SELECT {Columns} FROM object o WHERE bucket = $1 AND key >= $2 AND key < $3 ORDER BY key LIMIT $4) objects
            UNION ALL SELECT * FROM (
                SELECT {Columns} FROM object_version o WHERE bucket = $1 AND key >= $2 AND key < $3 AND o.superseded IS NULL
                ORDER BY key LIMIT $4) markers
        ) merged ORDER BY key LIMIT $4
        """;

    // The first key of each common prefix, and each key that has none, among objects and old versions.
    private static readonly string VersionSkipScan = $"""
        WITH RECURSIVE walk (key) AS (
            SELECT {FirstVersionedKey("$2")}
            UNION ALL SELECT {FirstVersionedKey("next_key(walk.key, $5, $6)")} FROM walk WHERE walk.key IS NOT NULL)
        SELECT key FROM walk WHERE key IS NOT NULL LIMIT $4
        """;

    private const string NextUpload =
        $"SELECT {UploadTable.Columns} FROM upload WHERE bucket = $1 AND (key, token) > ($2, $3) AND key < $4 ORDER BY key, token LIMIT 1";

    private static readonly SummaryReader Summaries = new(new SqlColumns(Columns));

    private readonly byte[] _prefix = prefix.ToUtf8(), _delimiter = delimiter.ToUtf8();

    private byte[] End => [.. _prefix, Ceiling];

    /// <summary>Returns the smallest byte string that sorts after a key, or after all keys with its common prefix if it has one.</summary>
    public static byte[] NextKey(byte[] key, int prefixLength, byte[] delimiter)
    {
        int index = key.AsSpan(prefixLength).IndexOf(delimiter);
        return index < 0 ? [.. key, 0] : [.. key.AsSpan(0, prefixLength + index + delimiter.Length), Ceiling];
    }

    /// <summary>Returns the key up to and including the first delimiter after the prefix, or null if there is none.</summary>
    public string? CommonPrefixOf(string key)
    {
        if (delimiter.Length == 0 || !key.StartsWith(prefix, StringComparison.Ordinal))
            return null;
        int index = key.IndexOf(delimiter, prefix.Length, StringComparison.Ordinal);
        return index < 0 ? null : key[..(index + delimiter.Length)];
    }

    /// <summary>
    /// Returns the smallest byte string after a marker. As on Amazon S3, a common prefix is listed only if it sorts after the marker.
    /// </summary>
    public byte[] After(string marker) =>
        CommonPrefixOf(marker) is { } common ? After(common, isPrefix: true) : After(marker, isPrefix: false);

    public static byte[] After(string marker, bool isPrefix) => [.. marker.ToUtf8(), isPrefix ? Ceiling : (byte)0];

    private static string FirstVersionedKey(string start) => $"""
        (SELECT found FROM (
            SELECT (SELECT n.key FROM object n WHERE n.bucket = $1 AND n.key >= {start} AND n.key < $3 ORDER BY n.key LIMIT 1) AS found
            UNION ALL
            SELECT (SELECT v.key FROM object_version v WHERE v.bucket = $1 AND v.key >= {start} AND v.key < $3 ORDER BY v.key LIMIT 1)
        ) firsts WHERE found IS NOT NULL ORDER BY found LIMIT 1)
        """;

    private static byte[] Max(byte[] left, byte[] right) => left.AsSpan().SequenceCompareTo(right) > 0 ? left : right;

    public Task<List<ObjectSummary>> ListObjectsAsync(SqlSession db, byte[] start, int limit) => delimiter.Length == 0
        ? db.QueryAsync(Scan, ReadSummary, bucket.Id, Max(start, _prefix), End, limit)
        : db.QueryAsync(SkipScan, ReadSummary, bucket.Id, Max(start, _prefix), End, limit, _prefix.Length, _delimiter);

    /// <summary>Lists the latest version or delete marker of each key that sorts after the given one.</summary>
    public Task<List<ObjectSummary>> ListLatestAsync(SqlSession db, string? after, int limit) => db.QueryAsync(
        LatestScan, ReadSummary, bucket.Id, after is null ? _prefix : Max(After(after, isPrefix: false), _prefix), End, limit);

    /// <summary>Lists versions and delete markers by key, newest first.</summary>
    public Task<List<ObjectSummary>> ScanVersionsAsync(SqlSession db, VersionPosition start, int limit)
    {
        start = start.Key.AsSpan().SequenceCompareTo(_prefix) < 0 ? new VersionPosition(_prefix) : start;
        return db.QueryAsync(VersionScan, ReadSummary, bucket.Id, start.Key, -start.Behind, End, limit);
    }

    /// <summary>
    /// Lists versions, with one row for each common prefix, of which only the key has a meaning. Only a few rows are read after a common
    /// prefix, because another may follow soon.
    /// </summary>
    public async Task<List<ObjectSummary>> ListVersionsAsync(SqlSession db, VersionPosition start, int limit)
    {
        const int FewRows = 16;
        List<ObjectSummary> rows = [];
        for (int batch = delimiter.Length == 0 ? limit : FewRows; rows.Count < limit;)
        {
            List<ObjectSummary> found = await ScanVersionsAsync(db, start, batch);
            rows.AddRange(found.Where((row, index) => index == 0 || !HaveCommonPrefix(found[index - 1], row)).Take(limit - rows.Count));
            if (found.Count < batch)
                break;

            string? common = CommonPrefixOf(found[^1].Key);
            start = common is null ? VersionPosition.After(found[^1]) : await AddPrefixesAsync(db, rows, common, limit);
            batch = common is null ? Math.Min(2 * batch, limit) : FewRows;
        }

        return rows;

        bool HaveCommonPrefix(ObjectSummary left, ObjectSummary right) =>
            CommonPrefixOf(left.Key) is { } shared && shared == CommonPrefixOf(right.Key);
    }

    /// <summary>
    /// Lists uploads by key and age, starting after the given upload. Without a token, it starts after all uploads of the key.
    /// </summary>
    public async Task<List<MultipartUpload>> ListUploadsAsync(SqlSession db, string key, string token, int limit)
    {
        List<MultipartUpload> uploads = [];
        while (uploads.Count < limit)
        {
            token = CommonPrefixOf(key) is null ? token : "";
            byte[] marker = token.Length == 0 ? After(key) : key.ToUtf8(), start = Max(_prefix, marker);
            byte[] afterToken = start == marker ? token.ToUtf8() : [];
            MultipartUpload? next = await db.FindAsync(NextUpload, UploadTable.Read, bucket.Id, start, afterToken, End);
            if (next is null)
                break;
            uploads.Add(next);
            (key, token) = MarkerOf(next);
        }

        return uploads;
    }

    public (string Key, string Token) MarkerOf(MultipartUpload upload) =>
        CommonPrefixOf(upload.Key) is { } common ? (common, "") : (upload.Key, upload.Token);

    /// <summary>Adds the common prefixes that directly follow one, with a seek for each. Returns the position behind the last.</summary>
    private async Task<VersionPosition> AddPrefixesAsync(SqlSession db, List<ObjectSummary> rows, string last, int limit)
    {
        for (int batch = 2; rows.Count < limit; batch *= 4)
        {
            List<string> keys = await db.QueryAsync(
                VersionSkipScan, static row => row.GetKey(0), bucket.Id, After(last, isPrefix: true), End,
                Math.Min(batch, limit - rows.Count), _prefix.Length, _delimiter);
            string[] prefixes = [.. keys.Select(CommonPrefixOf).TakeWhile(static common => common is not null)!];
            ObjectSummary any = rows[^1];
            rows.AddRange(prefixes.Select(common => any with { Key = common }));
            last = prefixes.LastOrDefault(last);
            if (prefixes.Length < batch)
                break;
        }

        return new VersionPosition(After(last, isPrefix: true));
    }

    private static ObjectSummary ReadSummary(DbDataReader row) => Summaries.Read(row);
}
