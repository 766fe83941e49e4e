using Walrus.Ledger.Blocks;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger;

/// <content>
/// Lets the queue of pending transactions detect duty transactions that would fail. A block omits such a transaction without consuming its
/// nonce.
/// </content>
internal sealed partial class LedgerMachine
{
    // Caches the trial run of each kind of network-wide duty until the next block. A run can be costly and is the same for all senders.
    private readonly Dictionary<Type, (LedgerHead Head, bool Fails)> _triedSteps = [];

    /// <summary>
    /// Whether a block with this timestamp would omit a transaction as a failed duty. The caller must hold an exclusive lock.
    /// </summary>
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

    /// <summary>
    /// Returns the reason to report for a failing duty, which is the abort reason that it would get on a network without fees.
    /// </summary>
    internal string ExplainFailingDuty(Transaction transaction, ulong nowMs) => TryAlone(transaction, nowMs) ?? Reason.EDutyFailed;

    private string? TryAlone(Transaction transaction, ulong nowMs)
    {
        ulong previousMs = Head.Header.TimestampMs;
        TransactionExecutor executor = new(_state.Fork(), Head.Height + 1, Math.Max(previousMs, nowMs), _verifiers, previousMs);
        return executor.Try(transaction).AbortReason;
    }
}
