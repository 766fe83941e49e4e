using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Walrus.Client.Http;
using Walrus.Client.StorageNodes;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Placement;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Http;

/// <summary>
/// Converts a handler's exceptions to error responses (HTTP API 2). Unexpected exceptions are logged, and their details are hidden.
/// </summary>
internal sealed partial class RefusalGuard(ILogger logger)
{
    private const string Silence = "part of this node is not responding; please try again later";

    private readonly LogThrottle _outages = new(TimeProvider.System);

    public RequestDelegate Around(RequestDelegate handler) => async context =>
    {
        try
        {
            await handler(context);
        }
        catch (Exception ex)
            when (ex is OperationCanceledException or ConnectionAbortedException && context.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected, so no response is sent.
            context.Abort();
        }
        catch (Exception ex) when (!context.Response.HasStarted)
        {
            RefusalException refusal = RefusalFor(context, ex);
            if (refusal.StatusCode is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable)
                context.Response.Headers.RetryAfter = "1";
            await (refusal.Envelope is { } envelope
                ? context.ErrorAsync(envelope)
                : context.TextAsync(refusal.StatusCode, refusal.Message));
        }
        catch (Exception exception)
        {
            // Abort the connection, so that the client does not mistake a truncated response for a complete one.
            LogFailure(logger, context.Request.Method, context.Request.Path, context.TraceIdentifier, exception);
            context.Abort();
        }
    };

    private RefusalException RefusalFor(HttpContext context, Exception exception)
    {
        switch (exception)
        {
            case StorageNodeRefusalException refusal:
                return new(EnvelopeOf(refusal, context.Request.Method));
            case RefusalException refusal:
                return refusal;
            case BadHttpRequestException refusal:
                return new(refusal.StatusCode, refusal.Message);
            case StoreUnwritableException unwritable:
                // Reads still work. Writers use other nodes or retry later. The health registry logs the cause.
                return new(unwritable.IsDiskFull ? StorageNodeReasons.DiskFull : StorageNodeReasons.Unwritable);
            case var silent when IsSilence(silent):
                if (_outages.IsDue())
                    LogSilence(logger, context.Request.Method, context.Request.Path, silent.Message);
                return new(EnvelopeOf(new StorageNodeRefusalException(StorageNodeReason.Unavailable, Silence), context.Request.Method));
            default:
                LogFailure(logger, context.Request.Method, context.Request.Path, context.TraceIdentifier, exception);
                return new(ErrorEnvelope.Internal(context.TraceIdentifier));
        }
    }

    /// <summary>Returns whether a failure means that the store, the ledger or the node's grain is temporarily unavailable.</summary>
    private static bool IsSilence(Exception failure) =>
        failure is StoreUnreachableException or NodeUnavailableException or LedgerSilentException || LostActor.IsLost(failure);

    private static ErrorEnvelope EnvelopeOf(StorageNodeRefusalException refusal, string method)
    {
        // For uploads and proofs, missing metadata is a failed precondition, because it should have been uploaded first.
        bool mustComeFirst = refusal.Reason == StorageNodeReason.MetadataNotFound
            && !HttpMethods.IsGet(method) && !HttpMethods.IsHead(method);
        ErrorStatus status = mustComeFirst ? ErrorStatus.FailedPrecondition : refusal.Reason.UsualStatus();
        return new ErrorEnvelope(status, refusal.Reason.WireName(), ErrorDomains.Storage, refusal.Message) { Metadata = refusal.Metadata };
    }

    [LoggerMessage(3, LogLevel.Warning, "Requests get 503 because part of this node is not responding. {Method} {Path}: {Reason}")]
    private static partial void LogSilence(ILogger logger, string method, PathString path, string reason);

    [LoggerMessage(1, LogLevel.Error, "{Method} {Path} failed ({TraceId})")]
    private static partial void LogFailure(ILogger logger, string method, PathString path, string traceId, Exception exception);
}
