using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;

namespace Walrus.Gateway.Payments;

/// <summary>
/// Says when to settle: when a batch is half full, so that reads need not wait; after a while; when an epoch has started or a reader closes
/// its channel; at an orderly stop; and at once on request. Vouchers that an earlier process kept are settled at start.
/// </summary>
internal sealed partial class ReadSettler(
    LedgerReplica replica, ReaderAccounts accounts, ReadSettlement settlement,
    SettlementOptions options, NetworkClock clock, ILogger<ReadSettler> logger)
    : BackgroundService
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly Channel<bool> _due = System.Threading.Channels.Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    /// <summary>The latest failure since a settlement succeeded; null if there is none.</summary>
    internal string? Failure { get; private set; }

    /// <summary>Called when a read is admitted. Settles soon if enough is unpaid.</summary>
    public void Notice()
    {
        if (accounts.Unpaid.IsHalfFull || accounts.Unpaid.Readers >= options.BatchVouchers)
            _due.Writer.TryWrite(true);
    }

    /// <summary>Settles every voucher that is accepted when the call begins.</summary>
    /// <exception cref="LedgerRefusedException">The ledger refuses the settlement, and not for one of its vouchers.</exception>
    public Task SettleAsync(CancellationToken cancellationToken) => SettleAsync(whileReading: true, cancellationToken);

    private async Task SettleAsync(bool whileReading, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            foreach (UnsettledVoucher[] batch in accounts.Unsettled(whileReading).Chunk(options.BatchVouchers))
                await settlement.RunAsync(batch, cancellationToken);
            // A voucher that was settled but not saved is in no batch.
            if (Failure is not null)
                await accounts.SaveAllAsync();
            Failure = null;
        }
        finally
        {
            _turn.Release();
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
        // A process that is being killed settles at its next start.
        if (cancellationToken.IsCancellationRequested)
            return;
        await TryAsync(SettleAsync, cancellationToken);
        await TryAsync(_ => accounts.SaveAllAsync(), cancellationToken);
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _turn.Dispose();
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
            // Vouchers expire and channels close: these do not wait for reads to end.
            if (now != seen || accounts.IsAnyClosing())
            {
                await TryAsync(SettleAsync, stopping);
                // An aborted settlement makes a block, which must not start the next attempt at once.
                if (Failure is null)
                    backoff.Reset();
                else
                    await backoff.PauseAsync(stopping);
            }

            seen = now;
            await moved.WaitAsync(stopping);
        }
    }

    /// <summary>Runs a step that may fail without stopping the settler: stored vouchers are tried again.</summary>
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
            // Out of time: what is not settled is kept, and settled at the next start.
            return;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "The gateway failed to settle reads or to save their vouchers, and will retry.")]
        public static partial void Failed(ILogger logger, Exception failed);
    }
}
