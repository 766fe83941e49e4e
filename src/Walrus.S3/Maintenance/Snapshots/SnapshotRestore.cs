using System.Threading.RateLimiting;
using Walrus.S3.Catalog;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance.Snapshots;

/// <summary>Restores a lost or outdated catalog from a snapshot on the network.</summary>
internal sealed class SnapshotRestore(
    CatalogDatabase catalog, BlobAccount account, SnapshotIndex index, SnapshotReader reader, CatalogFence fence,
    CatalogSnapshots snapshots, LossAcceptance acceptance)
{
    private long _restoredRows;

    /// <summary>The number of rows that the current or last restore has loaded. It is 0 while the snapshot is being downloaded.</summary>
    public long RestoredRows => Volatile.Read(ref _restoredRows);

    /// <summary>Returns the newest snapshot if it is newer than the database, and otherwise null.</summary>
    public async Task<SnapshotLabel?> FindNewerAsync(CancellationToken cancellationToken)
    {
        SnapshotLink? newest = (await index.ListHeadsAsync(cancellationToken)).LastOrDefault();
        return fence.IsCurrent(await ReadStateAsync(), newest) ? null : newest!.Label;
    }

    /// <inheritdoc cref="CatalogFence.HasMissedRestore"/>
    public async Task<bool> HasMissedRestoreAsync(CancellationToken cancellationToken)
    {
        SnapshotLink? newest = (await index.ListHeadsAsync(cancellationToken)).LastOrDefault();
        return fence.HasMissedRestore(await ReadStateAsync(), newest);
    }

    /// <summary>Accepts the database as it is, because the newest snapshot can no longer be restored.</summary>
    public async Task DiscardAsync(CancellationToken cancellationToken)
    {
        using RateLimitLease pause = await snapshots.PauseAsync(cancellationToken);
        SnapshotLink? newest = (await index.ListHeadsAsync(cancellationToken)).LastOrDefault();
        SnapshotState state = await ReadStateAsync();
        if (!fence.HasMissedRestore(state, newest))
            RequireOutdated(state, newest);
        if (newest is not null && index.ChainOf(newest.Blob.Id) is [_, ..])
            throw new S3Exception(409, "SnapshotIsUsable", "The newest snapshot has not expired, so its objects can be restored.");

        await SupersedeAsync(cancellationToken);
        await fence.CheckAsync(newest);
    }

    /// <summary>Declares that the database supersedes every snapshot.</summary>
    public Task SupersedeAsync(CancellationToken cancellationToken) => catalog.WriteUnguardedAsync(
        async db =>
        {
            await acceptance.SkipLostIdsAsync(db);
            SnapshotState.RecordRestored(db);
            await acceptance.AcceptAsync(db);
        },
        cancellationToken);

    /// <summary>
    /// Replaces an outdated database with the newest snapshot, in one transaction. If that snapshot is unreadable, <c>skipsUnreadable</c>
    /// allows an older one. This is not the default, because the nodes may only be offline.
    /// </summary>
    public async Task RestoreAsync(bool skipsUnreadable, CancellationToken cancellationToken)
    {
        using RateLimitLease pause = await snapshots.PauseAsync(cancellationToken);
        if (await HasMissedRestoreAsync(cancellationToken))
            throw new S3Exception(404, "NoSuchSnapshot", CatalogFence.SnapshotExpired);
        SnapshotLink newest = (await index.ListHeadsAsync(cancellationToken)).LastOrDefault() ?? throw new S3Exception(
            404, "NoSuchSnapshot", $"The account {account.Address} has no snapshot. Check that the server has the original buckets.key.");
        RequireOutdated(await ReadStateAsync(), newest);
        Volatile.Write(ref _restoredRows, 0);
        await using FileStream file = reader.CreateTemporaryFile();
        SnapshotLink loaded = skipsUnreadable
            ? await reader.DownloadNewestReadableAsync(file, cancellationToken)
            : await reader.DownloadAsync(newest, file, cancellationToken);
        file.Position = 0;
        await catalog.WriteUnguardedAsync(
            async db =>
            {
                RequireOutdated(await SnapshotState.ReadAsync(db), newest);
                await SnapshotFormat.LoadAsync(db, file, rows => Volatile.Write(ref _restoredRows, rows));
                await acceptance.SkipLostIdsAsync(db);
                SnapshotState.RecordLoaded(db, newest.Label.Number, loaded.Blob.Id, loaded.Label.Taken);
                if (loaded.Blob.Id != newest.Blob.Id)
                    SnapshotState.RecordRestored(db, loaded.Label.Taken);
                await acceptance.AcceptAsync(db);
            },
            CancellationToken.None);
        await catalog.RefreshUsageAsync();
        await fence.CheckAsync(newest);
    }

    private async Task<SnapshotState> ReadStateAsync()
    {
        await catalog.PrepareRestoreAsync();
        return await catalog.QueryUnguardedAsync(SnapshotState.ReadAsync);
    }

    private void RequireOutdated(SnapshotState state, SnapshotLink? newest)
    {
        if (fence.IsCurrent(state, newest))
        {
            throw new S3Exception(
                409, "DatabaseIsCurrent", "The database is not older than the newest snapshot, so a restore could only lose names.");
        }
    }
}
