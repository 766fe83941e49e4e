using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Grains.Time;
using Walrus.Storage.Journals;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Keeps this process's orderer running: lets it catch up with the journal, however long that takes, and restarts it after a failure of the
/// journal, with everything that was reached before. Ends when another process orders, or may be able to while this one is not.
/// </summary>
internal sealed partial class LedgerOrdering : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly ILedgerJournal _journal;
    private readonly LedgerReplica _replica;
    private readonly TimeProvider _time;
    private readonly LedgerSequencerOptions _options;
    private readonly CancellationTokenSource _stopping = new();
    private volatile TaskCompletionSource<LedgerSequencer> _sequencer = NewPromise();
    private long? _failingSince;
    private long? _unknownSince;
    private JournalLockedException? _frozen;
    private bool _hasOrdered;

    private LedgerOrdering(ILedgerJournal journal, LedgerReplica replica, TimeProvider time, LedgerSequencerOptions options) =>
        (_journal, _replica, _time, _options) = (journal, replica, time, options);

    /// <summary>Begins to catch up, and to order then. With a probe, it makes way for other processes when it loses the journal.</summary>
    public static LedgerOrdering Start(
        ILedgerJournal journal, LedgerFounding founding, LedgerReplica replica, NetworkClock clock, LedgerSequencerOptions options,
        ILogger logger, JournalProbe? probe = null, TransactionPool? committeePool = null)
    {
        LedgerOrdering ordering = new(journal, replica, clock.Underlying, options) { Probe = probe, Logger = logger };
        // Executing blocks is computation: it has no place in an actor's turn.
        ordering.Completion = Task.Run(() => ordering.RunAsync(
            () => LedgerSequencer.StartAsync(founding, replica, clock, options, logger, ordering._stopping.Token, committeePool)));
        return ordering;
    }

    /// <summary>Ends when nothing is ordered here any more.</summary>
    public Task Completion { get; private set; } = Task.CompletedTask;

    private JournalProbe? Probe { get; init; }

    private ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>The orderer, which is waited for a moment.</summary>
    /// <exception cref="TimeoutException">It is not ready; the message says what it is doing.</exception>
    public async Task<LedgerSequencer> GetAsync()
    {
        try
        {
            return await _sequencer.Task.WaitAsync(_options.CatchUpWait, _time);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException(_replica.Trouble is { } trouble
                ? $"{trouble} Send again."
                : $"The ledger's orderer is catching up with the journal and is at entry {_replica.Position}; send again.");
        }
    }

    /// <summary>Number of durable journal entries, which the journal tells while the orderer is not ready.</summary>
    public async Task<long> GetHeadAsync()
    {
        if (_sequencer.Task.IsCompletedSuccessfully || await ReadHeadAsync() is not (> 0 and long head))
            return (await GetAsync()).Head;
        return head;
    }

    private Task<long> ReadHeadAsync() => _journal.GetHeadAsync(_stopping.Token).AsTask().WaitAsync(_stopping.Token);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Completion;
        _stopping.Dispose();
    }

    private async Task RunAsync(Func<Task<LedgerSequencer>> start)
    {
        while (!_stopping.IsCancellationRequested && await TryAsync(start))
            await Task.Delay(Pause, _time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // No process can order while the lock's holder is frozen.
        if (_frozen is null)
            _replica.Ordering.Leave();
        else
            _replica.Ordering.Fail(_frozen);
        _sequencer.TrySetException(_frozen ?? (Exception)LedgerSequencer.Stopped());
        // Observes the exception, in case no caller is waiting.
        _ = _sequencer.Task.Exception;
    }

    /// <summary>Orders until something fails; whether to begin again.</summary>
    private async Task<bool> TryAsync(Func<Task<LedgerSequencer>> start)
    {
        try
        {
            if (await StepsDownAsync())
                return false;
            await using LedgerSequencer sequencer = await start();
            (_failingSince, _hasOrdered) = (null, true);
            _sequencer.SetResult(sequencer);
            await sequencer.Completion.WaitAsync(_stopping.Token);
            return false;
        }
        catch (OperationCanceledException)
        {
            // The process stops, or the actor does.
            return false;
        }
        catch (Exception taken) when (taken is JournalConflictException or JournalLockedException)
        {
            // Another process orders, or did a moment ago: the next call finds out which.
            _frozen = taken is JournalLockedException { IsHolderFrozen: true } locked ? locked : null;
            return false;
        }
        catch (Exception failure)
        {
            if (failure is not JournalUnknownOutcomeException unknown)
                _replica.Ordering.Fail(failure);
            else if (IsRepeated())
                _replica.Ordering.Fail(unknown.InnerException is { } device ? new IOException(device.Message, device) : unknown);
            _failingSince ??= _time.GetTimestamp();
            return _time.GetElapsedTime(_failingSince.Value) < _options.FailureWait;
        }
        finally
        {
            if (_sequencer.Task.IsCompleted)
                _sequencer = NewPromise();
        }
    }

    private async Task<bool> StepsDownAsync()
    {
        if (Probe is null || await Probe.FindFailureAsync(_stopping.Token) is not { } reason)
            return false;
        if (_hasOrdered)
            Log.StepsDown(Logger, reason);
        // The actor cannot leave while a call waits for the journal.
        await _stopping.CancelAsync();
        return true;
    }

    /// <summary>
    /// Whether another append recently had an unknown outcome.
    /// A single one is recovered silently: it only means that the database ended the session, or was restarted.
    /// </summary>
    private bool IsRepeated()
    {
        long? last = _unknownSince;
        _unknownSince = _time.GetTimestamp();
        return last is { } before && _time.GetElapsedTime(before) < _options.FailureWait;
    }

    private static TaskCompletionSource<LedgerSequencer> NewPromise() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static partial class Log
    {
        [LoggerMessage(2, LogLevel.Warning, "This process stops ordering the ledger, so that another one can take over. {Reason}")]
        public static partial void StepsDown(ILogger logger, string reason);
    }
}
