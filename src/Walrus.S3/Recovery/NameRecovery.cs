using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Recovery;

/// <summary>
/// Rebuilds the catalog at the first start after a server was restored from its disks. It loads a snapshot and applies the log of later
/// changes. The restore cannot do this itself, because the snapshot can be read only while the nodes are running. S3 refuses requests until
/// the catalog is rebuilt, and then takes a new snapshot of all rows.
/// </summary>
internal sealed partial class NameRecovery(
    S3Setup setup, CatalogDatabase catalog, CatalogFence fence, SnapshotIndex index, SnapshotReader reader, NetworkClock clock,
    LossAcceptance acceptance, ILogger<NameRecovery> logger) : IJob, IHostedLifecycleService
{
    private static readonly TimeSpan StartWait = TimeSpan.FromSeconds(20);

    private readonly RecoveredNames _names = new(setup.Folder);
    private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public JobOptions Options { get; } = new("s3_recovery") { StartsAtOnce = true };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public string? Progress { get; private set; }

    public bool IsOutage(Exception failure) => failure is S3Exception;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (_names.AreDueFor(await catalog.QueryAsync(SnapshotState.ReadAsync)))
            await RecoverAsync(cancellationToken);
        else if (_names.Exists)
            LogUnused(_names.SetAside());

        await catalog.RefreshUsageAsync();
        await fence.RequireCurrentAsync(cancellationToken);
        Progress = null;
        _finished.TrySetResult();
        return StepResult.Finished;
    }

    /// <summary>Waits briefly for the recovery, so that a small server finishes it before reporting that it is ready.</summary>
    public async Task StartedAsync(CancellationToken cancellationToken) => await _finished.Task
        .WaitAsync(StartWait, clock.Underlying, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task RecoverAsync(CancellationToken cancellationToken)
    {
        Progress = "downloading the snapshot";
        await using FileStream rows = reader.CreateTemporaryFile();
        await CollectAsync(rows, cancellationToken);
        rows.Position = 0;
        if (rows.Length > 0)
            await catalog.WriteManyAsync(db => LoadAsync(db, rows), CancellationToken.None);
        _names.Delete();
    }

    /// <summary>Writes the catalog's rows to a file: first the recovered log's base snapshot, and then the changes in the log.</summary>
    private async Task CollectAsync(FileStream rows, CancellationToken cancellationToken)
    {
        await using FileStream log = File.OpenRead(_names.FileName);
        NameLogSummary? steps = NameLog.Unseal(log, setup.Key, Stream.Null);
        SnapshotLink? newest = (await index.ListHeadsAsync(cancellationToken)).LastOrDefault();
        // If a snapshot was taken after the log's last step, the log is outdated. Use only that snapshot.
        if (newest is not null && (steps is null || steps.LastSnapshot < newest.Label.Number))
        {
            await reader.DownloadAsync(newest, rows, cancellationToken);
            return;
        }

        if (steps?.Base is { } head)
        {
            SnapshotLink snapshot = index.Find(head) ?? throw S3Exception.ServiceUnavailable(
                "The snapshot on which the recovered names build has expired or was deleted. Run 'walrus s3 restore'.");
            await reader.DownloadAsync(snapshot, rows, cancellationToken);
        }

        NameLog.Unseal(log, setup.Key, rows);
    }

    private async Task LoadAsync(SqlSession db, FileStream rows)
    {
        if (!_names.AreDueFor(await SnapshotState.ReadAsync(db)))
            throw S3Exception.ServiceUnavailable("The names were restored in another way meanwhile.");
        await SnapshotFormat.LoadAsync(db, rows, count => Progress = $"{count} rows loaded");
        await acceptance.SkipLostIdsAsync(db);
        RecoveredNames.RecordLoaded(db);
    }

    [LoggerMessage(1, LogLevel.Warning, "S3's database is already in use, so the names from the disks were moved to {File}.")]
    private partial void LogUnused(string file);
}
