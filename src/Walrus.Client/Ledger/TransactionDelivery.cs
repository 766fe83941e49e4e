using System.Net;
using System.Security.Cryptography;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;

namespace Walrus.Client.Ledger;

/// <summary>
/// Sends one signed transaction, as often as its caller likes, and keeps track of what is known of it. Its effects settle it. A refusal
/// settles it only if no earlier attempt is unanswered, because that attempt may have reached the ledger, or may still do so.
/// </summary>
internal sealed class TransactionDelivery(LedgerClient ledger, SignedTransaction transaction)
{
    /// <summary>How often a sender signs the same commands while other transactions take its nonce.</summary>
    public const int MaxSignings = 16;

    private const string JournalFull = "LEDGER_JOURNAL_FULL";

    /// <summary>Learns of each transaction that succeeds in this flow of control, whichever client has sent it.</summary>
    public static AsyncLocal<Action<TransactionDigest>?> Observer { get; } = new();

    /// <summary>Whether the ledger may have applied the transaction without this client having its effects.</summary>
    public bool IsInDoubt { get; private set; }

    /// <summary>Waits after another transaction has taken the nonce. The pause is random, so that the losers do not meet again.</summary>
    public static Task PauseAfterSigningAsync(int signings, CancellationToken cancellationToken)
    {
        int longestMs = Math.Min(20 << signings, 500);
        return Task.Delay(TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(longestMs)), TimeProvider.System, cancellationToken);
    }

    /// <summary>Makes one attempt.</summary>
    /// <exception cref="TransactionAbortedException">The ledger aborted the transaction.</exception>
    public async Task<TransactionEffects> SendAsync(CancellationToken cancellationToken)
    {
        bool wasInDoubt = IsInDoubt;
        IsInDoubt = true;
        try
        {
            TransactionEffects effects = await ledger.SubmitAsync(transaction, cancellationToken).ConfigureAwait(false);
            IsInDoubt = false;
            if (effects.Status.AbortReason is { } reason)
                throw new TransactionAbortedException(reason) { Fee = effects.Cost.Other };
            Observer.Value?.Invoke(transaction.Digest);
            return effects;
        }
        catch (LedgerApiException ex) when (IsRefusal(ex))
        {
            IsInDoubt = wasInDoubt;
            throw;
        }
    }

    /// <summary>Creates the error of a sender that gives up while the transaction is in doubt.</summary>
    public LedgerApiException DescribeDoubt(Exception cause)
    {
        // A refusal says that the transaction has no effect, which is not known.
        bool isDenial = (cause as LedgerApiException ?? cause.InnerException) is LedgerApiException answer
            && (IsRefusal(answer) || answer.Reason == Reason.EExpiredTransaction);
        string message = $"The outcome of transaction {transaction.Digest} is unknown. "
            + (isDenial ? "" : $"{cause.Message.TrimEnd('.')}. ")
            + "It may have taken effect, or may still do so. "
            + $"An unchanged balance, or \"not found\" at /ledger/transactions/{transaction.Digest} in the dashboard, proves nothing until "
            + $"the account's nonce is above {transaction.Transaction.Nonce} or epoch {transaction.Transaction.Expiry} has ended.";
        return new LedgerApiException(message, cause) { Reason = LedgerApiException.OutcomeUnknown };
    }

    /// <summary>Adds to a cancellation that the transaction is in doubt.</summary>
    public OperationCanceledException DescribeCancellation(OperationCanceledException cause)
    {
        LedgerApiException doubt = DescribeDoubt(cause);
        return new OperationCanceledException(doubt.Message, doubt, cause.CancellationToken);
    }

    /// <summary>
    /// Whether the gateway says that this attempt had no effect. An answer without a reason may come from a proxy that has forwarded the
    /// request. The effects of an expired transaction are forgotten.
    /// </summary>
    private static bool IsRefusal(LedgerApiException answer) => answer switch
    {
        { Reason: null or Reason.EExpiredTransaction or LedgerApiException.NotAGateway } => false,
        { Code: HttpStatusCode.RequestTimeout } => false,
        { Reason: JournalFull } or { Code: >= HttpStatusCode.BadRequest and < HttpStatusCode.InternalServerError } => true,
        _ => false,
    };
}
