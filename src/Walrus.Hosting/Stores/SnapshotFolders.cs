using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Files;
using Walrus.Hosting.Files;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Snapshots;
using Walrus.Runtime.Replication.History;
using Walrus.Storage;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Hosting.Stores;

/// <summary>The ledger's snapshots in a data folder.</summary>
internal sealed class SnapshotFolders(string data)
{
    private readonly DataFolder _data = new(data);

    private IEnumerable<string> StateFolders => new[] { _data.Snapshots, _data.EpochSnapshots }.Where(Directory.Exists);

    /// <summary>
    /// Returns whether a journal contains a snapshot's last block. A block's hash covers all earlier blocks, so those need not be compared.
    /// </summary>
    public static async Task<bool> MatchesAsync(SnapshotHeader header, ILedgerJournal journal, CancellationToken cancellationToken) =>
        await journal.FindKeptAsync((long)header.JournalPosition - 1, cancellationToken) is { } record
        && BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is JournalEntry.Appended last
        && last.Block.Header == header.Head;

    /// <summary>Lists the snapshots, newest first, without creating a folder.</summary>
    public Task<IEnumerable<SavedSnapshot>> ListAsync(CancellationToken cancellationToken) =>
        SavedSnapshot.ListAsync([.. StateFolders.Select(static folder => new LocalLedgerSnapshots(folder))], cancellationToken);

    /// <summary>Opens a snapshot's file in a sharing mode that still lets the server delete the file.</summary>
    public FileStream Open(long position)
    {
        string name = SnapshotFile.Name(position);
        string folder = StateFolders.FirstOrDefault(candidate => File.Exists(Path.Combine(candidate, name)), _data.Snapshots);
        return new FileStream(Path.Combine(folder, name), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
    }

    public async Task AddAsync(long position, IEnumerable<ReadOnlyMemory<byte>> frames, CancellationToken cancellationToken) =>
        await new LocalLedgerSnapshots(_data.Snapshots).WriteAsync(position, frames, cancellationToken);

    /// <summary>
    /// Deletes the snapshots whose last block is not in the restored journal. If they were kept, they would appear newer than the snapshots
    /// that are taken after the restore.
    /// </summary>
    public async Task RollBackAsync(ILedgerJournal journal, CancellationToken cancellationToken)
    {
        foreach (string folder in StateFolders)
        {
            foreach (SavedSnapshot snapshot in await SavedSnapshot.ListAsync([new LocalLedgerSnapshots(folder)], cancellationToken))
            {
                SnapshotHeader? header = await FindHeaderAsync(snapshot, cancellationToken);
                if (header is not null && await MatchesAsync(header, journal, cancellationToken))
                    continue;
                Delete(_data.SnapshotCertificates, snapshot.Position);
                Delete(folder, snapshot.Position);
            }
        }
    }

    /// <summary>Returns null if the snapshot is damaged.</summary>
    private static async Task<SnapshotHeader?> FindHeaderAsync(SavedSnapshot snapshot, CancellationToken cancellationToken)
    {
        try
        {
            return await snapshot.ReadHeaderAsync(cancellationToken);
        }
        catch (Exception ex) when (ex is ProtocolException or StorageException)
        {
            return null;
        }
    }

    private static void Delete(string folder, long position)
    {
        if (!Directory.Exists(folder))
            return;
        PortableFile.Delete(Path.Combine(folder, SnapshotFile.Name(position)));
        DurableFile.SyncFolder(folder);
    }
}
