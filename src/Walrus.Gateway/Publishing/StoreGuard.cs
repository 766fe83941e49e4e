using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.Http;
using Walrus.Client.Writing;
using Walrus.Core.Quilts;
using Walrus.Gateway.Http;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Errors;
using Walrus.Storage.Spooling;

namespace Walrus.Gateway.Publishing;

/// <summary>Wraps every store and answers its failures (HTTP API 2, 5).</summary>
internal sealed partial class StoreGuard(ILogger logger)
{
    // Logged when it begins, not for each upload.
    private bool _isDiskFull;

    /// <summary>Runs a store and answers its failures.</summary>
    public async Task RunAsync(HttpContext http, Func<Task> store)
    {
        try
        {
            await store();
        }
        catch (Exception failure) when (RefusalFor(failure) is { } refusal)
        {
            if (failure is SpoolFullException { IsDiskFull: true } && !Interlocked.Exchange(ref _isDiskFull, true))
                Log.DiskFull(logger);
            await http.RefuseAsync(refusal);
        }
    }

    /// <summary>A body has been taken in.</summary>
    public void NoteRoom() => Volatile.Write(ref _isDiskFull, false);

    /// <summary>The layers below the gateway know nothing of HTTP: this is what their failures mean to a writer.</summary>
    private static RefusalException? RefusalFor(Exception failure) => failure switch
    {
        RefusalException refusal => refusal,
        MemoryBudgetException =>
            new(StatusCodes.Status429TooManyRequests, "the publisher has no memory left to encode this blob; please try again later"),
        SpoolFullException full => new(
            ErrorStatus.Unavailable, full.IsDiskFull ? "DISK_FULL" : "SPOOL_FULL",
            $"the gateway has no room for this upload: {full.Message}"),
        LedgerRefusedException refused => new(refused.ToEnvelope()),
        InsufficientConfirmationsException => new(ErrorStatus.DeadlineExceeded, "INSUFFICIENT_CONFIRMATIONS", failure.Message),
        QuiltRefusedException => Refusals.Invalid(failure.Message),
        _ => null,
    };

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "The disk of the spool folder is full: uploads are refused until there is room.")]
        public static partial void DiskFull(ILogger logger);
    }
}

/// <summary>
/// The answer when the ledger refuses the publisher's transaction: its reason, in a class that tells the client what to do.
/// </summary>
internal static class LedgerRefusalEnvelope
{
    /// <summary>The answer to a refusal or an abort.</summary>
    public static ErrorEnvelope ToEnvelope(this LedgerRefusedException refused) =>
        new(StatusOf(refused.Reason), refused.Reason, ErrorDomains.Ledger, MessageOf(refused.Reason));

    private static ErrorStatus StatusOf(string reason) => reason switch
    {
        // There is no room now: on the network, or among the transactions that wait.
        Reason.EStorageExceeded or SubmissionRefusals.ResourceExhausted => ErrorStatus.ResourceExhausted,
        Reason.EFeeTooLow or Reason.EBlockFull => ErrorStatus.ResourceExhausted,
        Reason.EInvalidEpochsAhead or Reason.ETooFarInFuture => ErrorStatus.InvalidArgument,
        Reason.ENotAuthorized or Reason.ENotOwner => ErrorStatus.PermissionDenied,
        Reason.EBlobDenied => ErrorStatus.UnavailableForLegalReasons,
        // The ledger went on while the transaction was on its way: the same request may well succeed.
        Reason.EWrongNonce or Reason.EExpiredTransaction or Reason.EInvalidExpiry => ErrorStatus.Unavailable,
        Reason.EIncorrectEpoch or Reason.ENotEnoughStake or Reason.EInvalidBitmap => ErrorStatus.Unavailable,
        // The gateway sent what no ledger takes.
        Reason.EInvalidSignature or Reason.EUnknownCommand or Reason.EWrongNetwork or Reason.ETransactionTooLarge => ErrorStatus.Internal,
        SubmissionRefusals.JournalFull => ErrorStatus.Unavailable,
        _ => ErrorStatus.FailedPrecondition,
    };

    private static string MessageOf(string reason) => reason switch
    {
        Reason.EStorageExceeded => "the network does not have enough free space for these epochs",
        Reason.EInsufficientBalance => "the publisher's account does not have enough WAL to pay for this blob",
        Reason.EFeeTooLow => "the ledger is busy, and its fee is above what the publisher pays; try again later",
        SubmissionRefusals.ResourceExhausted or Reason.EBlockFull => "too many transactions are pending; try again later",
        SubmissionRefusals.JournalFull => "the disk of the ledger's journal is full; nothing can be stored until there is room",
        _ => $"the ledger refused the publisher's transaction: {reason}",
    };
}
