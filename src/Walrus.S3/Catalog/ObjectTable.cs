using System.Data.Common;
using System.Globalization;
using System.Security.Cryptography;
using Walrus.S3.Model;
using Calendar = Walrus.Runtime.Operations.Time.Calendar;

namespace Walrus.S3.Catalog;

/// <summary>The rows that a request refers to. Each is null if it does not exist.</summary>
/// <param name="Key">The caller's access key.</param>
/// <param name="Object">The latest version of the object, which may be a delete marker.</param>
/// <param name="FirstExtent">The first extent, which is the whole content of a small object. It is loaded only for reads.</param>
internal sealed record Lookup(StoredKey? Key, Bucket? Bucket, StoredObject? Object, Extent? FirstExtent)
{
    public static readonly Lookup Nothing = new(null, null, null, null);
}

/// <summary>
/// The state of a key inside a write transaction, with its bucket's current settings. <c>Current</c> is never a delete marker.
/// </summary>
internal sealed record KeyState(Bucket Bucket, string Key, StoredObject? Current);

/// <summary>
/// The tables <c>object</c>, which has the current version of every key, and <c>object_version</c>, which has old versions and delete
/// markers. Listing objects therefore never skips a row. A version keeps its id when it moves between the tables, and later versions have
/// higher ids. Versioning, locks and quotas are all enforced by this class's put and delete methods.
/// </summary>
internal static class ObjectTable
{
    public const string SummaryColumns = "o.key, o.modified, o.size, o.etag, o.algorithm, o.checksum, o.attributes, o.id, o.version_id";

    /// <summary>The version id of an object that was stored while versioning was off or suspended.</summary>
    public const string NullVersion = "null";

    /// <summary>A placeholder for the column <c>superseded</c>, which the table of current objects does not have.</summary>
    public const string IsLatest = "CAST(NULL AS bigint) AS superseded";

    private const string Content = "o.headers, o.parts, o.upload";
    private const string OfCurrent = $"{SummaryColumns}, {IsLatest}, {Content}", OfOld = $"{SummaryColumns}, o.superseded, {Content}";
    private const string NewestOld = "SELECT id FROM object_version WHERE bucket = $1 AND key = $2 ORDER BY key, age LIMIT 1";
    private const string Stored =
        "id, bucket, key, modified, size, etag, algorithm, checksum, attributes, version_id, headers, parts, upload, first_extent";
    private const string KeyColumns = $"{BucketTable.Columns}, {OfCurrent}";
    private const string LookupColumns = $"{AccessKeyTable.Columns}, {KeyColumns}, {ExtentTable.Columns}, m.modified, m.version_id";

    private static readonly LookupReader Lookups = new(new SqlColumns(LookupColumns));
    private static readonly KeyStateReader KeyStates = new(new SqlColumns(KeyColumns));

    // This also reads OfOld, which has the same columns in the same order because the two are combined with UNION.
    private static readonly ObjectReader Versions = new(new SqlColumns(OfCurrent));

    /// <summary>Finds an access key, a bucket and an object in one round trip. An empty name finds nothing.</summary>
    public static async Task<Lookup> LookUpAsync(this SqlSession db, string accessKey, string bucket, string key, bool withExtent = false)
    {
        // A join on NULL reads no pages, which matters because each commit invalidates the page cache.
        const string Query = $"""
            SELECT {LookupColumns}
            FROM (SELECT 1) one
            LEFT JOIN access_key k ON k.name {AccessKeyTable.MatchesId}
            LEFT JOIN bucket b ON b.name = $2 {BucketTable.JoinSettings}
            LEFT JOIN object o ON o.bucket = b.id AND o.key = $3
            LEFT JOIN extent e ON e.id = CASE WHEN $4 = 1 THEN o.first_extent END {ExtentTable.JoinBlob}
            LEFT JOIN object_version m ON m.bucket = CASE WHEN o.id IS NULL THEN b.id END AND m.key = $3 AND m.superseded IS NULL
            """;
        return (await db.FindAsync(Query, row => Lookups.Read(row, key), accessKey, bucket, key.ToUtf8(), withExtent))!;
    }

