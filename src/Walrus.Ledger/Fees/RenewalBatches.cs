using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Renewing;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Fees;

/// <summary>
/// Decides which batches of <see cref="RenewBlob"/> and <see cref="RenewSharedBlob"/> may use the renewal lane (renewals 2).
/// </summary>
internal static class RenewalBatches
{
    /// <summary>
    /// The work units charged for each renewed blob, regardless of the batch size. This is the cost of renewing the blob in a separate
    /// transaction, rounded up.
    /// </summary>
    public const ulong UnitsPerBlob = 400;

    // The maximum number of commands in a batch for each blob that it actually renews. Skipped commands are free, so they could otherwise
    // fill the lane.
    private const int MaxCommandsPerRenewal = 4;

    public static bool IsBatch(Transaction transaction) =>
        !transaction.Commands.IsEmpty && transaction.Commands.All(static command => command is RenewBlob or RenewSharedBlob);

    /// <summary>Returns the total fee of the renewals in a batch, or null if the batch cannot use the lane.</summary>
    public static ulong? FindFee(LedgerState state, Tariff tariff, Transaction transaction)
    {
        // The targets must be distinct. If one command could enable another, the count below would not match the execution.
        if (!IsBatch(transaction) || transaction.Commands.DistinctBy(TargetOf).Count() < transaction.Commands.Length)
            return null;
        RenewalTerms terms = new(transaction.Sender, Bidding.BalanceOf(state, transaction), tariff.RenewalFee);
        int renewed = 0;
        foreach (Command command in transaction.Commands)
        {
            if (RenewalRules.Plan(state, command, terms with { PendingBytes = 0 }) is not { } purchase)
                continue;
            if (RenewalRules.Plan(state, command, terms) is null)
                return null;
            renewed++;
            terms = terms with
            {
                Balance = terms.Balance - purchase.SenderCost,
                PendingBytes = terms.PendingBytes + purchase.Blob.Storage.Size,
            };
        }

        bool renewsEnough = renewed * MaxCommandsPerRenewal >= transaction.Commands.Length;
        return renewsEnough ? tariff.RenewalFee * (ulong)renewed : null;
    }

    private static ObjectId TargetOf(Command command) => command is RenewBlob paid ? paid.Blob : ((RenewSharedBlob)command).SharedBlob;
}
