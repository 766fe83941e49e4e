using Walrus.Ledger.Execution;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger;

/// <content>What the next block would charge, as of the head (<c>docs/spec/fees.md</c>).</content>
public sealed partial class LedgerMachine
{
    private readonly RecentUse _recentUse = new();

    /// <summary>The prices of the next block, and the use that led to them.</summary>
    internal FeeStatus Fees
    {
        get
        {
            if (!Tariff.Applies(_state))
                return FeeStatus.Free;
            Tariff tariff = new(_state);
            return new FeeStatus(
                IsCharged: true, tariff.UnitPrice, tariff.StatePrice, tariff.Floor, tariff.DefaultMaxFee, tariff.Units, tariff.State,
                BlockBudget.PaidUnits, _recentUse.Average);
        }
    }

    /// <summary>
    /// What a transaction would use and pay in the next block. It checks no signature and changes nothing. A later head may give
    /// another lane and another fee.
    /// </summary>
    /// <remarks>
    /// Anybody can send a common step, such as the end of voting. Until the head's time shows that it is due, it has no claim to the
    /// room for duties, and bids as a paying transaction whose fee is 0.
    /// </remarks>
    internal Bid BidOf(Transaction transaction)
    {
        if (!Tariff.Applies(_state))
        {
            bool isDuty = Duties.IsMembers(_state, transaction) || (Duties.IsCommonStep(_state, transaction) && !IsEarlyStep(transaction));
            return new Bid(isDuty ? Lane.Duty : Lane.Paid, WorkUnits.Of(_state, transaction), MaxFee: 0, Fee: 0);
        }

        Bid bid = Bidding.Of(_state, new Tariff(_state), transaction);
        return IsEarlyStep(transaction) ? bid with { Lane = Lane.Paid } : bid;
    }

    /// <summary>
    /// Why the next block would refuse a transaction, whatever its signature and nonce; null if it would not. One that bids less than
    /// today's price, but at least the floor, is not refused: it waits.
    /// </summary>
    internal string? FindRefusal(Transaction transaction)
    {
        if (!Tariff.Applies(_state))
            return TransactionGate.RefuseUnsigned(_state, Network, transaction);
        if (TransactionGate.RefuseUnsigned(_state, Network, transaction, needsBalance: false) is { } reason)
            return reason;
        Tariff tariff = new(_state);
        return Bidding.FindRefusal(_state, tariff, transaction, Bidding.Of(_state, tariff, transaction));
    }

    /// <summary>Pairings are checked ahead only for a transaction that the next block would charge for them.</summary>
    private bool IsWorthChecking(SignedTransaction signed) =>
        FindRefusal(signed.Transaction) is null
        && !(Tariff.Applies(_state) && BidOf(signed.Transaction).IsUnderpriced)
        && signed.HasValidSignature;

    private bool IsEarlyStep(Transaction transaction) =>
        Duties.IsCommonStep(_state, transaction) && !Duties.IsDue(_state, transaction, Head.Header.TimestampMs);
}