    /// <exception cref="S3Exception">The bucket has been deleted.</exception>
    public static async Task<KeyState> FindKeyAsync(this SqlSession db, Bucket bucket, string key) => await db.FindAsync(
        $"""
        SELECT {KeyColumns} FROM bucket b {BucketTable.JoinSettings}
        LEFT JOIN object o ON o.bucket = b.id AND o.key = $2 WHERE b.id = $1
        """,
        row => KeyStates.Read(row, key), bucket.Id, key.ToUtf8())
        ?? throw S3Exception.NoSuchBucket(bucket.Name);

    /// <summary>Finds a version by its version id, or the current version if no id is given.</summary>
    public static async Task<StoredObject?> FindVersionAsync(this SqlSession db, Bucket bucket, string key, string? version)
    {
        if (version is null)
            return (await db.FindKeyAsync(bucket, key)).Current;

        const string OfKey = "o.bucket = $1 AND o.key = $2";
        string test = version == NullVersion ? $"{OfKey} AND o.version_id IS NULL" : $"{OfKey} AND o.id = $3 AND o.version_id = $4";
        return await db.FindAsync(
            $"SELECT {OfCurrent} FROM object o WHERE {test} UNION ALL SELECT {OfOld} FROM object_version o WHERE {test}",
            Read, bucket.Id, key.ToUtf8(), RowOf(version) ?? 0, version);
    }

    /// <summary>Returns whether a version still has its place and its bytes. This does not fetch its parts, which can be long.</summary>
    public static async Task<bool> IsUnchangedAsync(this SqlSession db, StoredObject version) => await db.NumberAsync(
        $"SELECT id FROM {TableOf(version)} WHERE id = $1 AND modified = $2 AND first_extent = $3",
        version.Summary.Id, version.Summary.Modified, FirstExtentOf(version) ?? 0) != 0;

    /// <summary>Finds current and noncurrent versions by row id, including their parts.</summary>
    public static Task<List<StoredObject>> FindVersionsAsync(this SqlSession db, IEnumerable<long> ids) => db.QueryAsync(
        $"SELECT {OfCurrent} FROM object o WHERE o.id {db.InList} UNION ALL SELECT {OfOld} FROM object_version o WHERE o.id {db.InList}",
        Read, ids.ToArray());

    /// <summary>Finds the noncurrent version or delete marker that was a key's latest at the given time, if it still exists.</summary>
    public static async Task<StoredObject?> FindOldVersionAtAsync(
        this SqlSession db, Bucket bucket, string key, DateTimeOffset time, DateTimeOffset now)
    {
        const string Select = $"SELECT {OfOld} FROM object_version o WHERE o.bucket = $1 AND o.key = $2";
        StoredObject? found =
            await db.FindAsync($"{Select} AND o.modified <= $3 ORDER BY o.key, o.age LIMIT 1", Read, bucket.Id, key.ToUtf8(), time);
        List<StoredObject> misdated = await db.QueryAsync(
            $"{Select} AND o.age < $3 AND o.modified > $4 ORDER BY o.key, o.age",
            Read, bucket.Id, key.ToUtf8(), -(found?.Summary.Id ?? 0), now + Calendar.MaxLeap);
        found = misdated.Find(version => version.Summary.WasWrittenBy(time, now)) ?? found;
        return found?.Summary.Superseded > time ? found : null;
    }

    /// <summary>Counts the versions that were superseded by the given time, and the latest markers that existed by then.</summary>
    public static Task<long> CountEndedByAsync(this SqlSession db, Bucket bucket, DateTimeOffset time)
    {
        db.AllowLongStatements();
        return db.NumberAsync(
            "SELECT count(*) FROM object_version WHERE bucket = $1 AND coalesce(superseded, modified) <= $2", bucket.Id, time);
    }

