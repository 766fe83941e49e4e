using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Core;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Snapshots;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Joining;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Runtime.Replication.History;

/// <summary>
/// Writes a snapshot once an epoch, and more often if the state is in memory. The write runs on another thread and does not delay blocks.
/// The state machine is accessed only by its writer, between blocks, while no query or proposed block is being executed.
/// </summary>
/// <param name="store">The store that snapshots are written to.</param>
/// <param name="journal">Used to determine a snapshot's epoch.</param>
/// <param name="options">Controls when a snapshot is due.</param>
/// <param name="clock">The network's clock, whose offset is saved in each snapshot.</param>
/// <param name="headers">Provides the epoch changes that still lack a hand-over.</param>
/// <param name="events">Flushes the events that a snapshot skips, or null if events are not stored.</param>
/// <param name="executing">The execution lock, which is taken first.</param>
/// <param name="state">The query lock.</param>
/// <param name="logger">Logs failed writes.</param>
internal sealed partial class SnapshotScheduler(
    ILedgerSnapshots store, ILedgerJournal journal, LedgerSnapshotOptions options, NetworkClock clock,
    ExecutedHeaders headers, EventLogWriter? events, Lock executing, Lock state, ILogger logger)
{
    // This is long enough to finish the snapshot of a small ledger.
    private static readonly TimeSpan FinishWait = TimeSpan.FromSeconds(1);

    // A snapshot that has run this long is allowed to finish. Otherwise, none would finish with short epochs and a large state.
    private static readonly TimeSpan WorthFinishing = TimeSpan.FromSeconds(10);

    private Writing? _writing;
    private long _begun;
    private long _position;
    private long _blocks;
    private long _bytes;
    private long _lastLength;

    /// <summary>The reason why the last snapshot failed, or null if it succeeded.</summary>
    public string? Failure { get; private set; }

    /// <summary>A snapshot write in progress, with its cancellation token source.</summary>
    private sealed record Writing(Task<long> Length, CancellationTokenSource GivingUp, bool IsOfEpoch);

    /// <summary>Records that the ledger was restored from the snapshot at this position.</summary>
    public void StartAt(long position) => _position = position;

    /// <summary>Receives the snapshot at the start of each epoch, or null if this process offers no snapshots.</summary>
    public EpochSnapshots? Epochs { get; set; }

    private bool IsDueInMemory => _blocks >= options.Blocks || _bytes >= Math.Max(options.JournalBytes, _lastLength);

    /// <summary>Called after each block. Completes a snapshot that has been written, or starts one that is due.</summary>
    public async ValueTask AfterBlockAsync(LedgerFollower follower, long bytes)
    {
        _blocks++;
        _bytes += bytes;
        LedgerMachine machine = follower.Machine;
        if (_writing?.Length.IsCompleted == true)
            End(machine);
        if (_writing is not null && clock.Underlying.GetElapsedTime(_begun) > WorthFinishing)
            return;
        bool beginsEpoch = machine.Epoch > machine.Head.Header.Epoch && IsPresent(machine);
        if (beginsEpoch && (Epochs is not null || follower.Store is not null))
        {
            // The epoch's first state can only be captured now, so cancel the current snapshot. A later state works just as well for
            // startup.
            await GiveUpAsync(machine);
            Begin(follower, Epochs, isOfEpoch: true);
        }
        else if (_writing is null && (follower.Store is null ? IsDueInMemory : await IsMissedAsync(machine)))
        {
            Begin(follower);
        }
    }

    /// <summary>Writes a final snapshot if there are new blocks, and cancels it if it takes too long.</summary>
    public async Task CloseAsync(LedgerFollower follower)
    {
        await GiveUpAsync(follower.Machine);

        // A snapshot must end with a block, so that the next startup can find that block in the journal at the snapshot's position.
        if (_blocks == 0 || follower.Machine.Head.Height == 0)
            return;
        Writing last = Begin(follower);
        last.GivingUp.CancelAfter(options.StopWait);
        await EndAsync(last, follower.Machine);
    }

    /// <summary>Stops writing the snapshot without accessing the state machine, which may have failed.</summary>
    public async Task AbandonAsync()
    {
        if (_writing is not { } underWay)
            return;
        underWay.GivingUp.CancelAfter(FinishWait);
        await ((Task)underWay.Length).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>
    /// Returns whether the head is less than an epoch old. No snapshots are taken for older epochs, such as during a replay.
    /// </summary>
    private bool IsPresent(LedgerMachine machine) =>
        -clock.Behind(machine.Head.Header.TimestampMs).TotalMilliseconds < machine.Genesis.EpochDurationMs;

    /// <summary>Periodically checks whether this epoch lacks a snapshot, for example because a shutdown interrupted it.</summary>
    private async ValueTask<bool> IsMissedAsync(LedgerMachine machine)
    {
        if (_blocks % options.BlocksBetweenChecks != 0 || Failure is not null || machine.Epoch.Value == 1 || !IsPresent(machine))
            return false;
        try
        {
            if ((await SavedSnapshot.ListAsync([store, Epochs?.Stores.States], default)).FirstOrDefault() is not { } newest)
                return true;
            // A header contains the epoch from before its block was executed, so check the next block.
            SnapshotHeader header = await newest.ReadHeaderAsync(default);
            Block? next = await JournalBlocks.FindAsync(journal, header.Head.Height + 1);
            return next is not null && next.Header.Epoch < machine.Epoch;
        }
        catch (Exception ex) when (ex is ProtocolException or StorageException or IOException)
        {
            return true;
        }
    }

    private async Task GiveUpAsync(LedgerMachine machine)
    {
        if (_writing is not { } underWay)
            return;
        await underWay.GivingUp.CancelAsync();
        await EndAsync(underWay, machine);
    }

    private async Task EndAsync(Writing writing, LedgerMachine machine)
    {
        await ((Task)writing.Length).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        End(machine);
    }

    private Writing Begin(LedgerFollower follower, EpochSnapshots? epochs = null, bool isOfEpoch = false)
    {
        LedgerSnapshot snapshot;
        using (executing.EnterScope())
        using (state.EnterScope())
            snapshot = follower.Machine.BeginSnapshot();
        (ulong position, ulong offset) = ((ulong)follower.Position, (ulong)(clock.Offset.Ticks / TimeSpan.TicksPerMillisecond));
        ImmutableArray<EpochTurn> openTurns = [.. headers.OpenTurns()];
        CancellationTokenSource givingUp = new();
        IEnumerable<ReadOnlyMemory<byte>> frames = snapshot.Write(position, offset, openTurns);
        _position = follower.Position;
        _begun = clock.Underlying.GetTimestamp();
        if (epochs is null)
            _blocks = _bytes = 0;
        return _writing = new Writing(Task.Run(() => WriteAsync((long)position, frames, epochs, givingUp.Token)), givingUp, isOfEpoch);
    }

    private async Task<long> WriteAsync(
        long position, IEnumerable<ReadOnlyMemory<byte>> frames, EpochSnapshots? epochs, CancellationToken givingUp)
    {
        if (events is not null)
            await events.FlushAsync();
        return epochs is null ? await store.WriteAsync(position, frames, givingUp) : await epochs.WriteAsync(position, frames, givingUp);
    }

    private void End(LedgerMachine machine)
    {
        using (executing.EnterScope())
        using (state.EnterScope())
            machine.EndSnapshot();
        (Task<long> length, CancellationTokenSource givingUp, bool isOfEpoch) = _writing!;
        if (length.IsCompletedSuccessfully)
            _lastLength = length.Result;
        else if (!isOfEpoch || length.IsFaulted)
            Log.NotWritten(logger, _position, length.Exception?.InnerException);
        Failure = length.Exception?.InnerException?.Message;
        givingUp.Dispose();
        _writing = null;
    }

    private static partial class Log
    {
        [LoggerMessage(
            1, LogLevel.Warning, "The ledger's snapshot of {Position} entries was not written; a rebuild will replay more blocks.")]
        public static partial void NotWritten(ILogger logger, long position, Exception? failure);
    }
}
