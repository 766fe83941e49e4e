using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Fees;

/// <summary>
/// Runs the transactions of one block within its budget and burns their fees. Omitted transactions have no side effects, so a replica that
/// executes only the included transactions produces the same block.
/// </summary>
internal sealed class BlockFees(LedgerState block, TransactionExecutor executor, ulong previousMs, ulong nowMs)
{
    private readonly Tariff _tariff = new(block);
    private readonly HashSet<Address> _failedDuty = [];
    private readonly HashSet<BlobId> _countedCopies = [];
    private ulong _dutyUnits;
    private ulong _renewalUnits;
    private ulong _renewalBytes;
    private ulong _stateBytes;

    public ulong PaidUnits { get; private set; }

    /// <summary>Runs a transaction that has passed the <c>TransactionGate</c>, or leaves it out of the block.</summary>
    public TransactionOutcome Run(Transaction transaction, uint index)
    {
        Bid bid = Bidding.Of(block, _tariff, transaction);
        if ((Bidding.FindRefusal(block, _tariff, transaction, bid) ?? FindDelay(bid)) is { } reason)
            return TransactionOutcome.Refused(transaction.Digest, reason);
        return bid.Lane switch
        {
            Lane.Duty => RunDuty(transaction, bid, index),
            Lane.Renewal => TransactionOutcome.Included(RunRenewal(transaction, bid, index)),
            _ => TransactionOutcome.Included(RunPaid(transaction, bid, index)),
        };
    }

    /// <summary>Updates the excess usage, which determines the prices of the next block.</summary>
    public void Close()
    {
        block.Fees.Excess.Value = new Excesses(
            _tariff.Units.ExcessAfter(previousMs, nowMs, WithOverhead(PaidUnits)),
            _tariff.State.ExcessAfter(previousMs, nowMs, _stateBytes),
            _tariff.Renewals.ExcessAfter(previousMs, nowMs, WithOverhead(_renewalBytes)));
    }

    // Counts the block header as usage. Otherwise, a sender could cheaply fill the journal by sending one small transaction per block.
    private static ulong WithOverhead(ulong used) => used == 0 ? 0 : used + BlockBudget.OverheadBytes;

    private static TransactionEffects WithFee(TransactionEffects effects, ulong fee) =>
        effects with { Cost = effects.Cost with { Other = effects.Cost.Other + fee } };

    private static void Burn(LedgerState state, Address payer, ulong fee)
    {
        WalRules.Debit(state, payer, fee);
        WalRules.Destroy(state, fee);
    }

    private string? FindDelay(Bid bid)
    {
        if (bid.IsUnderpriced)
            return Reason.EFeeTooLow;

        // The duty and renewal lanes may overshoot their budgets by one transaction, so that even a very large transaction fits.
        bool fits = bid.Lane switch
        {
            Lane.Duty => _dutyUnits < BlockBudget.DutyUnits,
            Lane.Renewal => _renewalUnits < BlockBudget.RenewalUnits,
            _ => PaidUnits + bid.Units <= BlockBudget.PaidUnits && _stateBytes + bid.StateBytes <= BlockBudget.StateBytes,
        };
        return fits ? null : Reason.EBlockFull;
    }

    /// <summary>
    /// Runs a transaction in the duty lane. After a duty fails, its sender's other duties are left out of this block, so a sender with
    /// invalid signatures costs the proposer only one pairing.
    /// </summary>
    private TransactionOutcome RunDuty(Transaction transaction, Bid bid, uint index)
    {
        if (Duties.IsCommonStep(block, transaction) && !Duties.IsDue(block, transaction, nowMs))
            return TransactionOutcome.Refused(transaction.Digest, Reason.EDutyFailed);
        if (_failedDuty.Contains(transaction.Sender))
            return TransactionOutcome.Refused(transaction.Digest, Reason.EBlockFull);

        if (executor.Try(transaction).AbortReason is { } cause)
        {
            executor.Undo();
            _failedDuty.Add(transaction.Sender);
            return TransactionOutcome.Refused(transaction.Digest, Reason.EDutyFailed) with { Cause = cause };
        }

        _dutyUnits += bid.Units;
        return TransactionOutcome.Included(executor.Keep(index));
    }

    /// <summary>
    /// Runs a transaction in the renewal lane. It is not charged for other objects with the same blob id, because anyone can create such
    /// objects.
    /// </summary>
    private TransactionEffects RunRenewal(Transaction transaction, Bid bid, uint index)
    {
        _renewalUnits += bid.Units;
        _renewalBytes += WorkUnits.BytesOf(transaction);
        if (RenewalBatches.IsBatch(transaction))
            return executor.Run(transaction, index, _tariff.RenewalFee);

        SharedBlob? shared = Renewals.FindSharedPayer(block, transaction);
        if (shared is null)
            WalRules.Debit(block, transaction.Sender, bid.Fee);
        else
            block.Objects.Set(shared.Id, shared with { Funds = shared.Funds - bid.Fee });
        WalRules.Destroy(block, bid.Fee);
        Renewals.Mark(block, transaction);
        return WithFee(executor.Run(transaction, index), shared is null ? bid.Fee : 0);
    }

    private TransactionEffects RunPaid(Transaction transaction, Bid bid, uint index)
    {
        Burn(block, transaction.Sender, bid.Fee);
        PaidUnits += bid.Units;
        _stateBytes += bid.StateBytes;

        TransactionStatus status = executor.Try(transaction);
        if (!status.IsOk)
            return WithFee(executor.Abort(transaction, status), bid.Fee);
        if (ChargeForCopies(transaction, bid) is { } surcharge)
            return WithFee(executor.Keep(index), bid.Fee + surcharge);
        ushort last = (ushort)(transaction.Commands.Length - 1);
        return WithFee(executor.Abort(transaction, TransactionStatus.Abort(Reason.EFeeTooLow, last)), bid.Fee);
    }

    /// <summary>
    /// Charges for visiting all objects that share an id with a changed blob. The changed blobs are known only after execution. Returns
    /// null if the sender's balance or maximum fee does not cover the charge.
    /// </summary>
    private ulong? ChargeForCopies(Transaction transaction, Bid bid)
    {
        Dictionary<BlobId, ulong> copies = FindUncountedCopies();
        if (copies.Count == 0)
            return 0;
        ulong units = copies.Values.Aggregate(0UL, static (sum, each) => sum + each);
        ulong surcharge = _tariff.Fee(units, stateBytes: 0);
        if (surcharge > Math.Min(bid.MaxFee - bid.Fee, Bidding.BalanceOf(executor.Pending, transaction)))
            return null;

        Burn(executor.Pending, transaction.Sender, surcharge);
        PaidUnits += units;
        _countedCopies.UnionWith(copies.Keys);
        return surcharge;
    }

    /// <summary>
    /// Returns the work units for the copies of each blob that the pending transaction changes and that has not been counted in this block.
    /// </summary>
    private Dictionary<BlobId, ulong> FindUncountedCopies()
    {
        Dictionary<BlobId, ulong> found = [];
        foreach (BlobId blob in PoolAvailability.Touched(executor.Pending))
        {
            ulong units = WorkUnits.OfCopies(executor.Pending.Blobs.Find(blob));
            if (units > 0 && !_countedCopies.Contains(blob))
                found.Add(blob, units);
        }

        return found;
    }
}
