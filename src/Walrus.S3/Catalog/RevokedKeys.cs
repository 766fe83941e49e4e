using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>
/// The access keys that were deleted most recently, and whether the derived root key was replaced. The restore of a backup takes this list
/// from the catalog that it replaces, so that it revives none of them.
/// </summary>
internal static class RevokedKeys
{
    /// <summary>The entry for the root key that derives from <c>buckets.key</c>.</summary>
    public const string DerivedRoot = "root";

    private const int MaxKeys = 10_000;

    /// <summary>Returns the entry of a stored key. A new key with the same id gets another one.</summary>
    public static string EntryOf(string id, long createdMilliseconds) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(FormattableString.Invariant($"{createdMilliseconds} {id}"))), 0, 8);

    /// <summary>Lists the entries in the order in which a full list forgets them.</summary>
    public static async Task<string[]> ListRevokedKeysAsync(this SqlSession db)
    {
        string[] saved = await ReadSavedAsync(db);
        return await db.HasLocalRootNoteAsync() ? [.. saved.Union([DerivedRoot])] : saved;
    }

    /// <summary>Deletes a key for good. Returns false if it does not exist.</summary>
    public static async Task<bool> TryRevokeKeyAsync(this SqlSession db, string id)
    {
        if (await db.FindAccessKeyAsync(id) is not { } key)
            return false;
        await db.AddRevokedKeysAsync(EntryOf(key));
        return await db.TryDeleteKeyAsync(id);
    }

    /// <summary>
    /// Deletes expired keys for good, because a backup may be older than their end. Their entries go first, so that they never displace
    /// those of keys that have leaked.
    /// </summary>
    public static async Task RevokeExpiredKeysAsync(this SqlSession db, IReadOnlyList<StoredKey> keys)
    {
        foreach (StoredKey key in keys)
            await db.TryDeleteKeyAsync(key.Id);
        string[] saved = await ReadSavedAsync(db);
        SaveIfLonger(db, saved, [.. keys.Select(static key => EntryOf(key)).Except(saved), .. saved]);
    }

    public static async Task AddRevokedKeysAsync(this SqlSession db, params IReadOnlyList<string> entries)
    {
        string[] saved = await ReadSavedAsync(db);
        SaveIfLonger(db, saved, [.. saved.Except(entries).Union(entries)]);
    }

    /// <summary>Deletes the keys that a backup has brought back although they were revoked, and remembers all entries.</summary>
    public static async Task RevokeAgainAsync(this SqlSession db, IReadOnlyList<string> entries)
    {
        HashSet<string> revoked = [.. entries];
        foreach (StoredKey key in await db.ListKeysAsync())
        {
            if (revoked.Contains(EntryOf(key)))
                await db.TryDeleteKeyAsync(key.Id);
        }

        await db.AddRevokedKeysAsync(entries);
    }

    public static async Task<bool> HasSavedRootNoteAsync(this SqlSession db) => (await ReadSavedAsync(db)).Contains(DerivedRoot);

    /// <summary>Whether the replacement is in <c>progress</c>, which causes no snapshot and survives the loading of one.</summary>
    public static async Task<bool> HasLocalRootNoteAsync(this SqlSession db) =>
        await db.NumberAsync("SELECT count(*) FROM progress WHERE bucket = $1", ProgressTable.ReplacedRoot) > 0;

    public static void SaveLocalRootNote(this SqlSession db) =>
        db.Execute("INSERT INTO progress VALUES ($1, 0, '') ON CONFLICT (bucket) DO NOTHING", ProgressTable.ReplacedRoot);

    private static string EntryOf(StoredKey key) => EntryOf(key.Id, key.Created.ToUnixTimeMilliseconds());

    private static void SaveIfLonger(SqlSession db, string[] saved, string[] all)
    {
        if (all.Length == saved.Length)
            return;
        string[] kept = [.. all.Where((entry, index) => entry == DerivedRoot || index >= all.Length - MaxKeys)];
        db.SaveNote(NoteRows.RevokedKeys, JsonSerializer.Serialize(kept));
    }

    private static async Task<string[]> ReadSavedAsync(SqlSession db) =>
        await db.FindNoteAsync(NoteRows.RevokedKeys) is { } document ? JsonSerializer.Deserialize<string[]>(document)! : [];
}
