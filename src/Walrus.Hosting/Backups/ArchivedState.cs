using System.Text;
using Walrus.Core;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Files;
using Walrus.Hosting.Stores;
using Walrus.Runtime.Replication.History;
using Walrus.Storage;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Backups;

/// <summary>
/// Copies the newest snapshot and the committee hand-overs from a data folder into an archive. Earlier releases ignore these entries.
/// </summary>
internal sealed class ArchivedState(string data, BackupArchive.Writer archive, ProgressLog progress)
{
    private const string HandoversEntry = "handovers";

    /// <summary>Reads the snapshot and the hand-overs from an archive. Archives from releases before 1.4 contain neither.</summary>
    public static SavedState Read(BackupArchive source)
    {
        SavedLedger ledger = source.Manifest.Ledger!;
        return new SavedState(
            ledger.Snapshot is { } position ? ArchivedJournal.ReadFrames(source, SnapshotEntry(position)) : null,
            ledger.Handovers is { } count ? [.. ReadHandovers(source, count)] : []);
    }

    /// <summary>
    /// Adds the ledger's snapshot and its committee hand-overs to the archive. Returns <c>ledger</c>, updated to list them.
    /// </summary>
    public async Task<SavedLedger> AddAsync(SavedLedger ledger, ILedgerJournal journal, CancellationToken cancellationToken)
    {
        IEnumerable<SavedSnapshot> snapshots = await new SnapshotFolders(data).ListAsync(cancellationToken);
        foreach (SavedSnapshot snapshot in snapshots.DistinctBy(static saved => saved.Position))
        {
            if (snapshot.Position > ledger.Records || !await TryAddAsync(snapshot, journal, cancellationToken))
                continue;
            ledger = ledger with { Snapshot = snapshot.Position };
            break;
        }

        return ledger with { Handovers = await archive.AddAsync(HandoversEntry, entry => WriteHandoversAsync(entry, cancellationToken)) };
    }

    private static string SnapshotEntry(long position) => $"snapshots/{position}";

    private static IEnumerable<SavedHandover> ReadHandovers(BackupArchive source, int count)
    {
        using BinaryReader reader = new(source.Open(HandoversEntry));
        for (int index = 0; index < count; index++)
            yield return new SavedHandover(new Epoch(reader.ReadUInt32()), reader.ReadBytes(reader.ReadInt32()));
    }

    /// <summary>
    /// Adds a snapshot to the archive, or returns false if the snapshot is unusable. A failed attempt leaves an incomplete entry in the
    /// archive. That is harmless, because a restore reads only the snapshot that the manifest names.
    /// </summary>
    private Task<bool> TryAddAsync(SavedSnapshot snapshot, ILedgerJournal journal, CancellationToken cancellationToken) =>
        archive.AddAsync(SnapshotEntry(snapshot.Position), async entry =>
        {
            try
            {
                if (!await SnapshotFolders.MatchesAsync(await snapshot.ReadHeaderAsync(cancellationToken), journal, cancellationToken))
                    return false;
                IAsyncEnumerable<ReadOnlyMemory<byte>> frames = snapshot.Folder.ReadAsync(snapshot.Position, cancellationToken);
                await ArchivedJournal.WriteFramesAsync(frames, entry, progress, cancellationToken);
                return true;
            }
            catch (Exception ex) when (ex is ProtocolException or StorageException or FileNotFoundException)
            {
                progress.Warn($"A snapshot of the ledger is left out, so a restore will take longer. {ex.Message}");
                return false;
            }
        });

    private async Task<int> WriteHandoversAsync(Stream entry, CancellationToken cancellationToken)
    {
        string folder = new DataFolder(data).Checkpoints;
        if (!Directory.Exists(folder))
            return 0;

        await using LocalCheckpointStore checkpoints = new(folder);
        await using BinaryWriter writer = new(entry, Encoding.UTF8, leaveOpen: true);
        List<SavedHandover> handovers = await SavedHandover.ReadAllAsync(checkpoints, cancellationToken);
        foreach ((Epoch epoch, byte[] bytes) in handovers)
        {
            writer.Write(epoch.Value);
            writer.Write(bytes.Length);
            writer.Write(bytes);
        }

        return handovers.Count;
    }
}
