using System.Text.Json;

namespace Walrus.S3.Catalog;

/// <summary>The dates of the last complete backups, the oldest first. It is stored as JSON, so properties must never be renamed.</summary>
internal sealed record BackupHistory(DateTimeOffset[] Dates)
{
    private const int MaxDates = 8, MinDates = 3;

    // Runs that are closer count as one, so that trying the command out sets no rhythm.
    private static readonly TimeSpan MinGap = TimeSpan.FromHours(12);

    private static readonly TimeSpan MinPatience = TimeSpan.FromHours(26);

    public static async Task<BackupHistory> ReadAsync(SqlSession db) => await db.FindAsync(
        "SELECT document FROM progress WHERE bucket = $1", static row => JsonSerializer.Deserialize<BackupHistory>(row.GetString(0)),
        ProgressTable.Backups) ?? new BackupHistory([]);

    public void Save(SqlSession db) => db.Execute(
        "INSERT INTO progress VALUES ($1, 0, $2) ON CONFLICT (bucket) DO UPDATE SET document = $2",
        ProgressTable.Backups, JsonSerializer.Serialize(this));

    /// <summary>
    /// The age at which the last backup is overdue, or null if there is no rhythm yet. It follows the longest recent gap, so that a
    /// schedule without weekends raises no alarm.
    /// </summary>
    public TimeSpan? FindPatience()
    {
        TimeSpan[] gaps = [.. Dates.Skip(1).Zip(Dates, static (later, earlier) => later - earlier).Where(static gap => gap >= MinGap)];
        return gaps.Length < MinDates - 1 ? null : new[] { gaps.Max() * 1.5, MinPatience }.Max();
    }

    /// <summary>Adds a backup. The last date stays only if it is far enough from the one before it.</summary>
    public BackupHistory Add(DateTimeOffset taken)
    {
        // A date that is later than the new one comes from a clock that has been corrected since, or from a run beside this one.
        DateTimeOffset[] earlier = Array.FindAll(Dates, date => date <= taken);
        if (earlier is [.., var previous, var last] && last - previous < MinGap)
            earlier = earlier[..^1];
        return new BackupHistory([.. earlier.TakeLast(MaxDates - 1), taken]);
    }
}
