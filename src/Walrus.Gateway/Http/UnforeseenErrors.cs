using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Client.Http;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Http;

/// <summary>Middleware that logs unhandled exceptions in full and returns an error response without internal details.</summary>
internal static partial class UnforeseenErrors
{
    /// <summary>Handles every exception that escapes a handler. Call this before the routes are mapped.</summary>
    public static IApplicationBuilder UseUnforeseenErrors(this IApplicationBuilder app)
    {
        ArgumentNullException.ThrowIfNull(app);
        ILogger logger = app.ApplicationServices.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(UnforeseenErrors).FullName!);
        LogThrottle outages = new(TimeProvider.System);
        return app.Use(next => http => GuardAsync(http, next, logger, outages));
    }

    internal static async Task GuardAsync(HttpContext http, RequestDelegate next, ILogger logger, LogThrottle? outages = null)
    {
        try
        {
            await next(http);
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected, so no response is sent.
            http.Abort();
        }
        catch (BadHttpRequestException ex) when (!http.Response.HasStarted)
        {
            http.Response.Clear();
            await http.RefuseAsync(ex.StatusCode, ex.Message);
        }
        catch (LedgerBehindException ex) when (!http.Response.HasStarted)
        {
            http.Response.Clear();
            http.Response.Headers.RetryAfter = "1";
            await http.ErrorAsync(ErrorStatus.Unavailable, LedgerBehindException.Reason, ex.Message, ErrorDomains.Ledger);
        }
        catch (Exception ex) when (!http.Response.HasStarted && (LostActor.IsLost(ex) || ex is LedgerSilentException))
        {
            if (outages?.IsDue() != false)
                Log.Lost(logger, http.Request.Method, http.Request.Path, ex.Message);
            http.Response.Clear();
            string cause = ex.InnerException is LedgerHaltedException
                ? ex.Message
                : "part of the service is not responding; please try again";
            await http.ErrorAsync(ErrorStatus.Unavailable, "TEMPORARILY_UNAVAILABLE", cause);
        }
        catch (Exception ex) when (!http.Response.HasStarted)
        {
            Log.Failed(logger, http.Request.Method, http.Request.Path, http.TraceIdentifier, ex);
            http.Response.Clear();
            await http.ErrorAsync(ErrorEnvelope.Internal(http.TraceIdentifier));
        }
        catch (Exception exception)
        {
            // Abort the connection so that a truncated response does not look complete.
            Log.Failed(logger, http.Request.Method, http.Request.Path, http.TraceIdentifier, exception);
            http.Abort();
        }
    }

    private static partial class Log
    {
        [LoggerMessage(2, LogLevel.Warning, "Requests get 503 because part of the cluster is not responding. {Method} {Path}: {Reason}")]
        public static partial void Lost(ILogger logger, string method, PathString path, string reason);

        [LoggerMessage(1, LogLevel.Error, "{Method} {Path} failed ({TraceId}).")]
        public static partial void Failed(ILogger logger, string method, PathString path, string traceId, Exception failure);
    }
}
