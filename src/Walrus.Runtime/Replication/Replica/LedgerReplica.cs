using System.Diagnostics.Metrics;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Stores;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Joining;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.State;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Events;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Runtime.Replication.Replica;

/// <summary>
/// This process's copy of the ledger. It follows the journal, re-executes every block, and serves all reads. If the orderer runs in this
/// process, it builds its blocks on this copy and commits them once they are durable (<see cref="JournalWriter"/>). Queries run under a
/// lock, so they must be short and must copy the data that they return.
/// </summary>
internal sealed partial class LedgerReplica : BackgroundService
{
    private static readonly TimeSpan PauseWhenUnreachable = TimeSpan.FromSeconds(1);

    private readonly ILedgerJournal _journal;
    private readonly IJournalWitnesses? _witnesses;
    private readonly TimeProvider _time;
    private readonly NetworkClock _clock;
    private readonly LedgerFollower _follower;
    private readonly LedgerFounding _founding;
    private readonly StartProgress _progress;
    private readonly StateLoader? _loader;
    private readonly SnapshotScheduler? _keeper;
    private readonly EventLogWriter? _events;
    private readonly LedgerSnapshotOptions _options = new();
    private readonly Lock _state = new();

    // Held while a block is executed or committed. It is taken before the state's lock.
    private readonly Lock _executing = new();

    // Held by the only writer of the state machine, which is either the loop that follows the journal or the orderer.
    private readonly SemaphoreSlim _lock = new(1, 1);
    private readonly CancellationTokenSource _ending = new();
    private readonly Lock _waiters = new();
    private TaskCompletionSource _moved = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Exception? _failure;
    private volatile bool _isLed;
    private Task? _started;

    /// <summary>Creates a replica that follows <paramref name="journal"/> once it is started.</summary>
    /// <param name="clock">The network's clock, which journal entries can advance.</param>
    /// <param name="snapshots">
    /// The store for snapshots, which avoid replaying the whole history at startup, or null to disable snapshots.
    /// </param>
    /// <param name="options">Controls when snapshots are taken.</param>
    /// <param name="checkpoints">
    /// The stored hand-overs, or null if they are not needed. A snapshot is not used if it skips the blocks needed to collect a missing
    /// hand-over.
    /// </param>
    /// <param name="events">The log for events that are no longer in memory, or null to discard them.</param>
    /// <param name="logger">Logs snapshots and events that cannot be used or written.</param>
    /// <param name="meters">Creates the meter for block durations, or null to disable metrics.</param>
    /// <param name="witnesses">The processes to ask before this one orders, or null if the journal is in no shared database.</param>
    /// <param name="receipts">The log of outcomes, which is written together with <paramref name="events"/>.</param>
    public LedgerReplica(
        ILedgerJournal journal, LedgerFounding founding, NetworkClock clock,
        ILedgerSnapshots? snapshots = null, LedgerSnapshotOptions? options = null, ICheckpointStore? checkpoints = null,
        ILedgerEventLog? events = null, ILogger<LedgerReplica>? logger = null, IMeterFactory? meters = null,
        IJournalWitnesses? witnesses = null, ReceiptLog? receipts = null)
    {
        logger ??= NullLogger<LedgerReplica>.Instance;
        (_journal, _witnesses, _time, _clock) = (journal, witnesses, clock.Underlying, clock);
        TroubleLog troubles = new(logger);
        Following = new LedgerCondition("This process's copy of the ledger", troubles);
        Ordering = new LedgerCondition("The ledger's orderer", troubles);
        Answering = new LedgerCondition("The ledger", troubles);
        Copying = new LedgerCondition("This process's journal", troubles);
        Blocks = meters is null ? null : new BlockMetrics(meters);
        _events = events is null ? null : new EventLogWriter(events, receipts ?? new ReceiptLog(new MemoryEventLog()), logger);
        _founding = founding;
        _progress = new StartProgress(logger, _time);
        if (snapshots is not null)
        {
            _loader = new StateLoader(snapshots, journal, founding, checkpoints, _progress, logger);
            _options = options ?? new LedgerSnapshotOptions();
            _keeper = new SnapshotScheduler(snapshots, journal, _options, clock, Headers, _events, _executing, _state, logger);
        }

        _follower = new LedgerFollower(founding, clock, Headers);
    }

    /// <summary>The number of journal entries that have been applied.</summary>
    public long Position
    {
        get
        {
            lock (_state)
                return _follower.Position;
        }
    }

    /// <summary>Headers of the blocks that this process executed.</summary>
    public ExecutedHeaders Headers { get; } = new();

    /// <summary>
    /// Whether the replica has permanently stopped following the journal, in which case the process can no longer serve requests.
    /// </summary>
    public bool HasFailed => _failure is not null;

