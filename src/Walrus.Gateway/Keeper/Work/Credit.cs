using System.Numerics;
using Walrus.Evm.Contracts;
using Walrus.Gateway.Keeper.Indexing;

namespace Walrus.Gateway.Keeper.Work;

/// <summary>
/// Determines how far the keeper renews an endowment on credit, without a claim. An extension costs WAL and only the claim costs gas, so a
/// blob does not have to expire when gas is expensive. However, the escrow never pays for past days, so the keeper limits the credit. Times
/// are Unix seconds.
/// </summary>
/// <remarks>
/// Each endowment has its own limit, the price of one claim's gas, which follows from the chain and the ledger and needs no stored state.
/// Strangers could use up one budget for all endowments, and the blobs of paying owners would then expire.
/// </remarks>
/// <param name="EpochMs">The length of an epoch.</param>
/// <param name="StorageCost">The cost of storing the blobs for one epoch, in the endowment's token.</param>
/// <param name="FeeCost">The ledger fees for one renewal, in the endowment's token.</param>
/// <param name="Limit">The maximum credit between two claims, in the endowment's token.</param>
/// <param name="MinEpochs">The number of epochs that the keeper buys on credit even if they exceed the limit.</param>
internal sealed record Credit(Endowment Terms, ulong EpochMs, BigInteger StorageCost, BigInteger FeeCost, BigInteger Limit, uint MinEpochs)
{
    // Dates are not aligned with epochs, so storage bought on credit may start two epochs early and end one epoch late.
    private const int RoundingEpochs = 3;

    // At the quoted rate, a remaining balance that is too small to claim never covers more than this many epochs.
    private const int MaxLastEpochs = 10;

    // Only the profit from recent epochs is counted. Otherwise a small margin would accumulate over the years and be spent again after each
    // deposit.
    private const ulong EarningEpochs = 20;

    /// <summary>The most recent period for which the endowment has paid this keeper, or null if it has never paid.</summary>
    public PaidTime? Paid { get; init; }

    /// <summary>Whether the endowment would pay for its storage if gas were free.</summary>
    public bool CoversStorage => Terms.RatePerDay * EpochMs >= StorageCost * Endowment.Day * 1000;

    /// <summary>
    /// Returns the date to which the keeper renews blobs that are stored until the given date, or null if it gives no credit.
    /// </summary>
    public ulong? FindEnd(ulong storedUntil)
    {
        // The owner chooses the initial paid-until date, so the time before that date may never have been paid for.
        if (!CoversStorage || Terms.PaidUntil == 0 || Terms.PaidUntil > storedUntil + EpochMs / 1000)
            return null;

        BigInteger epochs = BigInteger.Max(Limit / BigInteger.Max(StorageCost + FeeCost, 1) - RoundingEpochs, MinEpochs);
        // An owner who is withdrawing will not pay for later days either.
        if (Terms.Balance.IsZero || Terms.ClosesAt > 0)
            return null;
        if (Terms.FundedUntilIfUnclaimed < DateAfter(epochs + CountEarnedEpochs()))
            return Terms.FundedUntilIfUnclaimed;
        return epochs > 0 ? (ulong)DateAfter(epochs) : null;
    }

    /// <summary>Returns the payment for the days between the paid-until date and the given date, which can no longer be claimed.</summary>
    public BigInteger ForfeitedBy(ulong date) => Terms.PayFor(date, now: Terms.PaidUntil);

    private BigInteger DateAfter(BigInteger epochs) => Terms.PaidUntil + epochs * EpochMs / 1000;

    /// <summary>
    /// Counts the epochs that the keeper's profit from earlier epochs can pay for. The last part of a balance may be too small to cover the
    /// cost of a claim, so the keeper pays for the last epochs out of this profit.
    /// </summary>
    private BigInteger CountEarnedEpochs()
    {
        if (Paid is null)
            return 0;
        ulong paid = Terms.PaidUntil - Math.Min(Paid.From, Terms.PaidUntil);
        paid = Math.Min(paid, EarningEpochs * EpochMs / 1000);
        BigInteger margin = Paid.RatePerDay * paid / Endowment.Day - StorageCost * paid * 1000 / EpochMs;
        return BigInteger.Clamp(margin / BigInteger.Max(StorageCost + FeeCost, 1), 0, MaxLastEpochs);
    }
}
