using Walrus.Ledger.Execution;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger;

/// <content>The fees that the next block would charge (<c>docs/spec/fees.md</c>).</content>
internal sealed partial class LedgerMachine
{
    private readonly RecentUse _recentUse = new();

    /// <summary>The prices of the next block, and the usage that determines them.</summary>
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
    /// Returns the resources that a transaction would use in the next block and the fee that it would pay. It has no side effects and does
    /// not check the signature. The lane and fee may change with later blocks.
    /// </summary>
    /// <remarks>
    /// Anyone can send a network-wide step, such as the end of voting. Until the latest block's timestamp shows that the step is due, it
    /// may not use the duty lane, and is treated as a paying transaction with a fee of 0.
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
    /// Returns the reason why the next block would refuse a transaction regardless of its signature and nonce, or null. A transaction that
    /// offers at least the floor price but less than the current price is not refused, and waits instead.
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

    /// <summary>
    /// Decides whether to verify a transaction's BLS signatures in advance. Returns false if the next block would refuse or delay the
    /// transaction, because nobody would pay for that work.
    /// </summary>
    private bool IsWorthChecking(SignedTransaction signed) =>
        FindRefusal(signed.Transaction) is null
        && !(Tariff.Applies(_state) && BidOf(signed.Transaction).IsUnderpriced)
        && signed.HasValidSignature;

    private bool IsEarlyStep(Transaction transaction) =>
        Duties.IsCommonStep(_state, transaction) && !Duties.IsDue(_state, transaction, Head.Header.TimestampMs);
}