    /// <summary>Whether this process orders the ledger.</summary>
    public bool IsLed => _isLed && Copier is null;

    /// <summary>A one-sentence reason why the ledger is stalled in this process, or null if it is not stalled.</summary>
    public string? Trouble => JournalTrouble ?? Answering.Trouble;

    /// <summary>The reason why events or snapshots cannot be written, or null if there is no problem.</summary>
    internal string? HistoryFailure => _events?.Failure ?? _keeper?.Failure;

    /// <summary>The health of following the journal.</summary>
    internal LedgerCondition Following { get; }

    /// <summary>The health of ordering, if this process is the orderer.</summary>
    internal LedgerCondition Ordering { get; }

    /// <summary>Tracks whether this process's transactions get replies, wherever the orderer runs.</summary>
    internal LedgerCondition Answering { get; }

    /// <summary>The metrics for the blocks that this process produces, or null if metrics are disabled.</summary>
    internal BlockMetrics? Blocks { get; }

    /// <summary>
    /// Runs a query on the current state. It throws if the genesis has not been read yet; call <see cref="WaitForPositionAsync"/> with 1 to
    /// wait for that.
    /// </summary>
    public T Read<T>(Func<LedgerMachine, T> query)
    {
        lock (_state)
            return query(_follower.Machine);
    }

    /// <summary>
    /// Executes blocks on a layer over the current state. The state cannot change during the call, but queries can still run.
    /// </summary>
    internal T Execute<T>(Func<LedgerMachine, T> prepare)
    {
        lock (_executing)
            return prepare(_follower.Machine);
    }

    /// <summary>Completes when <paramref name="position"/> entries are applied.</summary>
    /// <exception cref="Exception">
    /// The replica has stopped because the journal is corrupt, contains an invalid block, or belongs to another network.
    /// </exception>
    public async Task WaitForPositionAsync(long position, CancellationToken cancellation = default)
    {
        while (true)
        {
            Task moved = NextMove();
            if (HasReached(position))
                return;
            _journal.Expect(position);
            await moved.WaitAsync(cancellation);
        }
    }

    private bool HasReached(long position)
    {
        ThrowIfFailed();
        return Position >= position;
    }

    /// <summary>Completes when the next journal entry is applied.</summary>
    public Task NextMove()
    {
        lock (_waiters)
            return _moved.Task;
    }

    private void Announce()
    {
        TaskCompletionSource moved;
        lock (_waiters)
        {
            moved = _moved;
            _moved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        moved.SetResult();
    }

    /// <summary>
    /// Applies all durable entries, and then makes this process's orderer the replica's leader and the journal's writer. If the journal is
    /// empty, the genesis is written first.
    /// </summary>
    /// <exception cref="OperationCanceledException">The replica has stopped, and can no longer be led.</exception>
    /// <exception cref="JournalLockedException">The orderer is in another process.</exception>
    /// <exception cref="WrongNetworkException">The journal belongs to another network.</exception>
    /// <exception cref="Exception">Any failure that prevents the replica from following the journal.</exception>
    internal async Task<JournalWriter> LeadAsync(LedgerFounding founding, CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken);
        try
        {
            _ending.Token.ThrowIfCancellationRequested();
            long head = await _journal.AcquireWriterAsync(cancellationToken);
            if (_witnesses is not null)
                await _witnesses.ConfirmAsync(cancellationToken);
            await founding.FoundAsync(_journal, head, cancellationToken);
            await FollowAsync(toHead: true, cancellationToken);
            _isLed = true;
            Following.Clear();
            return new JournalWriter(this, _journal, _time, _ending.Token);
        }
        catch
        {
            // Release the journal's lock, so that the next orderer can acquire it.
            try
            {
                await _journal.ReleaseWriterAsync();
            }
            finally
            {
                _lock.Release();
            }

            throw;
        }
    }

    /// <summary>The number of journal entries that were executed here rather than loaded from a snapshot.</summary>
    internal long Executed => _follower.Executed;

    internal LedgerMachine MachineOfLead => _follower.Machine;

    internal async ValueTask CommitAsync(PreparedBlock block, long position, long bytes)
    {
        using (_executing.EnterScope())
        using (_state.EnterScope())
            _follower.Commit(block, position);
        // The follower cannot clear its last failure while this process orders, because it waits for the lock.
        Following.Clear();
        Answering.Clear();
        Announce();
        await KeepAsync(bytes);
    }

    /// <summary>Reports that the orderer is not responding or not producing blocks, unless a known failure already explains that.</summary>
    internal void RecordSilence(Exception cause, Exception? lastCall = null)
    {
        // A stalled committee is reported separately, with its cause.
        if (!OrdersByCommittee && (JournalTrouble ?? Copier?.Dates.Trouble) is null)
            Answering.Fail(cause, lastCall);
    }

