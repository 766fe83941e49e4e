using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;

namespace Walrus.Client.Ledger;

/// <summary>What every client finds out before it stakes.</summary>
internal static class StakeChecks
{
    private const ulong LeastReserve = HumanText.FrostPerWal / 1000;

    /// <summary>
    /// Refuses a transaction that would leave a holder of stakes unable to withdraw them. An account without WAL can send no transaction,
    /// so it keeps enough for this one, a request and a withdrawal, each of which costs less than a store. The account must come from the
    /// read that supplied the nonce, so that no other transaction of the holder can come in between. The ledger itself refuses an amount
    /// above the balance.
    /// </summary>
    /// <exception cref="LockOutException">The transaction would leave too little.</exception>
    public static async Task RequireReserveAsync(
        this LedgerClient ledger, Transaction transaction, LedgerAccount holder, LedgerInfo info, CancellationToken cancellationToken)
    {
        UInt128 amount = transaction.Commands.Aggregate(UInt128.Zero, static (sum, command) => sum + AmountOf(command));
        ulong balance = holder.Balance, reserve = ulong.CreateSaturating(LeastReserve + 3 * (UInt128)(info.Fees?.StoreFee.Value ?? 0));
        if (amount == 0 || amount > balance || amount + reserve <= balance)
            return;
        if (transaction.Commands.Any(static command => command is StakeWal)
            || await ledger.ListStakesAsync(holder.Address, null, cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false))
        {
            throw new LockOutException(
                $"The account must keep {HumanText.WalNumber(reserve)} WAL to be able to withdraw its stakes, "
                + $"so it can spend at most {HumanText.WalNumber(balance - Math.Min(reserve, balance))} WAL.");
        }
    }

    /// <summary>Gets the sentences that a holder should read before staking with these nodes.</summary>
    public static async Task<string[]> GetWarningsAsync(
        this LedgerClient ledger, IReadOnlyCollection<ObjectId> nodes, CancellationToken cancellationToken) =>
    [
        .. from node in (await ledger.GetYieldsAsync(cancellationToken).ConfigureAwait(false)).Nodes
           where node.AcceptsStake && nodes.Contains(node.Id)
           from warning in node.Warnings
           select warning.Message.Visible(),
    ];

    private static UInt128 AmountOf(Command command) => command switch
    {
        StakeWal stake => stake.Amount,
        TransferWal transfer => transfer.Amount,
        FundSharedBlob funds => funds.Amount,
        DepositForReads deposit => deposit.Amount,
        AddSubsidy subsidy => subsidy.Amount,
        _ => UInt128.Zero,
    };
}

/// <summary>A transaction was not sent, because it would leave its sender too little WAL to withdraw its stakes.</summary>
internal sealed class LockOutException(string message) : Exception(message);
