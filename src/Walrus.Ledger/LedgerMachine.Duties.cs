using Walrus.Ledger.Errors;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger;

/// <content>A block leaves out a duty that fails, and its nonce stays unused. Pools must find that out by themselves.</content>
public sealed partial class LedgerMachine
{
    /// <summary>Whether a block of this date would leave a transaction out as a failed duty.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="nowMs">The date.</param>
    /// <param name="triesCommonSteps">Whether to execute a common step that is due. Anybody can send one, and it may be costly.</param>
    internal bool IsFailingDuty(Transaction transaction, ulong nowMs, bool triesCommonSteps)
    {
        if (!Tariff.Applies(_state))
            return false;
        bool isCommon = Duties.IsCommonStep(_state, transaction);
        if (isCommon && !Duties.IsDue(_state, transaction, Math.Max(Head.Header.TimestampMs, nowMs)))
            return true;
        return (isCommon ? triesCommonSteps : Duties.IsMembers(_state, transaction)) && TryAlone(transaction, nowMs) is not null;
    }

    /// <summary>The reason for a failing duty's sender: the one that it would abort with on a network without fees.</summary>
    internal string ExplainFailingDuty(Transaction transaction, ulong nowMs) => TryAlone(transaction, nowMs) ?? Reason.EDutyFailed;

    private string? TryAlone(Transaction transaction, ulong nowMs)
    {
        ulong previousMs = Head.Header.TimestampMs;
        TransactionExecutor executor = new(_state.Fork(), Head.Height + 1, Math.Max(previousMs, nowMs), _verifiers, previousMs);
        return executor.Try(transaction).AbortReason;
    }
}