    /// <summary>Counts the versions and markers of the keys from <c>First</c> to <c>Last</c> that date from a time's second.</summary>
    public static Task<long> CountInSecondAsync(this SqlSession db, Bucket bucket, (string First, string Last) keys, DateTimeOffset time)
    {
        const string Test = "bucket = $1 AND key >= $2 AND key <= $3 AND modified >= $4 AND modified < $5";
        DateTimeOffset second = DateTimeOffset.FromUnixTimeSeconds(time.ToUnixTimeSeconds());
        return db.NumberAsync(
            $"SELECT (SELECT count(*) FROM object WHERE {Test}) + (SELECT count(*) FROM object_version WHERE {Test})",
            bucket.Id, keys.First.ToUtf8(), keys.Last.ToUtf8(), second, second.AddSeconds(1));
    }

    public static Task<long> ReadLastIdAsync(this SqlSession db) => db.NumberAsync("SELECT last_id FROM state");

    public static async Task<bool> HasOlderVersionAsync(this SqlSession db, Bucket bucket, ObjectSummary version) => await db.NumberAsync(
        "SELECT id FROM object_version WHERE bucket = $1 AND key = $2 AND age > $3 LIMIT 1", bucket.Id, version.Key.ToUtf8(),
        -version.Id) != 0;

    /// <summary>Counts the noncurrent versions of the position's key that precede the position.</summary>
    public static Task<long> CountNoncurrentBeforeAsync(this SqlSession db, Bucket bucket, VersionPosition position) => db.NumberAsync(
        "SELECT count(*) FROM object_version WHERE bucket = $1 AND key = $2 AND age <= $3 AND superseded IS NOT NULL",
        bucket.Id, position.Key, -position.Behind);

    public static Task<long> CountObjectsAsync(this SqlSession db) => db.NumberAsync("SELECT sum(items) FROM object_usage");

    /// <summary>
    /// Extracts the row id from the start of a version id. This lets a listing continue after a version that has been deleted.
    /// </summary>
    public static long? RowOf(string version) =>
        version.Length == 24
            && long.TryParse(version.AsSpan(0, 16), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out long id)
            ? id
            : null;

    /// <summary>Makes an object or a delete marker the latest version. The caller must already have added its extent references.</summary>
    public static async Task<ObjectSummary> PutObjectAsync(this SqlSession db, KeyState state, StoredObject stored)
    {
        (Bucket bucket, ObjectSummary summary) = (state.Bucket, stored.Summary);
        await db.MakeWayAsync(state, summary.Modified);

        // Row ids are reused after a restore, but the random suffix prevents an old version id from matching a new version.
        long id = await db.NewIdAsync();
        string? version = bucket.Settings.Versioning == Versioning.Enabled
            ? $"{id:x16}{RandomNumberGenerator.GetHexString(8, true)}"
            : null;
        ObjectAttributes attributes =
            summary.IsMarker ? summary.Attributes : bucket.WithDefaults(summary.Attributes, summary.ModifiedSecond);
        bool isDateInDoubt = version is not null && summary.Modified - db.Earliest > Calendar.MaxLeap;
        attributes = attributes with { EarliestDate = isDateInDoubt ? db.Earliest : null };
        summary = summary with { Id = id, Version = version, Attributes = attributes, Superseded = null };
        await db.InsertAsync(bucket, stored with { Summary = summary });
        return summary;
    }

    /// <summary>
    /// Restores a locked version from its record, at its original position among the key's versions. If the database still has the version,
    /// its tags, ACL and legal hold are kept. If another version has taken its row id, it gets a new version id.
    /// </summary>
    public static async Task<ObjectSummary> RestoreVersionAsync(
        this SqlSession db, Bucket bucket, StoredObject recorded, DateTimeOffset now)
    {
        ObjectSummary summary = recorded.Summary;
        if (await db.FindRestoredAsync(bucket, summary) is { Summary: var kept } known)
        {
            ObjectAttributes attributes = kept.Attributes with
            {
                IsSealed = summary.Attributes.IsSealed,
                CustomerKeyCheck = summary.Attributes.CustomerKeyCheck,
                Retention = (kept.Attributes.CompliantUntil > summary.Attributes.CompliantUntil ? kept : summary).Attributes.Retention,
            };
            summary = summary with { Id = kept.Id, Version = kept.Version, Superseded = kept.Superseded, Attributes = attributes };
            StoredObject unlocked = known with { Summary = kept with { Attributes = ObjectAttributes.None } };
            await db.DeleteVersionAsync(bucket, unlocked, bypassesGovernance: false);
        }
        else if (await db.FindVersionsAsync([summary.Id]) is not []
            || await db.FindVersionAsync(bucket, summary.Key, summary.Version ?? NullVersion) is not null)
        {
            long id = await db.NewIdAsync();
            summary = summary with { Id = id, Version = $"{id:x16}{SuffixOf(summary)}" };
        }

        KeyState state = await db.FindKeyAsync(bucket, summary.Key);
        bool isLatest = summary.Id > (state.Current?.Summary.Id ?? await db.NumberAsync(NewestOld, bucket.Id, summary.Key.ToUtf8()));
        if (isLatest)
            await db.MakeWayAsync(state, summary.Modified);
        summary = summary with { Superseded = isLatest ? null : summary.Superseded ?? now };
        await db.InsertAsync(bucket, recorded with { Summary = summary });
        db.MarkPending(summary.Id);
        return summary;
    }

