using Microsoft.Extensions.Logging;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Snapshots;
using Walrus.Ledger.Stores;
using Walrus.Runtime.Replication.History;
using Walrus.Storage;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Runtime.Replication.State;

/// <summary>
/// Finds the state to start from, which is the store or else the newest intact snapshot that matches the journal. Unusable snapshots are
/// skipped with a warning, because an older snapshot or a full replay produces the same state. A failure to read the journal does not cause
/// a snapshot to be skipped.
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
        if (store is not null && await TryOpenAsync(store, cancellationToken) is { } opened)
            return opened;
        foreach (SavedSnapshot snapshot in await SavedSnapshot.ListAsync([snapshots, ofEpochs], cancellationToken))
        {
            if (await TryLoadAsync(snapshot, store, cancellationToken) is { } loaded)
                return loaded;
        }

        return null;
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
            StoreOptions? empty = store is null ? null : store.Clear() with { Progress = Report };
            RestoredLedger loaded = new(founding.RestoreMachine(snapshot.ReadFrames(cancellationToken), empty), header);
            return FindLostHandover(loaded) is { } lost ? Skip(snapshot, lost) : loaded;
        }
        catch (Exception ex) when (IsUnreadable(ex))
        {
            return Skip(snapshot, ex.Message);
        }

        void Report(long entries)
        {
            cancellationToken.ThrowIfCancellationRequested();
            progress.Loading(header.Head.Height, entries);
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