    /// <summary>From now on, takes a snapshot whenever an epoch begins.</summary>
    internal void OfferSnapshots(EpochSnapshots epochs) => _keeper?.Epochs = epochs;

    internal void EndLead(bool holdsLock)
    {
        _isLed = false;
        if (holdsLock)
            ReleaseLock();
    }

    internal void ReleaseLock() => _lock.Release();

    /// <summary>Starts following the journal. Further calls have no effect.</summary>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        lock (_waiters)
            return _started ??= base.StartAsync(cancellationToken);
    }

    /// <summary>Stops following the journal, stops this process's orderer, and saves the state.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        await _ending.CancelAsync();
        // Limit the wait for the orderer to release the replica, because a hung journal may keep it from finishing its block.
        if (_keeper is null || !await _lock.WaitAsync(_options.StopWait, CancellationToken.None))
            return;
        try
        {
            if (_failure is null && _follower.HasStarted)
                await SaveAsync(_keeper);
        }
        finally
        {
            await _keeper.AbandonAsync();
            _lock.Release();
        }
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        base.Dispose();
        _ending.Dispose();
        _lock.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
        Task following = KeepFollowingAsync(ending.Token);
        if (await Task.WhenAny(following, _failed.Task) != following)
            await ending.CancelAsync();
        await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        ThrowIfFailed();
        await following;
    }

    private async Task KeepFollowingAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (!stoppingToken.IsCancellationRequested)
            {
                try
                {
                    await TakeTurnAsync(toHead: false, stoppingToken);
                    Following.Clear();
                    await _journal.WaitForAppendAsync(Position, stoppingToken);
                }
                catch (IOException exception)
                {
                    // Treat an unreachable database as a transient failure. Its contents are checked as usual when it is back.
                    Following.Fail(exception);
                    await Task.Delay(PauseWhenUnreachable, _time, stoppingToken);
                }
            }
        }
        catch (UpgradeRequiredException exception)
        {
            // The process stays up and serves its current state.
            Following.Fail(exception);
            RecordUpgrade(exception);
        }
        catch (Exception ex) when (!stoppingToken.IsCancellationRequested)
        {
            Fail(ex);
        }
    }

    /// <summary>Takes the writer lock and applies all journal entries that are currently durable.</summary>
    internal Task TakeTurnAsync(CancellationToken cancellationToken) => TakeTurnAsync(toHead: true, cancellationToken);

    private async Task TakeTurnAsync(bool toHead, CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken);
        try
        {
            await FollowAsync(toHead, cancellationToken);
        }
        finally
        {
            _lock.Release();
        }
    }

    /// <summary>Applies all entries that are currently durable, or some of them. The caller must hold the writer lock.</summary>
    private async Task FollowAsync(bool toHead, CancellationToken cancellationToken)
    {
        ThrowIfFailed();
        if (!_follower.HasStarted && _loader is not null)
            await LoadAsync(_loader, cancellationToken);

        IAsyncEnumerable<JournalRecord> records =
            toHead ? _journal.ReadAsync(Position, cancellationToken) : _journal.ReadSomeAsync(Position, cancellationToken);
        await foreach (JournalRecord record in records)
        {
            cancellationToken.ThrowIfCancellationRequested();
            bool isBlock;
            using (_executing.EnterScope())
            using (_state.EnterScope())
                isBlock = _follower.Apply(record);
            Announce();
            if (isBlock)
                RecordOrderer();
            await KeepAsync(isBlock ? record.Bytes.Length : 0);
            _progress.Replayed(record.Position + 1);
        }

        if (!_follower.HasStarted)
            return;
        _clock.BeginAt(_follower.Machine.Head.Header.TimestampMs);
        _progress.End(_follower.Machine.Head.Height);
    }

    /// <summary>Clears ordering failures, because a block from another process shows that an orderer is running.</summary>
    private void RecordOrderer()
    {
        Ordering.Clear();
        Answering.Clear();
    }

    /// <summary>
    /// Saves the events and then the state. The events come first because starting from a saved state does not produce them again.
    /// </summary>
    private async ValueTask KeepAsync(long blockBytes)
    {
        if (_events is not null)
            await _events.FollowAsync(_follower.Machine);
        if (blockBytes == 0)
            return;
        try
        {
            if (_follower.Store is { } store)
                await store.AfterBlockAsync(_follower, blockBytes);
            if (_keeper is not null)
                await _keeper.AfterBlockAsync(_follower, blockBytes);
        }
        catch (StateStoreException exception)
        {
            Fail(exception);
            throw;
        }
    }
}
