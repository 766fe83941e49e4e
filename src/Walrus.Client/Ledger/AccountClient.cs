using Walrus.Client.Work;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;

namespace Walrus.Client.Ledger;

/// <summary>Signs transactions of one account and sends them through a gateway's ledger API.</summary>
/// <param name="ledger">The ledger API.</param>
/// <param name="account">The account. The caller disposes it.</param>
internal sealed class AccountClient(LedgerClient ledger, Ed25519Account account)
{
    private const int MaxSends = 6;

    /// <summary>Whether to throw a <see cref="LockOutException"/> instead of spending what the account needs for withdrawals.</summary>
    internal bool KeepsReserve { get; init; }

    /// <summary>Signs and submits a transaction with these commands. If an answer is lost, it sends the same bytes again.</summary>
    /// <exception cref="TransactionAbortedException">The ledger aborted the transaction.</exception>
    /// <exception cref="LedgerApiException">
    /// The ledger cannot be reached, or rejected the transaction. If the reason is <c>OUTCOME_UNKNOWN</c>, it may have taken effect.
    /// </exception>
    public async Task<TransactionEffects> SubmitAsync(TransactionBuilder commands, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(commands);
        for (int attempt = 1; ; attempt++)
        {
            LedgerInfo info = await ledger.GetInfoAsync(cancellation).ConfigureAwait(false);
            LedgerAccount sender =
                await ledger.GetAccountAsync(account.Address, limit: 1, cancellation: cancellation).ConfigureAwait(false);
            SignedTransaction signed = commands.SignWithSalt(new NetworkId(info.NetworkId), account, sender.Nonce, info);
            if (KeepsReserve)
                await ledger.RequireReserveAsync(signed.Transaction, sender, info, cancellation).ConfigureAwait(false);
            TransactionDelivery delivery = new(ledger, signed);
            try
            {
                return await DeliverAsync(delivery, cancellation).ConfigureAwait(false);
            }
            catch (LedgerApiException ex) when (delivery.IsInDoubt)
            {
                throw delivery.DescribeDoubt(ex);
            }
            catch (OperationCanceledException ex) when (delivery.IsInDoubt)
            {
                throw delivery.DescribeCancellation(ex);
            }
            catch (LedgerApiException ex) when (ex.Reason == Reason.EWrongNonce && attempt < TransactionDelivery.MaxSignings)
            {
                // Another transaction used the nonce. This one was not included in a block, so signing it again cannot spend twice.
                await TransactionDelivery.PauseAfterSigningAsync(attempt, cancellation).ConfigureAwait(false);
            }
        }
    }

    private static async Task<TransactionEffects> DeliverAsync(TransactionDelivery delivery, CancellationToken cancellationToken)
    {
        Backoff backoff = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(4), TimeProvider.System);
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await delivery.SendAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (LedgerApiException) when (delivery.IsInDoubt && attempt < MaxSends)
            {
                await backoff.PauseAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
