using Walrus.Core.Bcs;
using Walrus.Core.Files;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Files;
using Walrus.Ledger.Snapshots;
using Walrus.Runtime.Replication.History;
using Walrus.Storage;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Stores;

/// <summary>The signatures with which an epoch's committee handed over to the next one.</summary>
internal sealed record SavedHandover(Epoch Epoch, byte[] Bytes)
{
    /// <summary>Reads the committee hand-overs from a checkpoint store, and skips damaged ones.</summary>
    public static async Task<List<SavedHandover>> ReadAllAsync(ICheckpointStore store, CancellationToken cancellationToken)
    {
        List<SavedHandover> found = [];
        foreach (Epoch epoch in store.ListHandovers())
        {
            if (await store.FindHandoverAsync(epoch, cancellationToken) is { } bytes)
                found.Add(new SavedHandover(epoch, bytes));
        }

        return found;
    }
}

/// <summary>
/// A snapshot and the committee hand-overs that precede it. With these, a restored server needs to replay only the end of its journal.
/// </summary>
/// <param name="Frames">The snapshot, which may be read several times. Null if there is no snapshot.</param>
internal sealed record SavedState(IEnumerable<ReadOnlyMemory<byte>>? Frames, IReadOnlyList<SavedHandover> Handovers)
{
    private SnapshotHeader? Header => Frames is null ? null : BcsFormat.FromBytes<SnapshotHeader>(Frames.First().Span);

    /// <summary>
    /// Moves the existing event log aside if its history may differ from the restored snapshot's. The server rebuilds only the events after
    /// the snapshot, so wrong earlier events would remain.
    /// </summary>
    /// <returns>The log's new folder, or null if the log was not moved.</returns>
    public async Task<string?> SetOtherEventsAsideAsync(string data, string suffix, LedgerStore old, CancellationToken cancellationToken)
    {
        string events = new DataFolder(data).Events, aside = Path.Combine(events, suffix);
        if (!Directory.Exists(events) || Header is not { } header || await LeadsToAsync(old, header, cancellationToken))
            return null;
        DurableFile.CreateFolder(aside);
        foreach (string file in Directory.GetFiles(events))
            PortableFile.Move(file, Path.Combine(aside, Path.GetFileName(file)));
        DurableFile.SyncFolder(events);
        return aside;
    }

    /// <summary>Writes the state into a data folder, after the journal has been restored.</summary>
    public async Task InstallAsync(string data, ILedgerJournal journal, CancellationToken cancellationToken)
    {
        Epoch end = (await JournalBlocks.FindLastAsync(journal, cancellationToken))?.Header.Epoch ?? default;
        foreach (SavedHandover handover in Handovers.Where(handover => handover.Epoch < end))
        {
            await using LocalCheckpointStore checkpoints = new(new DataFolder(data).Checkpoints);
            await checkpoints.PutHandoverAsync(handover.Epoch, handover.Bytes);
        }

        if (Header is not { } header)
            return;
        SnapshotFolders snapshots = new(data);
        await snapshots.RollBackAsync(journal, cancellationToken);
        await snapshots.AddAsync((long)header.JournalPosition, Frames!, cancellationToken);
    }

    private static async Task<bool> LeadsToAsync(LedgerStore store, SnapshotHeader header, CancellationToken cancellationToken)
    {
        await using ILedgerJournal journal = store.OpenJournal();
        try
        {
            return await SnapshotFolders.MatchesAsync(header, journal, cancellationToken);
        }
        catch (StorageException ex) when (ex is JournalCorruptedException or StorageFormatException)
        {
            return false;
        }
    }
}
