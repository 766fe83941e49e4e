using Microsoft.Extensions.Logging;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Snapshots;
using Walrus.Ledger.Stores;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Storage;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Runtime.Replication.State;

/// <summary>
/// Finds the state to start from, which is the store or else the newest intact snapshot that matches the journal. Unusable snapshots are
/// skipped with a warning, because an older snapshot or a full replay produces the same state. A failure to read the journal does not cause
/// a snapshot to be skipped. A pruned journal cannot be replayed from the genesis, so its own beginning is the last resort.
/// </summary>
internal sealed partial class StateLoader(
    ILedgerSnapshots snapshots, ILedgerJournal journal, LedgerFounding founding, ICheckpointStore? checkpoints,
    StartProgress progress, ILogger logger)
{
    /// <summary>Loads the ledger state to resume from, or returns null to start from the genesis.</summary>
    /// <exception cref="WrongNetworkException">The journal belongs to another network.</exception>
    public async Task<RestoredLedger?> FindAsync(StoredState? store, ILedgerSnapshots? ofEpochs, CancellationToken cancellationToken)
    {
        if (await LedgerFounding.FindAsync(journal, cancellationToken) is not { } found)
            return null;
        founding.RequireSame(found);
        progress.Begin(await journal.GetHeadAsync(cancellationToken));
        await RestoreHandoversAsync(cancellationToken);
        if (store is not null && await TryOpenAsync(store, cancellationToken) is { } opened)
            return opened;
        foreach (SavedSnapshot snapshot in await SavedSnapshot.ListAsync([snapshots, ofEpochs], cancellationToken))
        {
            if (await TryLoadAsync(snapshot, store, cancellationToken) is { } loaded)
                return loaded;
        }

        return await UseBeginningAsync(LoadVerified, cancellationToken);

        RestoredLedger LoadVerified(JournalBeginning beginning)
        {
            IEnumerable<ReadOnlyMemory<byte>> frames = beginning.ReadVerified(founding, cancellationToken);
            return Load(frames, BcsFormat.FromBytes<SnapshotHeader>(frames.First().Span), store, cancellationToken);
        }
    }

    /// <summary>Takes the hand-overs that this process lacks from the journal's beginning, because their blocks are gone.</summary>
    private async Task RestoreHandoversAsync(CancellationToken cancellationToken)
    {
        long first = await journal.GetFirstAsync(cancellationToken);
        if (checkpoints is null || first == ILedgerJournal.Whole)
            return;
        JournalRecord record = (await journal.FindAsync(first, cancellationToken))!.Value;
        Epoch last = ((JournalEntry.Appended)BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span)).Block.Header.Epoch;
        HashSet<Epoch> known = [.. checkpoints.ListHandovers().Where(epoch => epoch <= last)];
        if (known.Count >= last.Value)
            return;
        foreach (CommitteeHandover handover in await UseBeginningAsync(ListVerified, cancellationToken) ?? [])
        {
            if (!known.Contains(handover.Checkpoint.Header.Epoch))
                await checkpoints.PutHandoverAsync(handover.Checkpoint.Header.Epoch, BcsFormat.ToBytes(handover));
        }

        IReadOnlyList<CommitteeHandover> ListVerified(JournalBeginning beginning)
        {
            beginning.Signed.Verify(founding.Genesis, founding.Certificates);
            return beginning.Signed.Handovers;
        }
    }

    /// <summary>Passes the journal's beginning to a function that verifies it. Returns null if the journal is whole.</summary>
    /// <exception cref="JournalCorruptedException">The beginning is damaged, or is not what the committees have signed.</exception>
    private async Task<T?> UseBeginningAsync<T>(Func<JournalBeginning, T> use, CancellationToken cancellationToken) where T : class
    {
        try
        {
            return await JournalBeginning.FindAsync(journal, cancellationToken) is { } beginning ? use(beginning) : null;
        }
        catch (ProtocolException exception)
        {
            long first = await journal.GetFirstAsync(cancellationToken);
            throw new JournalCorruptedException("its beginning", first, exception.Message.TrimEnd('.'));
        }
    }

    private RestoredLedger Load(
        IEnumerable<ReadOnlyMemory<byte>> frames, SnapshotHeader header, StoredState? store, CancellationToken cancellationToken)
    {
        StoreOptions? empty = store is null ? null : store.Clear() with { Progress = Report };
        return new RestoredLedger(founding.RestoreMachine(frames, empty), header);

        void Report(long entries)
        {
            cancellationToken.ThrowIfCancellationRequested();
            progress.Loading(header.Head.Height, entries);
        }
    }

    private async Task<RestoredLedger?> TryOpenAsync(StoredState store, CancellationToken cancellationToken)
    {
        (RestoredLedger? saved, string? reason) = Open(store);
        if (saved is not null)
        {
            if ((await FindMismatchAsync(saved.Header, cancellationToken) ?? FindLostHandover(saved)) is not { } mismatch)
                return saved;
            reason = $"The ledger's store cannot be used: {mismatch}.";
        }

        if (reason is not null)
            progress.Rebuilding(reason);
        return null;
    }

    private static (RestoredLedger? Saved, string? Reason) Open(StoredState store)
    {
        try
        {
            return (store.Open(), store.Folder.Loss);
        }
        catch (StateStoreException ex) when (ex.NeedsRebuild)
        {
            return (null, ex.Message);
        }
        catch (BcsException exception)
        {
            return (null, $"The ledger's store has an unknown format. {exception.Message}");
        }
    }

    private async Task<RestoredLedger?> TryLoadAsync(SavedSnapshot snapshot, StoredState? store, CancellationToken cancellationToken)
    {
        SnapshotHeader header;
        try
        {
            header = await snapshot.ReadHeaderAsync(cancellationToken);
        }
        catch (Exception ex) when (IsUnreadable(ex))
        {
            return Skip(snapshot, ex.Message);
        }

        if (await FindMismatchAsync(header, cancellationToken) is { } mismatch)
            return Skip(snapshot, mismatch);
        try
        {
            RestoredLedger loaded = Load(snapshot.ReadFrames(cancellationToken), header, store, cancellationToken);
            return FindLostHandover(loaded) is { } lost ? Skip(snapshot, lost) : loaded;
        }
        catch (Exception ex) when (IsUnreadable(ex))
        {
            return Skip(snapshot, ex.Message);
        }
    }

    private static bool IsUnreadable(Exception failure) => failure is ProtocolException or StorageException or IOException;

    private RestoredLedger? Skip(SavedSnapshot snapshot, string reason)
    {
        Log.PassedOver(logger, snapshot.Position, reason);
        return null;
    }

    /// <summary>
    /// Returns why a state does not match the journal, or null if it does. The head's hash covers all earlier blocks, so checking one
    /// journal entry is enough.
    /// </summary>
    private async Task<string?> FindMismatchAsync(SnapshotHeader header, CancellationToken cancellationToken)
    {
        long position = (long)header.JournalPosition;
        if (position > 1 && position <= await journal.GetFirstAsync(cancellationToken))
            return $"it covers {position} entries, and the journal begins later";
        if (await journal.FindAsync(position - 1, cancellationToken) is not { } record)
            return $"it covers {position} entries, and the journal has fewer";
        return BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is JournalEntry.Appended last && last.Block.Header == header.Head
            ? null
            : $"the journal does not have its head block at entry {position - 1}";
    }

    /// <summary>
    /// Returns an error message if starting from this state would skip a missing hand-over, or null otherwise. A missing hand-over can be
    /// collected again only by replaying its epoch change.
    /// </summary>
    private string? FindLostHandover(RestoredLedger ledger)
    {
        if (checkpoints is null)
            return null;
        HashSet<Epoch> known = [.. checkpoints.ListHandovers(), .. ledger.Header.OpenTurns.Select(static turn => turn.Header.Epoch)];
        for (Epoch epoch = new(1); epoch < ledger.Machine.Epoch; epoch = epoch.Plus(1))
        {
            if (!known.Contains(epoch))
                return $"the hand-over out of epoch {epoch} was not kept, and it lacks the data to rebuild it";
        }

        return null;
    }

    private static partial class Log
    {
        [LoggerMessage(
            1, LogLevel.Warning,
            "The ledger's snapshot of {Position} entries is skipped, and its blocks are replayed instead: {What}")]
        public static partial void PassedOver(ILogger logger, long position, string what);
    }
}

/// <summary>A ledger that was loaded from the store or a snapshot.</summary>
/// <param name="Header">The state's position in the journal.</param>
internal sealed record RestoredLedger(LedgerMachine Machine, SnapshotHeader Header)
{
    public bool IsFromStore { get; init; }
}
