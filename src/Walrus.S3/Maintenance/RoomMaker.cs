using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Moving;

namespace Walrus.S3.Maintenance;

/// <summary>Does at once what maintenance would do later, because an upload needs the space. The cheapest steps come first.</summary>
internal sealed partial class RoomMaker(
    CatalogDatabase catalog, BlobAccount account, BlobDeleter deleter, FilePacker packer, MoveWriter moves, BlobRewriter rewriter,
    BlobMerger merger, CatalogSnapshots snapshots, IHostApplicationLifetime lifetime, ILogger<RoomMaker> logger)
{
    private readonly Lock _lock = new();
    private volatile Task<bool>? _step;

    /// <summary>
    /// Takes the first step that makes progress, and returns false if there is none. Concurrent uploads share a step. A client cannot
    /// cancel it, because half a rewrite would occupy the reserve.
    /// </summary>
    public async Task<bool> StepAsync()
    {
        // A step that began earlier may have missed the client's deletions.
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
        catch (Exception failure) when (failure is S3Exception || ContentReader.IsUnreadable(failure))
        {
            // The upload may still fit. Maintenance repeats the merge, and reports it if it fails again.
            LogNotMoved(failure.Message);
        }
    }

    private async Task<bool> TakeStepAsync(CancellationToken cancellationToken)
    {
        // Another gateway may have made room already.
        await account.CatchUpAsync(cancellationToken);
        await snapshots.RequireCurrentAsync(cancellationToken);
        return await deleter.DeleteReleasedAsync(cancellationToken) > 0
            || await TryMoveAsync(packer.PackNowAsync(cancellationToken))
            || await moves.ReclaimAsync(cancellationToken)
            || await TryMoveAsync(rewriter.RewriteNowAsync(cancellationToken))
            || await TryMoveAsync(merger.MergeNowAsync(cancellationToken))

            // The steps above wait for running moves, whose sources can be deleted by now.
            || (await catalog.QueryAsync(DeletableBlobs.HasReleasedBlobAsync) && await moves.ReclaimAsync(cancellationToken));
    }

    private async Task<bool> TryMoveAsync(Task<int> move)
    {
        try
        {
            return await move > 0;
        }
        catch (S3Exception refusal) when (refusal.IsOutOfRoom)
        {
            // A later step may need less room.
            LogNotMoved(refusal.Message);
            return false;
        }
        catch (Exception failure) when (ContentReader.IsUnreadable(failure))
        {
            throw S3Exception.SlowDown($"The network is full, and a blob could not be read to make room: {failure.Message}");
        }
    }

    [LoggerMessage(1, LogLevel.Information, "Space is short, but files could not be moved: {Cause}")]
    private partial void LogNotMoved(string cause);
}
