using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Walrus.Client.Http;
using Walrus.Client.StorageNodes;
using Walrus.Grains.Contracts.Nodes;
using Walrus.Grains.Ledger;
using Walrus.Grains.Placement;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Http;

/// <summary>Turns what a handler throws into the answer of HTTP API 2; unexpected failures are logged and not shown.</summary>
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
        catch (Exception e)
            when (e is OperationCanceledException or ConnectionAbortedException && context.RequestAborted.IsCancellationRequested)
        {
            // The client is gone, so no answer is sent.
            context.Abort();
        }
        catch (Exception e) when (!context.Response.HasStarted)
        {
            RefusalException refusal = RefusalFor(context, e);
            if (refusal.StatusCode is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable)
                context.Response.Headers.RetryAfter = "1";
            await (refusal.Envelope is { } envelope
                ? context.ErrorAsync(envelope)
                : context.TextAsync(refusal.StatusCode, refusal.Message));
        }
        catch (Exception e)
        {
            // An answer that broke off must not look complete.
            LogFailure(logger, context.Request.Method, context.Request.Path, context.TraceIdentifier, e);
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
                // Readers are still served; writers find other nodes, or this one later. The health board logs the cause.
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

    /// <summary>
    /// Whether the store, the ledger or the node's actor does not answer at the moment: nothing is wrong with the request.
    /// </summary>
    private static bool IsSilence(Exception failure) =>
        failure is StoreUnreachableException or NodeUnavailableException or LedgerSilentException || LostActor.IsLost(failure);

    private static ErrorEnvelope EnvelopeOf(StorageNodeRefusalException refusal, string method)
    {
        // Where something is to be stored or judged, metadata that are missing should have come first.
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
