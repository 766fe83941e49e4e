using System.Text.Json;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.S3.Catalog;

/// <summary>
/// Remembers the blobs with lock records that a restored catalog does not know. Loading a snapshot or a backup begins the search, the
/// audit that follows adds what it finds, and <c>walrus s3 restore --locked</c> ends it.
/// </summary>
/// <param name="IsSearching">Whether the first audit after the restore is still running.</param>
/// <param name="Blobs">The ids of some of the blob objects, in BCS.</param>
internal sealed record DroppedLocks(bool IsSearching, byte[][] Blobs)
{
    private const int MaxBlobs = 100;

    public static void BeginSearch(SqlSession db) => Save(db, new DroppedLocks(IsSearching: true, []));

    public static async Task AddAsync(SqlSession db, IEnumerable<ObjectId> blobs)
    {
        if (await ReadAsync(db) is { IsSearching: true } known)
            Save(db, known with { Blobs = [.. known.Blobs.Concat(blobs.Select(static id => BcsFormat.ToBytes(id))).Take(MaxBlobs)] });
    }

    public static async Task EndSearchAsync(SqlSession db)
    {
        if (await ReadAsync(db) is { IsSearching: true } known)
            Save(db, known with { IsSearching = false });
    }

    public static void Forget(SqlSession db) => ProgressTable.Forget(db, ProgressTable.DroppedLocks);

    /// <summary>Lists the blobs that no version uses. The audit may also have seen a record just before its row was written.</summary>
    public static async Task<List<ObjectId>> ListAsync(SqlSession db)
    {
        List<ObjectId> unused = [];
        foreach (ObjectId id in (await ReadAsync(db))?.Blobs.Select(static id => BcsFormat.FromBytes<ObjectId>(id)) ?? [])
        {
            if (await db.FindBlobAsync(id) is not { Live: > 0 })
                unused.Add(id);
        }

        return unused;
    }

    private static Task<DroppedLocks?> ReadAsync(SqlSession db) => db.FindAsync(
        "SELECT document FROM progress WHERE bucket = $1",
        static row => JsonSerializer.Deserialize<DroppedLocks>(row.GetString(0))!, ProgressTable.DroppedLocks);

    private static void Save(SqlSession db, DroppedLocks value) => db.Execute(
        "INSERT INTO progress VALUES ($1, 0, $2) ON CONFLICT (bucket) DO UPDATE SET document = $2",
        ProgressTable.DroppedLocks, JsonSerializer.Serialize(value));
}
