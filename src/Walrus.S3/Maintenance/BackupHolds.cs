using Walrus.Client.S3;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Maintenance;

/// <summary>Starts and ends the holds of <c>walrus backup --hold</c>. <see cref="HoldTable"/> explains how they keep quilts.</summary>
internal sealed class BackupHolds(CatalogDatabase catalog, CatalogSnapshots snapshots, NetworkClock clock)
{
    // Holds are written in pages, so that uploads wait for at most one page.
    private const int BlobsPerPage = 500;

    // A production server's holds follow the calendar, so they do not end when the operator lets the network's clock catch up with a
    // ledger that is ahead. In development, moving the network's clock ends them.
    private DateTimeOffset Start => clock.DoubtsLeaps ? clock.Calendar.GetUtcNow() : clock.GetUtcNow();

    private DateTimeOffset Earliest => clock.DoubtsLeaps ? clock.Calendar.Earliest : clock.GetUtcNow();

    /// <summary>Holds every quilt that contains only encrypted files, and returns once the hold is durable.</summary>
    public async Task<S3HoldBody> CreateAsync(string name, TimeSpan duration, CancellationToken cancellationToken)
    {
        long number = await catalog.WriteAsync(db => db.AddHoldAsync(name, Start + duration), cancellationToken);
        try
        {
            await HoldQuiltsAsync(number, cancellationToken);
            string? failure = await TrySnapshotAsync(cancellationToken);
            S3HoldBody hold = (await catalog.QueryAsync(HoldTable.ListActiveHoldsAsync)).Find(active => active.Id == number)
                ?? throw S3Exception.InvalidRequest("The hold ended before it was complete.");
            return hold with { SnapshotFailure = failure };
        }
        catch
        {
            await catalog.WriteAsync(db => db.EndHoldAsync(number), CancellationToken.None);
            throw;
        }
    }

    /// <summary>Ends a hold early. Returns false if the hold does not exist or has already ended.</summary>
    public Task<bool> ReleaseAsync(long number, CancellationToken cancellationToken) =>
        catalog.WriteAsync(db => db.EndHoldAsync(number), cancellationToken);

    /// <summary>Stops keeping the blobs of a catalog that a restore has replaced. Returns false if none were kept.</summary>
    public Task<bool> ReleaseReplacedAsync(CancellationToken cancellationToken) =>
        catalog.WriteAsync(ReplacedBlobs.ReleaseAsync, cancellationToken);

    /// <summary>Ends the holds that have expired, and returns their number.</summary>
    public async Task<int> EndDueAsync(CancellationToken cancellationToken)
    {
        List<S3HoldBody> due = (await catalog.QueryAsync(HoldTable.ListActiveHoldsAsync)).FindAll(hold => hold.Ends <= Earliest);
        foreach (S3HoldBody hold in due)
            await ReleaseAsync(hold.Id, cancellationToken);
        bool isReplacedDue = await catalog.QueryAsync(ReplacedBlobs.FindEndAsync) <= clock.Earliest;
        return due.Count + (isReplacedDue && await ReleaseReplacedAsync(cancellationToken) ? 1 : 0);
    }

    /// <summary>
    /// Adds the existing quilts to a hold. Quilts that are stored concurrently may be missed, so the backup copies their files.
    /// </summary>
    private async Task HoldQuiltsAsync(long number, CancellationToken cancellationToken)
    {
        long newest = await catalog.QueryAsync(HoldTable.FindLastBlobAsync);
        long after = 0;
        do
        {
            after = await catalog.WriteAsync(db => db.HoldPageAsync(number, after, BlobsPerPage), cancellationToken);
        }
        while (after > 0 && after < newest);
    }

    /// <summary>
    /// Takes a snapshot, and returns the reason if that fails. A network that is full or has no quorum must not prevent a backup.
    /// </summary>
    private async Task<string?> TrySnapshotAsync(CancellationToken cancellationToken)
    {
        try
        {
            await snapshots.TakeIfChangedAsync(cancellationToken);
            return null;
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            return ex.Message;
        }
    }
}
