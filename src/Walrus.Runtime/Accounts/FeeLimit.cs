using System.Buffers.Binary;
using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Health;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Accounts;

/// <summary>
/// Applies one <see cref="FeeBudget"/> to all transactions of this process. It also runs as a job that settles offers with an unknown
/// outcome and saves the budget, so that a restart does not refill it.
/// </summary>
internal sealed class FeeLimit(SpendingDependencies parts, LedgerReplica replica, HealthRegistry health, NetworkClock clock)
    : IJob, IHostedService
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10), RetryPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ReportedFor = TimeSpan.FromMinutes(1);

    private readonly TimeProvider _time = clock.Underlying;
    private readonly ConcurrentQueue<(FeeOffer Offer, Transaction Sent)> _undecided = new();
    private volatile Holdup? _holdup, _refusal;
    private DateTimeOffset _saved;

    public FeeBudget Budget { get; } = new(parts.FeeWalPerDay * SpendingDependencies.Wal, clock.Underlying);

    public JobOptions Options { get; } = new("fee_budget");

    public TimeSpan Period => TimeSpan.FromSeconds(5);

    public string? Progress => Budget.FullAt > _time.GetUtcNow()
        ? $"{HumanText.Wal(Budget.Available)} available"
        : null;

    /// <summary>
    /// Waits until the transaction may be sent. Returns an offer that the caller must settle, or null if no offer is needed.
    /// </summary>
    /// <exception cref="LedgerRefusedException">The fee stayed too high.</exception>
    public async ValueTask<FeeOffer?> OfferAsync(
        Address sender, TransactionBuilder commands, bool isStore, CancellationToken cancellationToken)
    {
        long started = _time.GetTimestamp();
        for (TimeSpan left = MaxWait; left > TimeSpan.Zero; left = MaxWait - _time.GetElapsedTime(started))
        {
            if (commands.MaxFee is not null || replica.Read(machine => FeeQuotes.Of(machine, sender, commands, isStore)) is not { } quote)
                return null;
            if (Budget.TryOffer(quote, left) is { } offer)
                return await DelayAsync(offer, cancellationToken);
            RecordDelay();
            // A waiting upload occupies one of a few slots. If each one waited for the full timeout, queued requests would hang for
            // minutes.
            if (quote.Priority == FeePriority.NewWork && _refusal is { } last && _time.GetElapsedTime(last.Timestamp) < MaxWait)
                break;
            await Task.Delay(RetryPause, _time, cancellationToken);
        }

        _refusal = _holdup;
        throw new LedgerRefusedException(Reason.EFeeTooLow);
    }

    /// <summary>Keeps an offer reserved until the ledger shows the outcome of its transaction.</summary>
    public void SettleLater(FeeOffer offer, Transaction sent) => _undecided.Enqueue((offer, sent));

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        health.Watch(Problems.FeesHigh, Explain);
        if (await parts.FeeBookmark.ReadAsync(cancellationToken) is { } note)
            Budget.FullAt = _saved = DateTimeOffset.FromUnixTimeMilliseconds(BinaryPrimitives.ReadInt64LittleEndian(note.Span));
    }

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        for (int left = _undecided.Count; left > 0 && _undecided.TryDequeue(out (FeeOffer Offer, Transaction Sent) open); left--)
        {
            if (replica.Read(machine => FindFee(machine, open.Sent)) is { } fee)
                Budget.Settle(open.Offer, fee);
            else
                _undecided.Enqueue(open);
        }

        await SaveAsync(cancellationToken);
        return StepResult.Done;
    }

    public Task StopAsync(CancellationToken cancellationToken) => SaveAsync(CancellationToken.None);

    /// <summary>Returns the fee that the transaction paid, or null if it may still enter a block.</summary>
    private static ulong? FindFee(LedgerMachine machine, Transaction sent)
    {
        if (machine.FindEffects(sent.Digest) is { } effects)
            return FeeQuotes.PaidBy(sent, effects);
        bool isNonceUsed = machine.FindAccount(sent.Sender)?.Nonce > sent.Nonce;
        // The ledger discards the effects of an expired transaction, so assume that it paid its full offer.
        if (sent.Expiry < machine.Epoch)
            return isNonceUsed ? sent.MaxFee : 0;
        return isNonceUsed ? 0 : null;
    }

    private async ValueTask<FeeOffer> DelayAsync(FeeOffer offer, CancellationToken cancellationToken)
    {
        if (offer.Delay == TimeSpan.Zero)
            return offer;
        RecordDelay();
        try
        {
            await Task.Delay(offer.Delay, _time, cancellationToken);
            return offer;
        }
        catch (OperationCanceledException)
        {
            Budget.Settle(offer, fee: 0);
            throw;
        }
    }

    private async Task SaveAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset fullAt = Budget.FullAt;
        if (fullAt == _saved)
            return;
        byte[] note = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(note, fullAt.ToUnixTimeMilliseconds());
        await parts.FeeBookmark.WriteAsync(note, cancellationToken);
        _saved = fullAt;
    }

    private void RecordDelay() => _holdup = new Holdup(_time.GetTimestamp(), replica.Read(static machine => machine.Fees));

    private string? Explain()
    {
        if (_holdup is not { Fees: var fees } holdup || _time.GetElapsedTime(holdup.Timestamp) > ReportedFor)
            return null;
        (ulong price, GovernedParameter target, Load load) = fees.StatePrice >= fees.UnitPrice
            ? (fees.StatePrice, GovernedParameter.TargetStateBytesPerDay, fees.State)
            : (fees.UnitPrice, GovernedParameter.TargetUnitsPerDay, fees.Units);
        return $"Fees are {price / fees.FloorPrice} times the floor, so this server delays or refuses stores "
            + $"(--fee-budget is {parts.FeeWalPerDay} WAL a day). If the load is real, vote for a higher target: "
            + $"walrus node set-parameter {target} {2 * load.TargetPerDay} --propose";
    }

    /// <summary>Records when a transaction last had to wait for a lower fee, and the prices at that time.</summary>
    private sealed record Holdup(long Timestamp, FeeStatus Fees);
}
