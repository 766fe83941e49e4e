using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.Collections;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Quilts;
using Walrus.Core.Recovery;
using Walrus.Gateway.Http;
using Walrus.Gateway.Payments;
using Walrus.Runtime.Challenges;

namespace Walrus.Gateway.Aggregating;

/// <summary>Maps the read routes (HTTP API 4). Every <c>GET</c> route also supports <c>HEAD</c>, which is free.</summary>
internal static class AggregatorEndpoints
{
    private static readonly string[] Reading = [HttpMethods.Get, HttpMethods.Head];

    public static void Map(
        IEndpointRouteBuilder routes, Aggregator aggregator, ReadPayments payments, ReadGuard guard, ReadingOptions options)
    {
        AttributeHeaders attributes = new(options.AllowedHeaders), tags = new(options.SendsAllQuiltTags ? null : options.AllowedHeaders);
        BlobDelivery delivery = new(aggregator, payments);
        BlobEndpoints blobs = new(aggregator, delivery, attributes);
        ConcatEndpoint concat = new(aggregator, payments, attributes);
        QuiltEndpoints quilts = new(aggregator, payments, tags);
        Map("/v1/blobs/{blob_id}", blobs.ReadAsync);
        Map("/v1/blobs/by-object-id/{object_id}", blobs.ReadObjectAsync);
        Map("/v1/blobs/{blob_id}/byte-range", new ByteRangeEndpoint(aggregator, delivery, attributes).ReadAsync);
        Map("/v1/blobs/{blob_id}/metadata", new MetadataEndpoint(aggregator.WithoutSizeLimit()).ReadAsync);
        Map("/v1/blobs/by-quilt-patch-id/{patch_id}", quilts.ReadPatchAsync);
        Map(PathReader.QuiltFiles + "{**file}", quilts.ReadNamedAsync);
        Map("/v1/quilts/{quilt_id}/patches", quilts.ListAsync);
        Map("/v1alpha/blobs/{blob_id}/stream", new StreamEndpoint(aggregator, delivery, attributes).ReadAsync);
        Map("/v1alpha/blobs/concat", concat.ReadAsync);
        routes.MapPost("/v1alpha/blobs/concat", guard.Around(concat.ReadPostedAsync));
        routes.MapMethods("/v1/read-channels/{reader}", Reading, Refusals.Guard(async http =>
            await http.RecordAsync(ReadTermsBody.Of(await payments.TermsForAsync(http.Address("reader"), http.RequestAborted)))));

        void Map(string path, Func<HttpContext, IDisposable, Task> read) => routes.MapMethods(path, Reading, guard.Around(read));
    }
}

/// <summary>Limits the number of concurrent reads and converts their exceptions to error responses (HTTP API 2, 4.2).</summary>
internal sealed partial class ReadGuard(RequestTally reads, GatewaySettings settings, ReadPayments payments, ILogger<ReadGuard> logger)
{
    private const int ConcurrentReads = 64;
    private readonly ConcurrencyLimiter _limiter =
        Limiters.Create(Math.Min(ConcurrentReads, settings.Reading.Reads), Math.Max(settings.Reading.Reads - ConcurrentReads, 0));

    /// <summary>
    /// Creates a handler that converts exceptions from <paramref name="read"/> to error responses. The delegate releases its concurrency
    /// permit once it is only waiting for the client.
    /// </summary>
    public RequestDelegate Around(Func<HttpContext, IDisposable, Task> read) => reads.Count(async http =>
    {
        using IDisposable? pass = await _limiter.TryEnterAsync(http.RequestAborted);
        if (pass is null)
            await http.RefuseAsync(
                StatusCodes.Status429TooManyRequests, "the aggregator is receiving too many requests; please try again later");
        else
            await ReadAsync(http, () => read(http, pass));
    });

    private async Task ReadAsync(HttpContext http, Func<Task> read)
    {
        try
        {
            payments.KeepFromSharedCaches(http);
            await read();
        }
        catch (Exception ex) when (http.Response.HasStarted && !http.RequestAborted.IsCancellationRequested)
        {
            // Once the response has started, aborting the connection is the only way to signal that it is incomplete.
            Log.BrokenOff(logger, http.Request.Path, ex);
            RequestTally.RecordAborted(http);
            http.Abort();
        }
        catch (Exception ex) when (RefusalFor(ex) is { } refusal)
        {
            http.Response.Clear();
            await http.RefuseAsync(refusal);
        }
    }

    /// <summary>Maps exceptions from the lower layers, which are independent of HTTP, to error responses.</summary>
    private static RefusalException? RefusalFor(Exception failure) => failure switch
    {
        RefusalException refusal => refusal,
        MemoryBudgetException { IsTransient: false } tooLarge => new(
            StatusCodes.Status429TooManyRequests,
            $"this read needs {tooLarge.Wanted} bytes of memory, but the aggregator's limit is {tooLarge.Limit}; "
            + "a read needs that much when too many storage nodes are down, or with strict_consistency_check"),
        MemoryBudgetException =>
            new(StatusCodes.Status429TooManyRequests, "the aggregator has no memory left for this read; please try again later"),
        InconsistentBlobException or InconsistentSliverException => Refusals.BlobNotFound(failure.Message),
        BlobUnavailableException => new(ErrorStatus.Unavailable, "BLOB_UNAVAILABLE", failure.Message),
        InvalidQuiltException => new(ErrorStatus.InvalidArgument, "NOT_A_QUILT", failure.Message),
        InvalidManifestException => new(ErrorStatus.InvalidArgument, "INVALID_COLLECTION", failure.Message),
        ReadsPausedException => new(ErrorStatus.Unavailable, "READS_PAUSED", failure.Message),
        _ => null,
    };

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "The response to GET {Path} failed after its first byte.")]
        public static partial void BrokenOff(ILogger logger, PathString path, Exception broken);
    }
}
