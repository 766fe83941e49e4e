using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Gateway.Http;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.LedgerApi;

/// <summary>
/// <c>POST /v1/ledger/transactions</c>: submits a signed transaction and returns its effects, whether it succeeded or aborted. Submission
/// is idempotent, so a client that does not know the outcome can simply resend the transaction.
/// </summary>
internal sealed class SubmitEndpoint(LedgerReads reads, LedgerReplica replica, ILedgerOrderer ledger, NetworkClock clock)
{
    private const int Running = 1024;
    private static readonly TimeSpan UnknownOutcomeLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrencyLimiter _limiter = Limiters.Create(Running);
    private readonly UnknownSenders _unknownSenders = new(replica, clock);

    public void Map(IEndpointRouteBuilder routes) => routes.MapPost("/v1/ledger/transactions", reads.Guard(SubmitAsync));

    private async Task SubmitAsync(HttpContext http)
    {
        // A node that follows the ledger does not forward transactions. Followers can send to any member, so forwarding could loop.
        if (reads.IsNode && replica.Copier is not null)
            throw Refusals.Ledger(ErrorStatus.Unavailable, "LEDGER_ELSEWHERE", "another operator orders the ledger; send it to that one");
        using IDisposable pass = await _limiter.TryEnterAsync(http.RequestAborted)
            ?? throw Refusals.Ledger(
                ErrorStatus.ResourceExhausted, "RESOURCE_EXHAUSTED", "too many transactions are pending; try again later");
        byte[] bytes = await TransactionBody.ReadAsync(http);
        SubmissionReply reply = await _unknownSenders.RefuseAsync(Parse(bytes), http.RequestAborted)
            ?? await SendAsync(new LedgerSubmission(bytes), http.RequestAborted);
        if (reply.Refusal is { } refusal)
            throw Refused(refusal);
        await replica.WaitForPositionAsync(reply.Head, http.RequestAborted);
        TransactionEffects effects = BcsFormat.FromBytes<TransactionEffects>(reply.Effects);
        await LedgerReads.AnswerAsync(http, reads.Height, effects, LedgerJson.Of);
    }

    /// <summary>Rejects a malformed transaction before it reaches the ledger.</summary>
    private static SignedTransaction Parse(byte[] bytes)
    {
        try
        {
            return SignedTransaction.FromBytes(bytes);
        }
        catch (ProtocolException exception)
        {
            string reason = exception is LedgerException refused ? refused.Reason : "EMalformedTransaction";
            throw Refusals.Ledger(ErrorStatus.InvalidArgument, reason, exception.Message);
        }
    }

    private async Task<SubmissionReply> SendAsync(LedgerSubmission submission, CancellationToken cancellationToken)
    {
        long started = clock.GetTimestamp();
        while (true)
        {
            try
            {
                return await ledger.SubmitAsync(submission).WaitAsync(cancellationToken);
            }
            catch (Exception ex) when (ex is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
            {
                if (clock.GetElapsedTime(started) > UnknownOutcomeLimit)
                    throw Refusals.Ledger(
                        ErrorStatus.Unavailable, "OUTCOME_UNKNOWN",
                        $"the ledger did not respond; send the same transaction again to get its result ({ex.Message})");
            }

            await Task.Delay(RetryPause, clock.Underlying, cancellationToken);
        }
    }

    private static RefusalException Refused(string reason) => reason == SubmissionRefusals.JournalFull ? NoRoom() : Refusals.Ledger(
        reason switch
        {
            SubmissionRefusals.ResourceExhausted or Reason.EFeeTooLow or Reason.EBlockFull => ErrorStatus.ResourceExhausted,
            Reason.EInvalidSignature or Reason.EUnknownCommand or Reason.ETransactionTooLarge or Reason.EWrongNetwork =>
                ErrorStatus.InvalidArgument,
            _ => ErrorStatus.FailedPrecondition,
        },
        reason,
        $"the ledger refused the transaction, which has no effect: {reason}");

    private static RefusalException NoRoom() => Refusals.Ledger(
        ErrorStatus.Unavailable, SubmissionRefusals.JournalFull,
        "the disk of the ledger's journal is full; the transaction has no effect, and can be sent again when there is room");
}
