using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Maintenance;

/// <summary>Frees space for a waiting upload by running maintenance work early. The cheapest steps are tried first.</summary>
internal sealed partial class RoomMaker(
    CatalogDatabase catalog, BlobAccount account, BlobDeleter deleter, FilePacker packer, MoveWriter moves, BlobRewriter rewriter,
    BlobMerger merger, CatalogFence fence, IHostApplicationLifetime lifetime, ILogger<RoomMaker> logger)
{
    private readonly Lock _lock = new();
    private volatile Task<bool>? _step;

    /// <summary>
    /// Tries the maintenance tasks in order until one makes progress, and returns false if none does. Concurrent callers share one run.
    /// Callers cannot cancel it, because an interrupted rewrite would leave a partial blob that wastes space.
    /// </summary>
    public async Task<bool> StepAsync()
    {
        // If a step is already running, wait for it. If that step frees nothing, run a new one, because the client may have deleted objects
        // after the earlier step started.
        if (_step is { IsCompleted: false } earlier && await earlier)
            return true;

        Task<bool> step;
        lock (_lock)
            step = _step = _step is { IsCompleted: false } ? _step : Task.Run(() => TakeStepAsync(lifetime.ApplicationStopping));
        return await step;
    }

    /// <inheritdoc cref="BlobMerger.MergeBeforeAsync"/>
    public async Task MergeBeforeAsync(Demand upload)
    {
        try
        {
            await merger.MergeBeforeAsync(upload, lifetime.ApplicationStopping);
        }
        catch (Exception ex) when (ex is S3Exception || ContentReader.IsUnreadable(ex))
        {
            // Only log the failure, because the upload may still fit. Maintenance retries the merge, and reports any further failure.
            LogNotMoved(ex.Message);
        }
    }

    private async Task<bool> TakeStepAsync(CancellationToken cancellationToken)
    {
        // Another gateway may have freed space already.
        await account.CatchUpAsync(cancellationToken);
        await fence.RequireCurrentAsync(cancellationToken);
        return await deleter.DeleteReleasedAsync(cancellationToken) > 0
            || await TryMoveAsync(packer.PackNowAsync(cancellationToken))
            || await moves.ReclaimAsync(cancellationToken)
            || await TryMoveAsync(rewriter.RewriteNowAsync(cancellationToken))
            || await TryMoveAsync(merger.MergeNowAsync(cancellationToken))

            // Try again to reclaim space. The calls above waited for concurrent file moves to finish, and those moves may have left empty
            // blobs that can now be deleted.
            || (await catalog.QueryAsync(DeletableBlobs.HasReleasedBlobAsync) && await moves.ReclaimAsync(cancellationToken));
    }

    private async Task<bool> TryMoveAsync(Task<int> move)
    {
        try
        {
            return await move > 0;
        }
        catch (S3Exception ex) when (ex.IsOutOfRoom)
        {
            // Continue with the next step, which may need less space.
            LogNotMoved(ex.Message);
            return false;
        }
        catch (Exception ex) when (ContentReader.IsUnreadable(ex))
        {
            throw S3Exception.SlowDown($"The network is full, and a blob could not be read to make room: {ex.Message}");
        }
    }

    [LoggerMessage(1, LogLevel.Information, "Space is short, but files could not be moved: {Cause}")]
    private partial void LogNotMoved(string cause);
}
