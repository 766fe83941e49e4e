using Microsoft.Extensions.Logging;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Moving;

namespace Walrus.S3.Maintenance;

/// <summary>Does at once what maintenance would do later, because an upload needs the space. The cheapest steps come first.</summary>
internal sealed partial class RoomMaker(
    CatalogDatabase catalog, BlobAccount account, BlobDeleter deleter, FilePacker packer, MoveWriter moves, BlobRewriter rewriter,
    BlobMerger merger, CatalogSnapshots snapshots, ILogger<RoomMaker> logger)
{
    /// <summary>Takes the first step that makes progress. Returns false if there is none.</summary>
    public async Task<bool> StepAsync(CancellationToken cancellationToken)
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

    /// <inheritdoc cref="BlobMerger.MergeBeforeAsync"/>
    public Task MergeBeforeAsync(Demand upload, CancellationToken cancellationToken) =>
        TryMoveAsync(merger.MergeBeforeAsync(upload, cancellationToken));

    private async Task<bool> TryMoveAsync(Task<int> move)
    {
        try
        {
            return await move > 0;
        }
        catch (Exception failure) when (failure is S3Exception || ContentReader.IsUnreadable(failure))
        {
            // The upload may still fit. Maintenance repeats the move, and reports it if it fails again.
            LogNotMoved(failure.Message);
            return false;
        }
    }

    [LoggerMessage(1, LogLevel.Information, "Space is short, but files could not be moved: {Cause}")]
    private partial void LogNotMoved(string cause);
}
