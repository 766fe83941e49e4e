namespace Walrus.Runtime.Accounts;

/// <summary>The priority of a transaction when the budget runs low. Each level leaves part of the budget for higher levels.</summary>
internal enum FeePriority
{
    NewWork,

    /// <summary>The certification of a blob whose registration has already been paid for.</summary>
    Certificate,

    /// <summary>An extension that the server itself initiated. Callers cannot request this priority.</summary>
    Renewal,
}

/// <summary>The fee that a transaction would pay in the next block. Amounts are in FROST.</summary>
/// <param name="Fee">The fee at the current prices.</param>
/// <param name="FloorFee">The fee on an idle network.</param>
/// <param name="Ceiling">The maximum offer, regardless of the budget.</param>
internal sealed record FeeQuote(ulong Fee, ulong FloorFee, ulong Ceiling)
{
    /// <summary>
    /// How long the ledger takes, at its target rate, to process the transaction's share of the resources whose prices are elevated. It is
    /// zero if no price is elevated.
    /// </summary>
    public TimeSpan TargetTime { get; init; }

    public FeePriority Priority { get; init; }

    /// <summary>The quote for a required follow-up transaction, such as the certification after a registration.</summary>
    public FeeQuote? Next { get; init; }
}

/// <summary>The maximum fee offered for one transaction. Amounts are in FROST.</summary>
/// <param name="Exempt">The part that does not count against the budget.</param>
/// <param name="Reserved">The part that is reserved in the budget until the actual fee is known.</param>
/// <param name="Delay">How long the transaction must wait before it is sent.</param>
internal sealed record FeeOffer(ulong Exempt, ulong Reserved, TimeSpan Delay)
{
    public ulong MaxFee => Exempt + Reserved;
}

/// <summary>
/// Decides how much a process offers in fees. Any amount above 100 times the minimum fee is taken from a token bucket. The bucket holds a
/// quarter of the daily budget and refills three times a day, so spending in any 24 hours stays within the budget. This class is
/// thread-safe.
/// </summary>
/// <remarks>
/// Prices keep rising while the ledger's load exceeds its target, so no budget can sustain a higher rate for long. Expensive transactions
/// are therefore also throttled to the target rate. This slows down a bulk upload so that it stops raising its own price.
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

    /// <summary>The time when the bucket will be full again. This is the only state that must survive a restart.</summary>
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

    /// <summary>The unreserved amount in the bucket, in FROST.</summary>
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

    /// <summary>Creates a fee offer, which the caller must settle. Returns null if the fee is too high or the delay too long.</summary>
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

    /// <summary>Settles an offer with the fee that was paid, which is 0 if the transaction did not enter a block.</summary>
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

    /// <summary>Splits the minimum offer into the part that is exempt from the budget and the part that counts against it.</summary>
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
