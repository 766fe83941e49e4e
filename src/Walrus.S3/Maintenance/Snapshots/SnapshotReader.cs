using Walrus.Client.Buffers;
using Walrus.Client.Reading;
using Walrus.Core.Files;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Maintenance.Snapshots;

/// <summary>Downloads snapshots from the network.</summary>
internal sealed class SnapshotReader(SnapshotIndex index, ContentReader reader, SpoolSpace space)
{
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
        catch (Exception ex) when (ContentReader.IsUnreadable(ex))
        {
            return false;
        }
    }

    public FileStream CreateTemporaryFile()
    {
        DurableFile.CreateFolder(space.Folder);
        return TemporaryFile.Create(space.Folder, bufferSize: 4096);
    }
}
