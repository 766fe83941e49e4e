namespace Walrus.Grains.Ledger;

/// <summary>What a transaction would pay in the next block. Amounts are FROST.</summary>
/// <param name="Fee">Its fee at the current prices.</param>
/// <param name="FloorFee">Its fee on a quiet network.</param>
/// <param name="Ceiling">The most that it may offer, whatever the budget.</param>
internal readonly record struct FeeQuote(ulong Fee, ulong FloorFee, ulong Ceiling)
{
    /// <summary>How long the ledger's targets take to absorb what it uses of expensive resources; zero if none is expensive.</summary>
    public TimeSpan TargetTime { get; init; }

    /// <summary>Whether it completes a store whose registration is paid. Such a transaction goes before new work.</summary>
    public bool CompletesStore { get; init; }
}

/// <summary>The highest fee of one transaction. Amounts are FROST.</summary>
/// <param name="Exempt">The part that needs no budget.</param>
/// <param name="Reserved">The part that the budget holds back until the real fee is known.</param>
/// <param name="Delay">How long the transaction must wait before it is sent.</param>
internal sealed record FeeOffer(ulong Exempt, ulong Reserved, TimeSpan Delay)
{
    public ulong MaxFee => Exempt + Reserved;
}

/// <summary>
/// Decides what a process offers in fees. Whatever exceeds 100 times the floor comes from a token bucket. The bucket holds a quarter of
/// the daily budget and refills three times a day, so no 24 hours cost more than the budget. Thread-safe.
/// </summary>
/// <remarks>
/// Prices rise for as long as use exceeds the ledger's target, so no budget can buy a higher rate for long. Expensive transactions are
/// therefore also paced to that target: a bulk upload slows down, and stops raising its own price.
/// </remarks>
internal sealed class FeeBudget(ulong frostPerDay, TimeProvider time)
{
    public const ulong ExemptFloors = 100;

    // A transaction pays the block's price, not its offer. A generous offer keeps it from getting stuck while prices rise.
    private const ulong MinHeadroom = 2, UsualShare = 32;

    // New work leaves a tenth of the bucket for the stores that have begun.
    private const ulong CompletionShare = 10;

    private static readonly TimeSpan RefillTime = TimeSpan.FromHours(8);
    private static readonly TimeSpan UnpacedBurst = TimeSpan.FromSeconds(5);

    private readonly ulong _capacity = frostPerDay / 4;
    private readonly Lock _lock = new();
    private DateTimeOffset _fullAt, _pacedUntil;
    private ulong _reserved;

    /// <summary>When the bucket will be full again. It is all that a restart needs to know.</summary>
    public DateTimeOffset FullAt
    {
        get
        {
            lock (_lock)
                return _fullAt;
        }

        set
        {
            DateTimeOffset latest = time.GetUtcNow() + RefillTime;
            lock (_lock)
                _fullAt = value < latest ? value : latest;
        }
    }

    /// <summary>The FROST in the bucket that are not reserved.</summary>
    public ulong Available
    {
        get
        {
            lock (_lock)
            {
                double spentShare = Math.Clamp((_fullAt - time.GetUtcNow()) / RefillTime, 0, 1);
                return Less(_capacity, (ulong)Math.Ceiling(spentShare * _capacity) + _reserved);
            }
        }
    }

    /// <summary>Makes an offer, which must be settled. Returns null if the fee is too high, or the delay would be too long.</summary>
    public FeeOffer? TryOffer(FeeQuote quote, TimeSpan maxDelay)
    {
        ulong exempt = Times(quote.FloorFee, ExemptFloors, quote.Ceiling);
        ulong needed = Less(Times(quote.Fee, MinHeadroom, quote.Ceiling), exempt);
        lock (_lock)
        {
            ulong usable = quote.CompletesStore ? Available : Less(Available, _capacity / CompletionShare);
            bool isAffordable = quote.Fee <= exempt || (quote.Fee <= quote.Ceiling && needed <= usable);
            if (!isAffordable || TryPace(quote, maxDelay) is not { } delay)
                return null;

            ulong wanted = Math.Clamp(usable / UsualShare, needed, quote.Ceiling - exempt);
            FeeOffer offer = new(exempt, Math.Min(wanted, usable), delay);
            _reserved += offer.Reserved;
            return offer;
        }
    }

    /// <summary>Ends an offer with the fee that was paid; 0 if the transaction is in no block.</summary>
    public void Settle(FeeOffer offer, ulong fee)
    {
        ulong spent = Math.Min(Less(fee, offer.Exempt), offer.Reserved);
        lock (_lock)
        {
            _reserved -= offer.Reserved;
            if (spent > 0)
                _fullAt = Later(_fullAt, time.GetUtcNow()) + RefillTime * ((double)spent / _capacity);
        }
    }

    private static ulong Less(ulong amount, ulong part) => amount - Math.Min(amount, part);

    private static ulong Times(ulong amount, ulong factor, ulong max) => (ulong)UInt128.Min((UInt128)amount * factor, max);

    private static DateTimeOffset Later(DateTimeOffset one, DateTimeOffset other) => one > other ? one : other;

    private TimeSpan? TryPace(FeeQuote quote, TimeSpan maxDelay)
    {
        if (quote.TargetTime == TimeSpan.Zero)
            return TimeSpan.Zero;
        DateTimeOffset now = time.GetUtcNow();
        DateTimeOffset start = Later(_pacedUntil, now - UnpacedBurst);
        TimeSpan delay = quote.CompletesStore ? TimeSpan.Zero : Later(start, now) - now;
        if (delay > maxDelay)
            return null;
        _pacedUntil = start + quote.TargetTime;
        return delay;
    }
}
