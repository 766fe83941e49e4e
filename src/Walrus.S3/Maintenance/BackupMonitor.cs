using System.Text.Json;
using Walrus.Client.Health;
using Walrus.Client.Text;
using Walrus.Grains.Health;
using Walrus.Grains.Time;
using Walrus.S3.Catalog;

namespace Walrus.S3.Maintenance;

/// <summary>The dates of the last complete backups, the oldest first. It is stored as JSON, so properties must never be renamed.</summary>
internal sealed record BackupHistory(DateTimeOffset[] Dates)
{
    private const int MaxDates = 8, MinDates = 3;

    // Runs that are closer count as one, so that trying the command out sets no rhythm.
    private static readonly TimeSpan MinGap = TimeSpan.FromHours(12);

    private static readonly TimeSpan MinPatience = TimeSpan.FromHours(26);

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

/// <summary>
/// Remembers the complete backups, and reports one that is overdue. The history is in <c>progress</c>, so all gateways of a cluster share
/// it, and a restored server begins without one.
/// </summary>
internal sealed class BackupMonitor(CatalogDatabase catalog, HealthRegistry health, NetworkClock clock)
{
    private volatile BackupHistory _history = new([]);

    /// <summary>The age of the last complete backup, or null if none is known.</summary>
    public TimeSpan? Age => _history.Dates is [.., var last] ? new[] { Latest - last, TimeSpan.Zero }.Max() : null;

    /// <summary>The date of a backup that begins now.</summary>
    public DateTimeOffset Latest => clock.DoubtsLeaps ? clock.Calendar.GetUtcNow() : clock.GetUtcNow();

    /// <summary>The time by which backups may be pruned.</summary>
    public DateTimeOffset Earliest => clock.DoubtsLeaps ? clock.Calendar.Earliest : clock.GetUtcNow();

    public Task RecordAsync(DateTimeOffset taken, CancellationToken cancellationToken) =>
        ChangeAsync(history => history.Add(taken), cancellationToken);

    public Task ForgetAsync(CancellationToken cancellationToken) => ChangeAsync(static _ => new BackupHistory([]), cancellationToken);

    public async Task MeasureAsync()
    {
        _history = await catalog.QueryAsync(ReadAsync);
        health.Report(Problems.BackupOverdue, Age is not { } age || _history.FindPatience() is not { } patience || age <= patience ? null
            : $"The last complete backup is {HumanText.RoundDuration((long)age.TotalSeconds)} old. By the rhythm of the earlier ones, "
            + $"another was due within {HumanText.RoundDuration((long)patience.TotalSeconds)}.");
    }

    private static async Task<BackupHistory> ReadAsync(SqlSession db) => await db.FindAsync(
        "SELECT document FROM progress WHERE bucket = $1", static row => JsonSerializer.Deserialize<BackupHistory>(row.GetString(0)),
        ProgressTable.Backups) ?? new BackupHistory([]);

    private async Task ChangeAsync(Func<BackupHistory, BackupHistory> change, CancellationToken cancellationToken)
    {
        await catalog.WriteAsync(
            async db => db.Execute(
                "INSERT INTO progress VALUES ($1, 0, $2) ON CONFLICT (bucket) DO UPDATE SET document = $2",
                ProgressTable.Backups, JsonSerializer.Serialize(change(await ReadAsync(db)))),
            cancellationToken);
        await MeasureAsync();
    }
}
