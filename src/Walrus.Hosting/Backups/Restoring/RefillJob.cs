using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Walrus.Client.Writing;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Backups.Targets;
using Walrus.Hosting.Files;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Queries;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;

namespace Walrus.Hosting.Backups.Restoring;

/// <summary>
/// Brings the blobs of a restored ledger back from the backup's target. It walks over them in the ledger's order, and saves its place in
/// the <see cref="RestoreNote"/>, so that it resumes after a kill. It waits for a target or a node that fails, and gives a blob up only
/// if a working target lacks it twice.
/// </summary>
/// <param name="key">The key that the command has read, whose file may be a pipe. Without it, the job reads that file.</param>
internal sealed class RefillJob(
    LedgerStore store, DataFolder data, RefillSource source, BlobRefiller refiller, LedgerReplica replica, CommitteeDirectory committees,
    ClusterNodes cluster, IConfiguration configuration, NetworkClock clock, CatalogDatabase? catalog = null, BackupKey? key = null)
    : IJob
{
    private const int BlobsAtOnce = 16;

    private static readonly TimeSpan SavePeriod = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile RefillState? _state;
    private volatile string? _obstacle;
    private long _savedAt;

    public JobOptions Options { get; } = new("restore_blobs") { StartsAtOnce = true, IsReportedElsewhere = true };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public string? Progress => _state?.Describe();

    /// <summary>What keeps the restore from going on, or null.</summary>
    public string? Obstacle => _obstacle;

    public Task Ended => _ended.Task;

    public bool IsOutage(Exception failure) => failure is BackupException or InsufficientConfirmationsException;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        try
        {
            // A later restore from an archive or from the disks leaves nothing to fetch.
            if (await store.FindNoteAsync(cancellationToken) is { Refill: { } saved })
                await RefillAsync(saved, cancellationToken);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            _obstacle = $"It waits, and tries again: {exception.Message}";
            throw;
        }

        File.Delete(data.RefillSource);
        _ended.SetResult();
        return StepResult.Finished;
    }

    private async Task RefillAsync(RefillState state, CancellationToken cancellationToken)
    {
        await replica.CatchUpAsync(cancellationToken);
        if (state.Until is null)
            await SaveAsync(state = Measure(state), cancellationToken);
        _state = state;
        RequireEveryNode();

        using BackupTarget target = await OpenTargetAsync(state.Network, cancellationToken);
        if (!state.IsFinished)
        {
            state = await WalkAsync(target, state, cancellationToken);
            await RecallBackupsAsync(target, cancellationToken);
        }

        List<BlobId> missing = await TryAgainAsync(target, state.Lost, cancellationToken);
        HashSet<BlobId> deleted = await SelectDeletedAsync(target, state, missing, cancellationToken);
        state = state with { Lost = [.. missing.Except(deleted)], Deleted = [.. state.Deleted, .. deleted], IsFinished = true };
        await SaveAsync(state, cancellationToken);
    }

    private RefillState Measure(RefillState state) => replica.Read(machine => state with
    {
        Until = machine.NextEventPosition,
        TotalBlobs = machine.CertifiedCount,
        TotalBytes = (long)machine.CertifiedBytes,
    });

    /// <summary>Until a node has started in this cluster, the ledger has its former address, where the original may still run.</summary>
    private void RequireEveryNode()
    {
        string[] absent = [.. committees.Current.Members.Select(static member => member.Name).Where(name => !cluster.Hosts(name))];
        if (absent is not [])
            throw new BackupException($"Start these nodes, each with its --node-name: {string.Join(", ", absent)}.");
    }

    private async Task<BackupTarget> OpenTargetAsync(string network, CancellationToken cancellationToken)
    {
        BackupTarget target = await source.OpenAsync(key ?? BackupKey.Read(source.KeyFile), configuration, cancellationToken);
        target.ScratchFolder = data.Root;
        if (target.Network == network)
            return target;
        target.Dispose();
        throw new BackupException($"The backups in {source.Target} belong to another network.");
    }

    private async Task<RefillState> WalkAsync(BackupTarget target, RefillState state, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Queue<(CertifiedBlob Blob, Task<bool> IsBack)> running = new();
        try
        {
            foreach (CertifiedBlob blob in replica.ListCertified(state.Next, state.Until!.Value))
            {
                if (running.Count == BlobsAtOnce)
                    state = await AdvanceAsync(state, running.Dequeue(), cancellationToken);
                running.Enqueue((blob, Task.Run(() => refiller.RefillAsync(target, blob.BlobId, stop.Token), stop.Token)));
            }

            while (running.Count > 0)
                state = await AdvanceAsync(state, running.Dequeue(), cancellationToken);
            return state;
        }
        finally
        {
            // The blobs behind a failed one are brought back by the next step.
            await stop.CancelAsync();
            await Task.WhenAll(running.Select(static Task (item) => item.IsBack)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await SaveAsync(state, CancellationToken.None);
        }
    }

    /// <summary>Moves past a blob. The nodes sync it before they confirm it, so the saved place never gets ahead of them.</summary>
    private async Task<RefillState> AdvanceAsync(
        RefillState state, (CertifiedBlob Blob, Task<bool> IsBack) oldest, CancellationToken cancellationToken)
    {
        BlobId blob = oldest.Blob.BlobId;
        state = state with
        {
            Lost = await oldest.IsBack ? state.Lost : state.Lost.Add(blob),
            Next = oldest.Blob.Position + 1,
            Blobs = state.Blobs + 1,
            Bytes = state.Bytes + replica.Read(machine => machine.LengthOf(blob)),
        };
        (_state, _obstacle) = (state, null);
        if (clock.Underlying.GetElapsedTime(_savedAt) >= SavePeriod)
            await SaveAsync(state, cancellationToken);
        return state;
    }

    /// <summary>
    /// Makes the successor of a server expect backups in the same rhythm, so that it reports a schedule that was not set up again.
    /// </summary>
    private async Task RecallBackupsAsync(BackupTarget target, CancellationToken cancellationToken)
    {
        if (catalog is null || await store.FindNoteAsync(cancellationToken) is not { ReplacesOriginal: true })
            return;
        BackupHistory history = (await target.ReadIntactBackupsAsync(cancellationToken))
            .Where(static backup => backup is { IsComplete: true, MayBeDrill: false })
            .Aggregate(new BackupHistory([]), static (earlier, backup) => earlier.Add(backup.Taken));
        await catalog.WriteAsync(history.Save, cancellationToken);
    }

    private async Task<List<BlobId>> TryAgainAsync(BackupTarget target, IEnumerable<BlobId> lost, CancellationToken cancellationToken)
    {
        ConcurrentBag<BlobId> missing = [];
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = BlobsAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(lost, parallel, async (blob, stop) =>
        {
            if (!await refiller.RefillAsync(target, blob, stop))
                missing.Add(blob);
        });
        return [.. missing.Order()];
    }

    /// <summary>Selects the blobs that the backup has left out on purpose, because they were deleted or blocked while it ran.</summary>
    private static async Task<HashSet<BlobId>> SelectDeletedAsync(
        BackupTarget target, RefillState state, List<BlobId> missing, CancellationToken cancellationToken)
    {
        if (missing is [])
            return [];
        try
        {
            // A second target has other backups under the same numbers.
            StoredBackup backup = await target.ReadBackupAsync(state.Backup, cancellationToken);
            if (backup.Taken != state.Taken)
                return [];
            HashSet<BlobId> deleted = [.. missing];
            await foreach (ListedBlob listed in target.ReadListAsync(state.Backup, cancellationToken))
                deleted.Remove(listed.Id);

            // An incomplete backup does not say which of its absent blobs were unreadable.
            if (backup.IsComplete)
            {
                HashSet<BlobId> absent = await target.ReadAbsentAsync(backup, cancellationToken)
                    .Select(static blob => blob.Id).ToHashSetAsync(cancellationToken: cancellationToken);
                deleted.UnionWith(missing.Where(absent.Contains));
            }

            return deleted;
        }
        catch (DamagedFileException)
        {
            // Without the backup's lists, every missing blob is reported as lost.
            return [];
        }
    }

    private async Task SaveAsync(RefillState state, CancellationToken cancellationToken)
    {
        // The operator may have changed the rest of the note, and a second command may have finished first.
        if (await store.FindNoteAsync(cancellationToken) is { Refill: { } saved } note && (state.IsFinished || !saved.IsFinished))
            await store.SaveNoteAsync(note with { Refill = state }, cancellationToken);
        (_state, _savedAt) = (state, clock.Underlying.GetTimestamp());
    }
}
