using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;

namespace Walrus.Gateway.Payments;

/// <summary>
/// Decides when to settle vouchers: when a batch is half full (so that reads do not have to wait), at a fixed interval, when an epoch
/// starts, when a reader closes its channel, on graceful shutdown, and on request. Vouchers that a previous process saved are settled at
/// startup.
/// </summary>
internal sealed partial class ReadSettler(
    LedgerReplica replica, ReaderAccounts accounts, ReadSettlement settlement,
    SettlementOptions options, NetworkClock clock, ILogger<ReadSettler> logger)
    : BackgroundService
{
    private readonly SemaphoreSlim _lock = new(1, 1);
    private readonly Channel<bool> _due = System.Threading.Channels.Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    /// <summary>The most recent failure since the last successful settlement, or null if there is none.</summary>
    internal string? Failure { get; private set; }

    /// <summary>Called when a read is admitted. Schedules a settlement if the unpaid amount is large enough.</summary>
    public void Notice()
    {
        if (accounts.Unpaid.IsHalfFull || accounts.Unpaid.Readers >= options.BatchVouchers)
            _due.Writer.TryWrite(true);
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

    /// <inheritdoc/>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await accounts.LoadAsync(cancellationToken);
        await base.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        // On a forced shutdown, settlement is left to the next start.
        if (cancellationToken.IsCancellationRequested)
            return;
        await TryAsync(SettleAsync, cancellationToken);
        await TryAsync(_ => accounts.SaveAllAsync(), cancellationToken);
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _lock.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await replica.WaitUntilCaughtUpAsync(stoppingToken);
        await TryAsync(_ => accounts.AdoptAsync(), stoppingToken);
        _due.Writer.TryWrite(true);
        await Task.WhenAll(SettleWhenDueAsync(stoppingToken), WatchTimeAsync(stoppingToken), WatchLedgerAsync(stoppingToken));
    }

    private async Task SettleWhenDueAsync(CancellationToken stopping)
    {
        await foreach (bool _ in _due.Reader.ReadAllAsync(stopping))
            await TryAsync(token => SettleAsync(whileReading: false, token), stopping);
    }

    private async Task WatchTimeAsync(CancellationToken stopping)
    {
        using PeriodicTimer timer = new(options.Interval, clock);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            await TryAsync(_ => accounts.SweepAsync(), stopping);
            _due.Writer.TryWrite(true);
        }
    }

    private async Task WatchLedgerAsync(CancellationToken stopping)
    {
        Epoch seen = replica.Read(static machine => machine.Epoch);
        Backoff backoff = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(8), clock.Underlying);
        for (Task moved = replica.NextMove(); ; moved = replica.NextMove())
        {
            Epoch now = replica.Read(static machine => machine.Epoch);
            // Do not wait for reads to finish here, because the vouchers could expire or their channels could close.
            if (now != seen || accounts.IsAnyClosing())
            {
                await TryAsync(SettleAsync, stopping);
                // Back off after a failure. An aborted settlement creates a block, which would otherwise trigger an immediate retry.
                if (Failure is null)
                    backoff.Reset();
                else
                    await backoff.PauseAsync(stopping);
            }

            seen = now;
            await moved.WaitAsync(stopping);
        }
    }

    /// <summary>Runs a step and logs any failure without stopping the settler. Stored vouchers are retried later.</summary>
    private async Task TryAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        try
        {
            await work(cancellationToken);
        }
        catch (Exception failed) when (!cancellationToken.IsCancellationRequested)
        {
            Failure = failed.Message;
            Log.Failed(logger, failed);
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
