using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.Reading;
using Walrus.Grains.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Maintenance;

/// <summary>Downloads snapshots from the network.</summary>
internal sealed partial class SnapshotReader(
    CatalogDatabase catalog, SnapshotIndex index, ContentReader reader, SpoolSpace space, NetworkClock clock,
    ILogger<CatalogSnapshots> logger)
{
    /// <summary>
    /// Recovers holds from snapshots. A catalog from a backup lacks the holds of later backups, and if the database was lost, only
    /// snapshots have them. Call this before a blob is deleted or a snapshot is superseded.
    /// </summary>
    public async Task RecoverHoldsAsync(CancellationToken cancellationToken)
    {
        if (!(await catalog.QueryAsync(SnapshotState.ReadAsync)).IsRestored)
            return;

        List<SnapshotLink> heads = await index.ListHeadsAsync(cancellationToken);
        SnapshotLink? newest = heads.FindLast(head => head.Label.LastHold > 0 && index.ChainOf(head.Blob.Id).Count > 0);
        List<HoldState> known = await catalog.QueryAsync(HoldTable.ListHoldStatesAsync);
        if (newest is null || known.Exists(hold => hold.Number == newest.Label.LastHold))
            return;

        await using FileStream file = CreateTemporaryFile();
        if (!await TryAppendAsync(index.ChainOf(newest.Blob.Id), file, cancellationToken))
        {
            // A permanently lost snapshot must not prevent all later snapshots.
            if (clock.GetUtcNow() - newest.Label.Taken < CatalogSnapshots.Retention)
                throw S3Exception.ServiceUnavailable("A snapshot has the holds of later backups, but the nodes cannot deliver it.");
            LogHoldsLost(newest.Label.Taken);
            return;
        }

        file.Position = 0;
        await catalog.WriteAsync(
            async db =>
            {
                db.AllowLongStatements();
                await db.MergeHoldsAsync(file);
                db.ApplyHolds();
            },
            CancellationToken.None);
    }

    public async Task<SnapshotLink> DownloadAsync(SnapshotLink head, FileStream file, CancellationToken cancellationToken)
    {
        if (index.ChainOf(head.Blob.Id) is not { Count: > 0 } chain)
        {
            throw new S3Exception(
                404, "NoSuchSnapshot",
                "A part of the newest snapshot has expired or was deleted. --discard-snapshot gives up its objects.");
        }

        return await TryAppendAsync(chain, file, cancellationToken) ? head : throw S3Exception.ServiceUnavailable(
            "The nodes cannot deliver the newest snapshot. Start any that are down. If the ledger was restored from a backup, the snapshot "
            + "may have been deleted since then; 'walrus s3 restore --skip-unreadable' restores an older one.");
    }

    public async Task<SnapshotLink> DownloadNewestReadableAsync(FileStream file, CancellationToken cancellationToken)
    {
        foreach (SnapshotLink head in Enumerable.Reverse(await index.ListHeadsAsync(cancellationToken)))
        {
            file.SetLength(0);
            if (index.ChainOf(head.Blob.Id) is [_, ..] chain && await TryAppendAsync(chain, file, cancellationToken))
                return head;
        }

        throw S3Exception.ServiceUnavailable("The nodes cannot deliver any snapshot.");
    }

    /// <summary>Appends a snapshot chain to a file. Returns false if the nodes cannot deliver one of its blobs.</summary>
    public async Task<bool> TryAppendAsync(List<SnapshotLink> chain, FileStream file, CancellationToken cancellationToken)
    {
        try
        {
            ByteSink append = bytes => file.WriteAsync(bytes, cancellationToken);
            foreach ((var blob, SnapshotLabel label) in chain)
            {
                Extent extent = new(Id: 0, (long)blob.Size, label.SealedKey, Data: null, BlobNetwork.Place(blob, bytes: 0).Location);
                await reader.CopyToAsync(extent, new ByteRange(0, label.Length), append, cancellationToken);
            }

            return true;
        }
        catch (Exception lost) when (ContentReader.IsUnreadable(lost))
        {
            return false;
        }
    }

    public FileStream CreateTemporaryFile() => TemporaryFile.Create(Directory.CreateDirectory(space.Folder).FullName, bufferSize: 4096);

    [LoggerMessage(1, LogLevel.Warning, "The snapshot of {Taken:u} cannot be read, so backups after the restored one lose their holds.")]
    private partial void LogHoldsLost(DateTimeOffset taken);
}