    /// <summary>Deletes a key for a request that specifies no version. Returns the delete marker if the bucket is versioned.</summary>
    public static async Task<ObjectSummary?> DeleteKeyAsync(this SqlSession db, KeyState state, DateTimeOffset now, EventOrigin origin)
    {
        if (state.Bucket.Settings.Versioning != Versioning.Off)
        {
            ObjectSummary marker = await db.PutObjectAsync(state, StoredObject.Marker(state.Key, now));
            db.Events.AddMarker(state, marker, origin);
            return marker;
        }

        if (state.Current is { } current)
        {
            db.Remove(state.Bucket, current, bypassesGovernance: false);
            db.Events.AddDeletion(state.Bucket, current.Summary, origin);
        }

        return null;
    }

    /// <summary>
    /// Permanently deletes a version, unless it is locked. If it was the latest version, the previous one becomes current.
    /// </summary>
    public static async Task DeleteVersionAsync(this SqlSession db, Bucket bucket, StoredObject version, bool bypassesGovernance)
    {
        db.Remove(bucket, version, bypassesGovernance);
        if (version.Summary.Superseded is not null || bucket.Settings.Versioning == Versioning.Off)
            return;

        if (await db.NumberAsync(NewestOld, bucket.Id, version.Summary.Key.ToUtf8()) is > 0 and var id)
        {
            db.Execute($"INSERT INTO object ({Stored}) SELECT {Stored} FROM object_version WHERE id = $1 AND etag <> ''", id);
            db.Execute("DELETE FROM object_version WHERE id = $1 AND etag <> ''", id);
            db.Execute("UPDATE object_version SET superseded = NULL WHERE id = $1", id);
        }
    }

    /// <summary>Updates a version's attributes and parts. The caller must already have added the extent references of new parts.</summary>
    public static async Task UpdateVersionAsync(this SqlSession db, Bucket bucket, StoredObject version)
    {
        db.Execute(
            $"UPDATE {TableOf(version)} SET attributes = $2, parts = $3, first_extent = $4 WHERE id = $1",
            version.Summary.Id, version.Summary.Attributes.Encode(), Part.Encode(version.Parts), FirstExtentOf(version));
        db.RecordLock(bucket, version.Summary);
        await db.RecordIfExposedAsync(bucket, version.Summary);
    }

    private static async Task InsertAsync(this SqlSession db, Bucket bucket, StoredObject stored)
    {
        const string Values = "$1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14";
        ObjectSummary summary = stored.Summary;
        object?[] row =
        [
            summary.Id, bucket.Id, summary.Key.ToUtf8(), summary.Modified, summary.Size, summary.ETag, summary.Algorithm.Name,
            summary.Checksum, summary.Attributes.Encode(), summary.Version, StoredHeaders.Encode(stored.Headers),
            Part.Encode(stored.Parts), stored.Upload, FirstExtentOf(stored),
        ];
        if (summary is { Superseded: null, IsMarker: false })
            db.Execute($"INSERT INTO object ({Stored}) VALUES ({Values})", row);
        else
            db.Execute($"INSERT INTO object_version ({Stored}, age, superseded) VALUES ({Values}, -$1, $15)", [.. row, summary.Superseded]);
        db.CountBytes(bucket, summary.Size);
        db.RecordLock(bucket, summary);
        await db.RecordIfExposedAsync(bucket, summary);
    }

