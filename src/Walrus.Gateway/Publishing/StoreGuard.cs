using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.Http;
using Walrus.Client.Writing;
using Walrus.Core.Quilts;
using Walrus.Gateway.Http;
using Walrus.Ledger.Errors;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Replication.Pool;
using Walrus.Storage.Spooling;

namespace Walrus.Gateway.Publishing;

/// <summary>Converts the exceptions of store operations to error responses (HTTP API 2, 5).</summary>
internal sealed partial class StoreGuard(ILogger logger)
{
    // A full disk is logged once, not for every upload.
    private bool _isDiskFull;

    /// <summary>Runs a store operation, and sends an error response if it fails.</summary>
    public async Task RunAsync(HttpContext http, Func<Task> store)
    {
        try
        {
            await store();
        }
        catch (Exception ex) when (RefusalFor(ex) is { } refusal)
        {
            if (ex is SpoolFullException { IsDiskFull: true } && !Interlocked.Exchange(ref _isDiskFull, true))
                Log.DiskFull(logger);
            await http.RefuseAsync(refusal);
        }
    }

    /// <summary>Records that a body was received, which means that the disk is no longer full.</summary>
    public void RecordFreeSpace() => Volatile.Write(ref _isDiskFull, false);

    /// <summary>Maps exceptions from the lower layers, which are independent of HTTP, to error responses.</summary>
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
/// Creates the error response for a publisher transaction that the ledger rejected. It contains the ledger's reason, with a status that
/// tells the client what to do.
/// </summary>
internal static class LedgerRefusalEnvelope
{
    /// <summary>Creates the error envelope for a rejected or aborted transaction.</summary>
    public static ErrorEnvelope ToEnvelope(this LedgerRefusedException refused) =>
        new(StatusOf(refused.Reason), refused.Reason, ErrorDomains.Ledger, MessageOf(refused.Reason));

    private static ErrorStatus StatusOf(string reason) => reason switch
    {
        // The network or the transaction pool is currently full.
        Reason.EStorageExceeded or SubmissionRefusals.ResourceExhausted => ErrorStatus.ResourceExhausted,
        Reason.EFeeTooLow or Reason.EBlockFull => ErrorStatus.ResourceExhausted,
        Reason.EInvalidEpochsAhead or Reason.ETooFarInFuture => ErrorStatus.InvalidArgument,
        Reason.ENotAuthorized or Reason.ENotOwner => ErrorStatus.PermissionDenied,
        Reason.EBlobDenied => ErrorStatus.UnavailableForLegalReasons,
        // The ledger changed while the transaction was in flight, so a retry is likely to succeed.
        Reason.EWrongNonce or Reason.EExpiredTransaction or Reason.EInvalidExpiry => ErrorStatus.Unavailable,
        Reason.EIncorrectEpoch or Reason.ENotEnoughStake or Reason.EInvalidBitmap => ErrorStatus.Unavailable,
        // The gateway built an invalid transaction.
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
