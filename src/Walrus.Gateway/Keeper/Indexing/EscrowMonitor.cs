using Walrus.Client.Health;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Gateway.Keeper.Work;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Gateway.Keeper.Indexing;

/// <summary>
/// Monitors the escrow for orders and endowments. This is a separate job, so that its failures never delay the light client.
/// </summary>
internal sealed class EscrowMonitor(
    Chain chain, KeeperSettings settings, ChainMonitor monitor, EscrowIndex index, PaymentCosts costs,
    NetworkClock clock, HealthRegistry health)
    : IJob, IDisposable
{
    // Any client can trigger an early poll, so early polls are limited to one per ten regular polls, with a maximum burst size.
    private const double EarlyRoundsSaved = 30, EarlyRoundsEarned = 0.1;

    private readonly Problem _behind = new(Problems.KeeperEventsBehind) { Grace = 3 * settings.Timeout };
    private readonly EscrowContract _escrow = new(chain, settings.Escrow);
    private readonly SemaphoreSlim _stateLock = new(1, 1);
    private double _earlyRounds = EarlyRoundsSaved;
    private long _lastRound;
    private volatile bool _isAwaited;

    public JobOptions Options { get; } = new("keeper_events")
    {
        StartsAtOnce = true,
        RunsBeforeClockMoves = true,
        MaxBackoffPeriods = settings.IdlePeriods,
        IsReportedElsewhere = true,
    };

    public TimeSpan Period => settings.Period;

    public string? Progress => $"read up to block {index.LastBlock}";

    /// <summary>Whether the last poll reached the newest final block.</summary>
    public bool IsCurrent { get; private set; }

    // When a confirmation depth is configured, each poll takes four requests instead of three.
    private TimeSpan IdlePause => settings.Confirmations > 0 ? settings.IdlePause * 4 / 3 : settings.IdlePause;

    private string Consequence => costs.IsMeasured
        ? "New orders and endowments must wait."
        : "Nothing is sold or renewed until the escrow has been read once.";

    /// <summary>Requests an early poll because a client is waiting for an event.</summary>
    public void Hurry() => _isAwaited = true;

    public Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (!IsCurrent || clock.GetElapsedTime(_lastRound) >= IdlePause)
            _earlyRounds = Math.Min(_earlyRounds + EarlyRoundsEarned, EarlyRoundsSaved);
        else if (_isAwaited && _earlyRounds >= 1)
            _earlyRounds--;
        else
            return Task.FromResult(StepResult.Done);
        return SettleAsync(cancellationToken);
    }

    public async Task<StepResult> SettleAsync(CancellationToken cancellationToken)
    {
        // The contracts have not been verified until the chain has been read once.
        if (monitor.View is null)
            return StepResult.Done;
        (_lastRound, _isAwaited) = (clock.GetTimestamp(), false);
        try
        {
            IsCurrent = await ReadAsync(cancellationToken);
            health.Report(_behind, IsCurrent ? null : $"The keeper is catching up, and has {Progress}. {Consequence}");
            return IsCurrent ? StepResult.Done : StepResult.More;
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            IsCurrent = false;
            health.Report(_behind, $"{ex.Message} {Consequence}");
            // The job runner would log the inner exceptions of a chain failure, which may contain the provider's secret URL.
            if (ex is not ChainException)
                throw;
            return StepResult.FailedIf(ex.Message);
        }
    }

    /// <summary>Reads an order's state in the latest block. The lock prevents an older result from overwriting a newer one.</summary>
    public async Task<OrderState> ReadStateAsync(OrderEntry order, CancellationToken cancellationToken)
    {
        await _stateLock.WaitAsync(cancellationToken);
        try
        {
            return order.State = await _escrow.GetStateAsync(order.Id, cancellationToken);
        }
        finally
        {
            _stateLock.Release();
        }
    }

    public void Dispose() => _stateLock.Dispose();

    private async Task<bool> ReadAsync(CancellationToken cancellationToken)
    {
        ChainBlock final = await chain.GetFinalBlockAsync(settings.Confirmations, cancellationToken);
        if (!await index.UpdateAsync(final, cancellationToken))
            return false;
        foreach (OrderEntry order in index.Orders)
        {
            if (order is { IsWatched: true, IsClosed: false } && order.Terms.Deadline >= final.Time)
                await ReadStateAsync(order, cancellationToken);
        }

        await costs.MeasureIfDueAsync(cancellationToken);
        return true;
    }
}
