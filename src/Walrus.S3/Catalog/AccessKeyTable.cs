using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>The table <c>access_key</c>.</summary>
internal static class AccessKeyTable
{
    public const string Columns = "k.name, k.owner, k.bucket, k.read_only, k.created, k.secret";

    /// <summary>
    /// The prefix that hides an access key from older releases, if the key uses a property that was added in 1.4. The id "abc" is stored as
    /// "/abc", which is never a valid id. Older releases still keep the row in their snapshots and backups.
    /// </summary>
    public const char ExtendedPrefix = '/';

    /// <summary>
    /// A SQL fragment that matches the key id in $1, with or without a leading slash. Put it after the column <c>name</c>.
    /// </summary>
    public const string MatchesId = "IN ($1, '/' || $1)";

    private static readonly AccessKeyReader Reader = new(new SqlColumns(Columns));

    public static Task<List<StoredKey>> ListKeysAsync(this SqlSession db) =>
        db.QueryAsync($"SELECT {Columns} FROM access_key k ORDER BY id", Reader.Read);

    public static Task<StoredKey?> FindAccessKeyAsync(this SqlSession db, string id) =>
        db.FindAsync($"SELECT {Columns} FROM access_key k WHERE k.name {MatchesId}", Reader.Read, id);

    /// <summary>Lists the users. A user exists as long as it has an access key.</summary>
    public static async Task<HashSet<string>> ListUsersAsync(this SqlSession db) =>
        [S3Setup.RootUser, .. await db.QueryAsync("SELECT DISTINCT owner FROM access_key", static row => row.GetString(0))];

    public static async Task<bool> HasUserAsync(this SqlSession db, string user) =>
        await db.NumberAsync("SELECT id FROM access_key WHERE owner = $1 LIMIT 1", user) != 0;

    /// <summary>Inserts a key. Returns false if another key has the same id.</summary>
    public static async Task<bool> TryInsertKeyAsync(this SqlSession db, StoredKey key)
    {
        if (await db.NumberAsync($"SELECT id FROM access_key WHERE name {MatchesId}", key.Id) != 0)
            return false;

        string name = key.IsExtended ? ExtendedPrefix + key.Id : key.Id;
        db.Execute(
            "INSERT INTO access_key (id, name, secret, owner, bucket, read_only, created) VALUES ($1, $2, $3, $4, $5, $6, $7)",
            await db.NewIdAsync(), name, key.Sealed, key.User, key.Bucket, key.ReadOnly, key.Created);
        return true;
    }

    /// <summary>Deletes a key. Returns false if it does not exist.</summary>
    public static async Task<bool> TryDeleteKeyAsync(this SqlSession db, string id) =>
        await db.NumberAsync($"DELETE FROM access_key WHERE name {MatchesId} RETURNING id", id) != 0;
}
