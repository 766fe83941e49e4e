using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Fees;

/// <summary>Determines the lane and fee of a transaction. It only reads the state, and does not check signatures.</summary>
internal static class Bidding
{
    public static Bid Of(LedgerState state, Tariff tariff, Transaction transaction)
    {
        ulong units = WorkUnits.Of(state, transaction);
        if (Duties.IsMembers(state, transaction) || Duties.IsCommonStep(state, transaction))
            return new Bid(Lane.Duty, units, MaxFee: 0, Fee: 0);

        if (tariff.TakesRenewals && RenewalBatches.FindFee(state, tariff, transaction) is { } batchFee)
            return new Bid(Lane.Renewal, units, transaction.MaxFee ?? batchFee, batchFee);

        ulong renewalFee = tariff.FloorFee(units, stateBytes: 0);
        if (tariff.TakesRenewals && Renewals.FindSpareFunds(state, transaction) is { } spare && renewalFee <= spare)
            return new Bid(Lane.Renewal, units, Math.Min(transaction.MaxFee ?? renewalFee, spare), renewalFee);

        ulong bytes = StateGrowth.Of(state, transaction);
        ulong maxFee = Math.Min(transaction.MaxFee ?? tariff.DefaultMaxFee, BalanceOf(state, transaction));
        return new Bid(Lane.Paid, units, maxFee, tariff.Fee(units, bytes)) { StateBytes = bytes };
    }

    /// <summary>Returns the reason why even an empty block at the floor price would refuse the transaction, or null.</summary>
    public static string? FindRefusal(LedgerState state, Tariff tariff, Transaction transaction, Bid bid)
    {
        if (bid.Lane == Lane.Duty)
            return null;
        // These commands have no price, so they are accepted only as duty transactions. Otherwise, a later command could abort the
        // transaction, and their work would be repeated.
        if (transaction.Commands.Any(static command => command is VotingEnd or InitiateEpochChange))
            return Reason.EDutyFailed;
        ulong balance = BalanceOf(state, transaction);
        if (balance == 0)
            return Reason.EInsufficientBalance;
        if (bid.Lane == Lane.Renewal)
            return bid.IsUnderpriced ? Reason.EFeeBelowFloor : null;
        if (bid.Units > BlockBudget.PaidUnits || bid.StateBytes > BlockBudget.StateBytes)
            return Reason.ETransactionTooLarge;

        ulong least = tariff.FloorFee(bid.Units, bid.StateBytes);
        if (balance < least)
            return Reason.EInsufficientBalance;
        return bid.MaxFee < least ? Reason.EFeeBelowFloor : null;
    }

    public static ulong BalanceOf(LedgerState state, Transaction transaction) => state.Accounts.Find(transaction.Sender)?.Balance ?? 0;
}