    /// <summary>Finds the row of a recorded version by its original version id, or by the id that an earlier restore gave it.</summary>
    private static async Task<StoredObject?> FindRestoredAsync(this SqlSession db, Bucket bucket, ObjectSummary recorded)
    {
        StoredObject? named = await db.FindVersionAsync(bucket, recorded.Key, recorded.Version ?? NullVersion);
        if (named is not null && (recorded.Version is not null || named.Summary.Modified == recorded.Modified))
            return named;
        if (named is null && await db.FindVersionsAsync([recorded.Id]) is [])
            return null;

        const string Test = "o.bucket = $1 AND o.key = $2 AND o.modified = $3 AND substr(o.version_id, 17) = $4";
        return await db.FindAsync(
            $"SELECT {OfCurrent} FROM object o WHERE {Test} UNION ALL SELECT {OfOld} FROM object_version o WHERE {Test} LIMIT 1",
            Read, bucket.Id, recorded.Key.ToUtf8(), recorded.Modified, SuffixOf(recorded));
    }

    private static string SuffixOf(ObjectSummary version) => version.Version?[16..] ?? "00000000";

    /// <summary>
    /// Prepares a key for a new version. Unless versioning is enabled, the version "null" is removed. Any other latest version becomes
    /// noncurrent.
    /// </summary>
    private static async Task MakeWayAsync(this SqlSession db, KeyState state, DateTimeOffset now)
    {
        (Bucket bucket, string key, StoredObject? current) = state;
        StoredObject? replaced = bucket.Settings.Versioning switch
        {
            Versioning.Off => current,
            Versioning.Suspended => await db.FindVersionAsync(bucket, key, NullVersion),
            _ => null,
        };
        if (replaced is not null)
            db.Remove(bucket, replaced, bypassesGovernance: false);
        if (bucket.Settings.Versioning == Versioning.Off)
            return;

        if (current is null)
        {
            const string Supersede = "UPDATE object_version SET superseded = $3 WHERE bucket = $1 AND key = $2 AND superseded IS NULL";
            db.Execute(Supersede, bucket.Id, key.ToUtf8(), now);
            return;
        }

        db.Execute(
            $"INSERT INTO object_version ({Stored}, age, superseded) SELECT {Stored}, -id, $2 FROM object WHERE id = $1",
            current.Summary.Id, now);
        db.Execute("DELETE FROM object WHERE id = $1", current.Summary.Id);
        if (replaced?.Summary.Id != current.Summary.Id)
            await db.RecordIfExposedAsync(bucket, current.Summary with { Superseded = now });
    }

    private static void Remove(this SqlSession db, Bucket bucket, StoredObject version, bool bypassesGovernance)
    {
        if (version.Summary.Attributes.FindLock(db.Earliest, bypassesGovernance) is { } reason)
            throw S3Exception.AccessDenied(reason);
        db.Execute($"DELETE FROM {TableOf(version)} WHERE id = $1", version.Summary.Id);
        db.Release(version.Segments);
        db.CountBytes(bucket, -version.Summary.Size);
    }

    /// <summary>
    /// Flags the bucket if an unencrypted version is no longer public. The bucket may have become private during the upload, or an ACL or a
    /// newer version may have made this version private.
    /// </summary>
    private static async Task RecordIfExposedAsync(this SqlSession db, Bucket bucket, ObjectSummary version)
    {
        if (bucket.Exposes(version))
            await db.SaveSettingsAsync(bucket, bucket.Settings with { HasExposedObjects = true });
    }

    private static string TableOf(StoredObject version) =>
        version.Summary is { Superseded: null, IsMarker: false } ? "object" : "object_version";

    private static long? FirstExtentOf(StoredObject stored) =>
        stored.Segments.Select(static segment => (long?)segment.Extent).FirstOrDefault();

    private static StoredObject Read(DbDataReader row) => Versions.Read(row);
}
