using Walrus.Ledger.Blocks;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger;

/// <content>A block leaves out a duty that fails, and its nonce stays unused. Pools must find that out by themselves.</content>
public sealed partial class LedgerMachine
{
    // A common step that is due has the same result for every sender, and may be costly. So each kind is tried once on a head.
    private readonly Dictionary<Type, (LedgerHead Head, bool Fails)> _triedSteps = [];

    /// <summary>Whether a block of this date would leave a transaction out as a failed duty. Callers hold an exclusive lock.</summary>
    internal bool IsFailingDuty(Transaction transaction, ulong nowMs)
    {
        if (!Tariff.Applies(_state))
            return false;
        if (!Duties.IsCommonStep(_state, transaction))
            return Duties.IsMembers(_state, transaction) && TryAlone(transaction, nowMs) is not null;
        if (!Duties.IsDue(_state, transaction, Math.Max(Head.Header.TimestampMs, nowMs)))
            return true;
        Type kind = transaction.Commands[0].GetType();
        if (!_triedSteps.TryGetValue(kind, out (LedgerHead Head, bool Fails) tried) || !ReferenceEquals(tried.Head, Head))
            _triedSteps[kind] = tried = (Head, TryAlone(transaction, nowMs) is not null);
        return tried.Fails;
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
