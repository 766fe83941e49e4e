using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.Http;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Quilts;
using Walrus.Core.Recovery;
using Walrus.Gateway.Http;
using Walrus.Grains.Challenges;

namespace Walrus.Gateway.Aggregating;

/// <summary>
/// Stands around every read: lets in as many as the gateway works on at a time, and says what keeps one from being served (HTTP API 2, 4.2).
/// </summary>
internal sealed partial class ReadGuard(RequestTally reads, GatewayOptions options, ILogger<ReadGuard> logger)
{
    private const int ConcurrentReads = 64;
    private readonly ConcurrencyLimiter _limiter =
        Limiters.Create(Math.Min(ConcurrentReads, options.Reading.Reads), Math.Max(options.Reading.Reads - ConcurrentReads, 0));

    /// <summary>A handler that answers every failure of <paramref name="read"/>, which gives its pass back when only the client is awaited.</summary>
    public RequestDelegate Around(Func<HttpContext, IDisposable, Task> read) => reads.Count(async http =>
    {
        using IDisposable? pass = await _limiter.TryEnterAsync(http.RequestAborted);
        if (pass is null)
            await http.RefuseAsync(StatusCodes.Status429TooManyRequests, "the aggregator is receiving too many requests; please try again later");
        else
            await ReadAsync(http, () => read(http, pass));
    });

    private async Task ReadAsync(HttpContext http, Func<Task> read)
    {
        try
        {
            await read();
        }
        catch (Exception broken) when (http.Response.HasStarted && !http.RequestAborted.IsCancellationRequested)
        {
            // After the first byte only a broken connection tells the client that the rest is missing.
            Log.BrokenOff(logger, http.Request.Path, broken);
            RequestTally.NoteBrokenOff(http);
            http.Abort();
        }
        catch (Exception failure) when (RefusalFor(failure) is { } refusal)
        {
            http.Response.Clear();
            await http.RefuseAsync(refusal);
        }
    }

    /// <summary>The layers below the gateway know nothing of HTTP: this is what their failures mean to a reader.</summary>
    private static RefusalException? RefusalFor(Exception failure) => failure switch
    {
        RefusalException refusal => refusal,
        MemoryBudgetException => new(StatusCodes.Status429TooManyRequests, "the aggregator has no memory left for this read; please try again later"),
        InconsistentBlobException or InconsistentSliverException => Refusals.BlobNotFound(failure.Message),
        BlobUnavailableException => new(ErrorStatus.Unavailable, "BLOB_UNAVAILABLE", failure.Message),
        InvalidQuiltException => new(ErrorStatus.InvalidArgument, "NOT_A_QUILT", failure.Message),
        ReadsPausedException => new(ErrorStatus.Unavailable, "READS_PAUSED", failure.Message),
        _ => null,
    };

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "The answer to GET {Path} broke off after its first byte.")]
        public static partial void BrokenOff(ILogger logger, PathString path, Exception broken);
    }
}
