using Walrus.Core.Bcs;
using Walrus.Ledger;
using Walrus.Ledger.Snapshots;
using Walrus.Ledger.Stores;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.State;

/// <summary>
/// The replica's state on disk. Each block is written to the store once it is in the journal. The store is saved periodically, with a
/// marker that records where to resume in the journal. Callers must hold the replica's writer lock.
/// </summary>
internal sealed class StoredState(
    IStateFolder folder, ILedgerJournal journal, LedgerFounding founding, NetworkClock clock, ExecutedHeaders headers,
    EventLogWriter? events, Action<StateStoreException> failed)
{
    // These limit the replay after a crash to this many blocks, or to a few seconds of traffic on a busy ledger.
    public const int MaxUnsavedBlocks = 500;
    private const int BusyBytes = 256 << 10;
    private static readonly TimeSpan BusyInterval = TimeSpan.FromSeconds(5);

    private SnapshotHeader? _unsaved;
    private long _blocks;
    private long _bytes;
    private long _savedAt = clock.Underlying.GetTimestamp();

    /// <summary>The key of the resume marker, which has the format of a snapshot header.</summary>
    public static byte[] NoteKey => [0xFF];

    public IStateFolder Folder => folder;

    private StoreOptions Options => folder.Options with { Failed = failed };

    private bool IsDue => folder.NeedsFlush
        || _blocks >= MaxUnsavedBlocks
        || (_bytes >= BusyBytes && clock.Underlying.GetElapsedTime(_savedAt) >= BusyInterval);

    /// <summary>Opens the last saved state, or returns null if the state was never saved.</summary>
    public RestoredLedger? Open()
    {
        if (Options.Store.Find(NoteKey) is not { } bytes)
            return null;
        SnapshotHeader note = BcsFormat.FromBytes<SnapshotHeader>(bytes);
        LedgerMachine machine = LedgerMachine.Open(founding.Genesis, founding.Certificates, Options, founding.Options);
        return machine.Head.Header == note.Head
            ? new RestoredLedger(machine, note) { IsFromStore = true }
            : throw StateStoreException.Unusable("its last save was interrupted");
    }

    /// <summary>Empties the store, so that the state can be rebuilt from the genesis or a snapshot.</summary>
    public StoreOptions Clear()
    {
        folder.Clear();
        return Options;
    }

    public ValueTask AfterBlockAsync(LedgerFollower follower, long bytes)
    {
        ulong offsetMs = (ulong)(clock.Offset.Ticks / TimeSpan.TicksPerMillisecond);
        _unsaved = new SnapshotHeader((ulong)follower.Position, offsetMs, follower.Machine.Head.Header, OpenTurns: []);
        _blocks++;
        _bytes += bytes;
        return IsDue ? SaveAsync(wait: false) : ValueTask.CompletedTask;
    }

    public ValueTask AfterSnapshotAsync(SnapshotHeader loaded)
    {
        _unsaved = loaded;
        return SaveAsync(wait: true);
    }

    public async ValueTask SaveAsync(bool wait)
    {
        if (_unsaved is { } note)
        {
            await SyncHistoryAsync();
            byte[] bytes = BcsFormat.ToBytes(note with { OpenTurns = [.. headers.OpenTurns()] });
            Options.Store.Write([new StateChange(NoteKey, bytes)]);
        }

        folder.Flush(wait);
        _unsaved = null;
        _blocks = _bytes = 0;
        _savedAt = clock.Underlying.GetTimestamp();
    }

    /// <summary>
    /// Syncs the event log and the journal's head, so that a power failure cannot leave the store ahead of either. A failed event log does
    /// not block the save, and restarts with the process.
    /// </summary>
    private async ValueTask SyncHistoryAsync()
    {
        if (events is not null)
            await events.FlushAsync();
        try
        {
            if (journal is LocalLedgerJournal local)
                await local.SyncHeadAsync();
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            throw new StateStoreException($"The ledger's store cannot be saved: {ex.Message}", ex);
        }
    }
}
