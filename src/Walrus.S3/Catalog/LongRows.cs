using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>
/// Finds the objects whose rows are too long for the reserve to cover. Changing an object writes its whole row again. So does deleting it
/// in a versioned bucket, which also adds a marker.
/// </summary>
internal static class LongRows
{
    /// <summary>The most that the row and the marker of an ordinary object take together.</summary>
    public const int OrdinaryBytes = 1024;

    // The search reads only the newest objects, so that its time does not grow with the catalog.
    private const int MaxObjects = 50_000;

    /// <summary>Returns the bytes that hiding a version writes, or 0 if there is no version or its row is ordinary.</summary>
    public static long SizeOfHiding(StoredObject? version) =>
        version is not null && RowSize.Of(version) + RowSize.OfMarker(version.Summary.Key) is > OrdinaryBytes and var bytes ? bytes : 0;

    /// <summary>Returns the bytes that writing a version's row again takes, or 0 if the row is ordinary.</summary>
    public static long SizeOfChange(StoredObject version) => SizeOfHiding(version) > 0 ? RowSize.Of(version) : 0;

    /// <summary>Returns the bytes that a key's new version takes now, and when it is deleted.</summary>
    public static VersionSize SizeOfAdding(KeyState state, StoredObject version) => state.Bucket.Settings.Versioning == Versioning.Off
        ? new VersionSize(RowSize.Of(version), Hidden: 0, ToHide: 0)
        : new VersionSize(RowSize.Of(version), SizeOfHiding(state.Current), SizeOfHiding(version));

    /// <summary>Adds up <see cref="SizeOfHiding"/> for the newest objects, as far as their buckets are versioned.</summary>
    public static async Task<long> MeasureAsync(SqlSession db)
    {
        List<(long Bucket, long Bytes)> sums = await db.QueryAsync(
            $"""
            SELECT bucket, sum(bytes) FROM (
                SELECT bucket, {2 * RowSize.Fixed} + 2 * length(key) + length(headers) + coalesce(length(attributes), 0) + length(parts)
                    AS bytes
                FROM object ORDER BY id DESC LIMIT {MaxObjects}) newest
            WHERE bytes > {OrdinaryBytes} GROUP BY bucket
            """,
            static row => (row.GetInt64(0), row.GetNumber(1)));
        long total = 0;
        foreach ((long id, long bytes) in sums)
            total += await db.FindBucketAsync(id) is { Settings.Versioning: not Versioning.Off } ? bytes : 0;
        return total;
    }
}

/// <summary>The bytes that a new version takes in the catalog.</summary>
/// <param name="Row">The size of its own row.</param>
/// <param name="Hidden">What hiding the previous version writes, if that version's row is long.</param>
/// <param name="ToHide">What hiding the new version will write, if its row is long.</param>
internal readonly record struct VersionSize(long Row, long Hidden, long ToHide);
