using Microsoft.Data.Sqlite;

namespace Walrus.S3.Catalog;

/// <summary>
/// Orders the states of one catalog. Each field only grows while those before it stay the same, so every change to a saved row gives a
/// later version. Loading a snapshot skips many ids, so it gives a later version too.
/// </summary>
/// <param name="Snapshot">The number of the last snapshot attempt.</param>
/// <param name="IsSettled">Whether that attempt has ended. The numbering of changes restarts only after that.</param>
internal sealed record CatalogVersion(long LastId, long Snapshot, bool IsSettled, long LastChange)
{
    public static CatalogVersion Of(SnapshotState state) => new(state.LastId, state.Number, state.Token is null, state.LastChange);

    /// <summary>
    /// Reads the state of a catalog in SQLite without changing its files. Returns null if it is missing, unreadable or has never been used.
    /// </summary>
    public static async Task<SnapshotState?> FindStateAsync(string folder)
    {
        using SqliteEngine engine = new(folder) { IsReadOnly = true };
        if (!engine.MayExist)
            return null;
        try
        {
            await using SqlSession db = await engine.BeginAsync(SessionKind.OneQuery);
            return await SnapshotState.ReadAsync(db) is { LastId: > 0 } state ? state : null;
        }
        catch (SqliteException)
        {
            // S3 reports the failure when it opens the database, and its fence compares the database once that succeeds.
            return null;
        }
    }

    public bool IsBefore(CatalogVersion other) =>
        (LastId, Snapshot, IsSettled, LastChange).CompareTo((other.LastId, other.Snapshot, other.IsSettled, other.LastChange)) < 0;
}
