using System.Text.Json;

namespace Walrus.S3.Catalog;

/// <summary>The hold of a running <c>walrus backup --to</c>. It is stored as JSON, so properties must never be renamed.</summary>
/// <param name="LastRow">The hold covers the blobs whose row ids are no higher.</param>
/// <param name="Renewed">The time on the machine's clock at which the run was last heard of.</param>
internal sealed record RunHold(string Id, string Target, long LastRow, DateTimeOffset Renewed, TimeSpan Duration)
{
    // A clock that was set back must not prolong the hold of a killed run. If a living run loses its hold, it only fails.
    public bool IsOver(DateTimeOffset now) => (now - Renewed).Duration() > Duration;
}

/// <summary>
/// Keeps the holds of running backups in one row of <c>progress</c>, whose stamp is the highest row id that any of them covers. So a hold
/// costs the same for any number of blobs, causes no snapshot, and is in no backup. It protects until it is removed, whatever the time.
/// </summary>
internal static class RunHolds
{
    /// <summary>A condition on the table <c>blob</c>, which is true if a running backup needs the blob.</summary>
    public static readonly string CoverBlob = FormattableString.Invariant(
        $"(blob.id <= coalesce((SELECT p.stamp FROM progress p WHERE p.bucket = {ProgressTable.RunHolds}), 0))");

    public static async Task<List<RunHold>> ListRunHoldsAsync(this SqlSession db) => await db.FindAsync(
        "SELECT document FROM progress WHERE bucket = $1", static row => JsonSerializer.Deserialize<List<RunHold>>(row.GetString(0)),
        ProgressTable.RunHolds) ?? [];

    public static void SaveRunHolds(this SqlSession db, List<RunHold> holds) => db.Execute(
        "INSERT INTO progress VALUES ($1, $2, $3) ON CONFLICT (bucket) DO UPDATE SET stamp = $2, document = $3",
        ProgressTable.RunHolds, holds.Select(static hold => hold.LastRow).DefaultIfEmpty().Max(), JsonSerializer.Serialize(holds));
}
