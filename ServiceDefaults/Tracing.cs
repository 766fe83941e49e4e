using System.Buffers.Text;
using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Trace;

namespace Walrus.ServiceDefaults;

/// <summary>
/// Decides what is traced. A trace shows a request that somebody made, or an epoch change. Timers, polls and grain calls would bury those
/// under thousands of others, so they are traced only on demand.
/// </summary>
internal static class Tracing
{
    /// <summary>The setting that adds background work and grain calls to the traces.</summary>
    public const string TraceAllKey = "Walrus:TraceAll";

    /// <summary>The path that gateways use to probe storage nodes.</summary>
    private const string NodeHealth = "/v1/health";

    /// <summary>The tag with which a handler names its request's span, in place of the method and the route.</summary>
    private const string OperationTag = "walrus.operation";

    private const int BlobIdLength = 43;

    private static readonly PathString[] Probes =
    [
        DefaultEndpoints.Health, DefaultEndpoints.Alive, DefaultEndpoints.Metrics, NodeHealth, "/_walrus/health", "/_walrus/metrics",
        "/minio/health",
    ];

    private static readonly PathString[] Polled = ["/v1/ledger", "/v1/network/status"];

    public static bool TracesAll(this IConfiguration configuration) =>
        bool.TryParse(configuration[TraceAllKey], out bool tracesAll) && tracesAll;

    /// <summary>
    /// Marks a listener whose requests are traced only as part of their caller's trace. Most requests to a node come from the background
    /// work of other processes, and most requests to the dashboard refresh a page.
    /// </summary>
    public static void StartNoTraces(this WebApplicationBuilder listener) => listener.Services.AddSingleton(new QuietListener());

    /// <summary>
    /// Enables tracing. This is done only if there is a collector, because storing a blob takes hundreds of requests, and recording them is
    /// costly even if nothing is exported.
    /// </summary>
    public static void AddTraces(this TracerProviderBuilder traces, IConfiguration configuration, string ownSources)
    {
        bool tracesAll = configuration.TracesAll();
        traces.AddSource(ownSources).AddProcessor(new SpanScrubber());
        if (tracesAll)
            traces.AddSource("Microsoft.Orleans.*");
        else
            traces.SetSampler(ForegroundSampler.Create(configuration));

        traces.AddAspNetCoreInstrumentation(requests =>
        {
            requests.Filter = http => !IsBelow(Probes, http) && (tracesAll || !IsRoutine(http) || HasTracedCaller(http));
            requests.EnrichWithHttpResponse = Describe;
        });
        traces.AddHttpClientInstrumentation(static requests =>
        {
            requests.FilterHttpRequestMessage = static request => request.RequestUri?.AbsolutePath != NodeHealth;
            requests.EnrichWithHttpRequestMessage = static (span, request) =>
                span.DisplayName = $"{request.Method} {request.RequestUri?.Authority}";
        });
    }

    private static void Describe(Activity span, HttpResponse response)
    {
        span.DisplayName = span.GetTagItem(OperationTag) as string ?? span.DisplayName;

        // The path is not exported, so the blob gets an attribute of its own.
        if (response.HttpContext.Request.RouteValues["blob_id"] is string { Length: BlobIdLength } blob && Base64Url.IsValid(blob))
            span.SetTag("walrus.blob", blob);
    }

    private static bool IsBelow(PathString[] paths, HttpContext http) =>
        Array.Exists(paths, path => http.Request.Path.StartsWithSegments(path));

    /// <summary>Returns whether programs send this request again and again. Health checks of a bucket send S3's HeadBucket.</summary>
    private static bool IsRoutine(HttpContext http) =>
        (HttpMethods.IsGet(http.Request.Method) && IsBelow(Polled, http))
        || (HttpMethods.IsHead(http.Request.Method) && !http.Request.Path.Value.AsSpan().Trim('/').Contains('/'))
        || http.RequestServices.GetService<QuietListener>() is not null;

    private static bool HasTracedCaller(HttpContext http) =>
        ActivityContext.TryParse(http.Request.Headers.TraceParent, traceState: null, out ActivityContext caller)
        && caller.TraceFlags.HasFlag(ActivityTraceFlags.Recorded);

    private sealed class QuietListener;
}
