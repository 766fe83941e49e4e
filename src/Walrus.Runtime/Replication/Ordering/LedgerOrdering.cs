using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.Ordering;

/// <summary>
/// Keeps this process's orderer running. It lets the orderer catch up with the journal without a time limit, and restarts it after a
/// journal failure without losing progress. It stops when another process is ordering, or when another process may succeed where this one
/// cannot.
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

    /// <summary>
    /// Starts catching up, and then ordering. If a probe is given, the orderer steps down when it cannot reach the journal.
    /// </summary>
    public static LedgerOrdering Start(
        ILedgerJournal journal, LedgerFounding founding, LedgerReplica replica, NetworkClock clock, LedgerSequencerOptions options,
        ILogger logger, JournalProbe? probe = null, TransactionPool? committeePool = null)
    {
        LedgerOrdering ordering = new(journal, replica, clock.Underlying, options) { Probe = probe, Logger = logger };
        // Executing blocks is CPU-bound, so it must not run on the grain's scheduler.
        ordering.Completion = Task.Run(() => ordering.RunAsync(
            () => LedgerSequencer.StartAsync(founding, replica, clock, options, logger, ordering._stopping.Token, committeePool)));
        return ordering;
    }

    /// <summary>Completes when this process has stopped ordering.</summary>
    public Task Completion { get; private set; } = Task.CompletedTask;

    private JournalProbe? Probe { get; init; }

    private ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>Returns the orderer, waiting briefly for it to become ready.</summary>
    /// <exception cref="TimeoutException">The orderer is not ready. The message says what it is doing.</exception>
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

    /// <summary>Returns the number of durable journal entries. It is read from the journal while the orderer is not ready.</summary>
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
        // Report a frozen lock holder as a failure, because no other process can order the ledger while it holds the lock.
        if (_frozen is null)
            _replica.Ordering.Leave();
        else
            _replica.Ordering.Fail(_frozen);
        _sequencer.TrySetException(_frozen ?? (Exception)LedgerSequencer.Stopped());
        // Observes the exception, in case no caller is waiting.
        _ = _sequencer.Task.Exception;
    }

    /// <summary>Runs the orderer until it fails, and returns whether to restart it.</summary>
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
            // The process is stopping, or the grain is being deactivated.
            return false;
        }
        catch (Exception ex) when (ex is JournalConflictException or JournalLockedException)
        {
            // Another process is ordering, or was until recently. The next call handles both cases.
            _frozen = ex is JournalLockedException { IsHolderFrozen: true } locked ? locked : null;
            return false;
        }
        catch (Exception exception)
        {
            if (exception is not JournalUnknownOutcomeException unknown)
                _replica.Ordering.Fail(exception);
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
        // The grain cannot deactivate while a call is waiting for the journal.
        await _stopping.CancelAsync();
        return true;
    }

    /// <summary>
    /// Records an append with an unknown outcome, and returns whether the same happened recently. A single occurrence is not reported,
    /// because it only means that the database closed the session or was restarted.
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
