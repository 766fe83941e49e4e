using Walrus.Client.Health;
using Walrus.Client.Text;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Remembers the complete backups, and reports one that is overdue. The history is in <c>progress</c>, so all gateways of a cluster share
/// it. No archive or snapshot has it.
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
        _history = await catalog.QueryAsync(BackupHistory.ReadAsync);
        health.Report(Problems.BackupOverdue, Age is not { } age || _history.FindPatience() is not { } patience || age <= patience ? null
            : $"The last complete backup is {HumanText.RoundDuration((long)age.TotalSeconds)} old. By the rhythm of the earlier ones, "
            + $"another was due within {HumanText.RoundDuration((long)patience.TotalSeconds)}.");
    }

    private async Task ChangeAsync(Func<BackupHistory, BackupHistory> change, CancellationToken cancellationToken)
    {
        await catalog.WriteAsync(async db => change(await BackupHistory.ReadAsync(db)).Save(db), cancellationToken);
        await MeasureAsync();
    }
}
