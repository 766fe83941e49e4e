namespace Walrus.Grains.Ledger;

/// <summary>Who gets the last of the budget. Each level leaves a share to those above it.</summary>
internal enum FeePriority
{
    NewWork,

    /// <summary>The certificate of a store whose registration is paid.</summary>
    Certificate,

    /// <summary>An extension that the server itself has decided on, so that no caller can claim this level.</summary>
    Renewal,
}

/// <summary>What a transaction would pay in the next block. Amounts are FROST.</summary>
/// <param name="Fee">Its fee at the current prices.</param>
/// <param name="FloorFee">Its fee on a quiet network.</param>
/// <param name="Ceiling">The most that it may offer, whatever the budget.</param>
internal sealed record FeeQuote(ulong Fee, ulong FloorFee, ulong Ceiling)
{
    /// <summary>How long the ledger's targets take to absorb what it uses of expensive resources; zero if none is expensive.</summary>
    public TimeSpan TargetTime { get; init; }

    public FeePriority Priority { get; init; }

    /// <summary>The transaction without which this one is wasted: a registration's certificate.</summary>
    public FeeQuote? Next { get; init; }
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
        if (quote.Fee > quote.Ceiling || quote.Next?.Fee > quote.Ceiling)
            return null;
        (ulong exempt, ulong needed) = Split(quote);
        ulong neededNext = quote.Next is { } next ? Split(next).Needed : 0;
        lock (_lock)
        {
            ulong usable = Less(Available, _capacity / 100 * PercentLeftBy(quote.Priority));
            if (needed + neededNext > usable || TryPace(quote, maxDelay) is not { } delay)
                return null;

            FeeOffer offer = new(exempt, Math.Clamp(usable / UsualShare, needed, quote.Ceiling - exempt), delay);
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

    /// <summary>Splits the lowest sensible offer into the part that is exempt and the part that needs the budget.</summary>
    private static (ulong Exempt, ulong Needed) Split(FeeQuote quote)
    {
        ulong exempt = Times(quote.FloorFee, ExemptFloors, quote.Ceiling);
        return (exempt, Less(Times(quote.Fee, MinHeadroom, quote.Ceiling), exempt));
    }

    private static ulong PercentLeftBy(FeePriority priority) => priority switch
    {
        FeePriority.NewWork => 25,
        FeePriority.Certificate => 15,
        _ => 0,
    };

    private static ulong Less(ulong amount, ulong part) => amount - Math.Min(amount, part);

    private static ulong Times(ulong amount, ulong factor, ulong max) => (ulong)UInt128.Min((UInt128)amount * factor, max);

    private static DateTimeOffset Later(DateTimeOffset one, DateTimeOffset other) => one > other ? one : other;

    private TimeSpan? TryPace(FeeQuote quote, TimeSpan maxDelay)
    {
        if (quote.TargetTime == TimeSpan.Zero)
            return TimeSpan.Zero;
        DateTimeOffset now = time.GetUtcNow();
        DateTimeOffset start = Later(_pacedUntil, now - UnpacedBurst);
        TimeSpan delay = quote.Priority == FeePriority.Certificate ? TimeSpan.Zero : Later(start, now) - now;
        if (delay > maxDelay && quote.Priority == FeePriority.NewWork)
            return null;
        _pacedUntil = start + quote.TargetTime;
        return delay < maxDelay ? delay : maxDelay;
    }
}
