using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Payments;

/// <summary>
/// Decides when to settle vouchers: when a batch is half full (so that reads do not have to wait), at a fixed interval, when an epoch
/// starts, when a reader closes its channel, on graceful shutdown, and on request. Vouchers that a previous process saved are settled at
/// startup.
/// </summary>
internal sealed partial class ReadSettler(
    LedgerReplica replica, ReaderAccounts accounts, ReadSettlement settlement,
    SettlementOptions options, NetworkClock clock, ILogger<ReadSettler> logger)
    : IWakingJob, IHostedService, IDisposable
{
    // A ledger that does not answer must not use up the time that the rest of the process needs to stop.
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(4);

    private readonly SemaphoreSlim _lock = new(1, 1);
    private readonly WakeUpSignal _notices = new();
    private bool _isDue;
    private Epoch? _epoch;
    private TimeSpan _nextSweep;

    public JobOptions Options { get; } = new("read_settlement") { MaxBackoffPeriods = 32 };

    public string? Progress => Failure is null ? null : "the last settlement failed";

    public TimeSpan Period => TimeSpan.FromMilliseconds(250);

    /// <summary>The most recent failure since the last successful settlement, or null if there is none.</summary>
    internal string? Failure { get; private set; }

    /// <summary>Called when a read is admitted. Schedules a settlement if the unpaid amount is large enough.</summary>
    public void Notice()
    {
        if (!accounts.Unpaid.IsHalfFull && accounts.Unpaid.Readers < options.BatchVouchers)
            return;
        _isDue = true;
        _notices.Raise();
    }

    /// <summary>Settles every voucher that was accepted before this call.</summary>
    /// <exception cref="LedgerRefusedException">The ledger rejected the settlement for a reason other than a voucher.</exception>
    public Task SettleAsync(CancellationToken cancellationToken) => SettleAsync(whileReading: true, cancellationToken);

    private async Task SettleAsync(bool whileReading, CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken);
        try
        {
            foreach (UnsettledVoucher[] batch in accounts.Unsettled(whileReading).Chunk(options.BatchVouchers))
                await settlement.RunAsync(batch, cancellationToken);
            // After a failure, save all accounts. A voucher that was settled but not saved would not appear in any batch.
            if (Failure is not null)
                await accounts.SaveAllAsync();
            Failure = null;
        }
        finally
        {
            _lock.Release();
        }
    }

    public Task StartAsync(CancellationToken cancellationToken) => accounts.LoadAsync(cancellationToken);

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        // On a forced shutdown, settlement is left to the next start.
        if (cancellationToken.IsCancellationRequested)
            return;
        using CancellationTokenSource overdue = new(StopLimit, clock.Underlying);
        using var settling = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, overdue.Token);
        await TryAsync(SettleAsync, settling.Token);
        await TryAsync(_ => accounts.SaveAllAsync(), cancellationToken);
    }

    public void Dispose() => _lock.Dispose();

    public Task NextWakeUp() => Task.WhenAny(replica.NextMove(), _notices.Next());

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (_epoch is null)
        {
            await replica.WaitUntilCaughtUpAsync(cancellationToken);
            await TryAsync(_ => accounts.AdoptAsync(), cancellationToken);
            _epoch = replica.Read(static machine => machine.Epoch);
        }

        if (clock.Elapsed >= _nextSweep)
        {
            _nextSweep = options.Interval > TimeSpan.Zero ? clock.Elapsed + options.Interval : TimeSpan.MaxValue;
            await TryAsync(_ => accounts.SweepAsync(), cancellationToken);
            _isDue = true;
        }

        // Settlement normally waits for reads to finish. But if the epoch has changed or a payment channel is closing, the readers'
        // vouchers could soon become worthless, so settle at once.
        Epoch epoch = replica.Read(static machine => machine.Epoch);
        bool isUrgent = epoch != _epoch || accounts.IsAnyClosing();
        _epoch = epoch;
        if (Interlocked.Exchange(ref _isDue, false) || isUrgent)
            await TryAsync(token => SettleAsync(whileReading: isUrgent, token), cancellationToken);

        // Back off if an urgent settlement failed. Otherwise it would be retried at once, because even an aborted transaction creates a
        // block, and a new block wakes the settler.
        return isUrgent && Failure is { } cause
            ? StepResult.FailedIf($"Paid reads cannot be settled: {cause}")
            : StepResult.DueIn(_nextSweep - clock.Elapsed, clock);
    }

    /// <summary>Runs a step and logs any failure without stopping the settler. Stored vouchers are retried later.</summary>
    private async Task TryAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        try
        {
            await work(cancellationToken);
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            Failure = ex.Message;
            Log.Failed(logger, ex);
        }
        catch (OperationCanceledException)
        {
            // Shutdown has canceled the step. Unsettled vouchers remain stored and are settled at the next start.
            return;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "The gateway failed to settle reads or to save their vouchers, and will retry.")]
        public static partial void Failed(ILogger logger, Exception failed);
    }
}
