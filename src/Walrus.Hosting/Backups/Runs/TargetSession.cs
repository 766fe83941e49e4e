using Walrus.Hosting.Backups.Targets;
using Walrus.Hosting.Options;
using Walrus.Hosting.Stores;

namespace Walrus.Hosting.Backups.Runs;

/// <summary>The server, hold and target of one command. It owns the connection and the progress log.</summary>
internal sealed class TargetSession(ServerOptions options, RunningS3 server, TimeProvider time, ProgressLog progress) : IAsyncDisposable
{
    private HeldRun? _hold;
    private BackupTarget? _target;
    private RestoreNote? _restore;

    /// <param name="takesOver">Whether to end an earlier run to this target, which has usually been killed.</param>
    public async Task BeginAsync(TargetAccess access, bool takesOver, bool mayCreate, CancellationToken cancellationToken)
    {
        _restore = await ReadRestoreAsync(cancellationToken);
        _hold = await HeldRun.BeginAsync(server.Client, access.Place, takesOver, time, progress, cancellationToken);
        _target = await _hold.GuardAsync(
            stop => access.OpenForAsync(server.Client, _hold.Body, options.DataFolder, mayCreate, stop), cancellationToken);
    }

    public async Task<RunResult> BackUpAsync(string? clusterSecret, CancellationToken cancellationToken)
    {
        BackupRun run = new(options, server.Client, _hold!, _target!, time, progress)
        {
            ClusterSecret = clusterSecret,
            LastRestore = _restore,
        };
        RunResult result = await _hold!.GuardAsync(run.RunAsync, cancellationToken);
        progress.Pause();
        return result;
    }

    /// <summary>Returns null, and says why, if this server may not prune.</summary>
    public async Task<PruningResult?> PruneAsync(TimeSpan keep, CancellationToken cancellationToken)
    {
        if (_restore is { ReplacesOriginal: false })
        {
            progress.Warn(
                "Nothing was pruned, because this server was restored and may be a drill. If it replaces the old one, run this command "
                + "once with --take-over.");
            return null;
        }

        // No blob needs the hold any longer. It remains, so that no other run of this server begins unnoticed.
        Pruning pruning = new(_target!, progress)
        {
            RequireTurnAsync = stop => _hold!.RenewAsync(lastRow: 0, stop),
            Restored = _restore?.Time,
        };
        PruningResult result = await _hold!.GuardAsync(
            async stop =>
            {
                await pruning.RequireTurnAsync(stop);
                return await pruning.RunAsync(keep, _hold.Body.Earliest, stop);
            },
            cancellationToken);
        progress.Pause();
        return result;
    }

    public async ValueTask DisposeAsync()
    {
        progress.Pause();
        await (_hold?.DisposeAsync() ?? ValueTask.CompletedTask);
        await progress.DisposeAsync();
        server.Dispose();
    }

    /// <summary>Returns the note of the ledger's last restore, if any, in which it first records <c>--take-over</c>.</summary>
    private async Task<RestoreNote?> ReadRestoreAsync(CancellationToken cancellationToken)
    {
        if (LedgerStore.Of(options) is not { } store || await store.FindNoteAsync(cancellationToken) is not { } note)
            return null;
        if (note.Refill is { IsFinished: false } refill)
            throw new BackupException($"The server is still being restored, and has {refill.Describe()}. Try again afterwards.");
        if (options.TakesOver && !note.ReplacesOriginal)
            await store.SaveNoteAsync(note = note with { ReplacesOriginal = true }, cancellationToken);
        return note;
    }
}
