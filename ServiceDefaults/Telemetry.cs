using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Walrus.ServiceDefaults;

/// <summary>Configures OpenTelemetry instrumentation and exporters.</summary>
internal static class Telemetry
{
    /// <summary>Matches this project's meter and activity source, <c>Walrus</c>, and any others whose names have that prefix.</summary>
    private const string OwnInstruments = "Walrus*";

    /// <summary>
    /// The setting that holds the collector's URL. If it is not set, telemetry is available only through <c>/metrics</c>.
    /// </summary>
    public const string CollectorKey = "OTEL_EXPORTER_OTLP_ENDPOINT";

    private const string SamplerKey = "OTEL_TRACES_SAMPLER";

    /// <summary>The path that gateways use to probe storage nodes.</summary>
    private const string NodeHealth = "/v1/health";

    public static void AddTelemetry(this IHostApplicationBuilder builder)
    {
        builder.Logging.AddOpenTelemetry(logs =>
        {
            logs.IncludeFormattedMessage = true;
            logs.IncludeScopes = true;
        });
        OpenTelemetryBuilder telemetry = builder.Services.AddOpenTelemetry()
            .WithMetrics(metrics => metrics
                .AddMeter("Microsoft.Orleans", OwnInstruments)
                .AddAspNetCoreInstrumentation()
                .AddHttpClientInstrumentation()
                .AddRuntimeInstrumentation()
                .AddPrometheusExporter());
        if (string.IsNullOrWhiteSpace(builder.Configuration[CollectorKey]))
            return;
        // The first service to be added is the last to stop, so it can flush the telemetry of the other services.
        builder.Services.AddHostedService<TelemetryEnd>();
        telemetry.WithTracing(AddTraces).UseOtlpExporter();
        if (string.IsNullOrWhiteSpace(builder.Configuration[SamplerKey]))
            telemetry.WithTracing(static traces => traces.SetSampler(new ParentBasedSampler(new RequestSampler())));
    }

    /// <summary>
    /// Enables tracing. This is done only if there is a collector, because storing a blob takes hundreds of requests, and recording them is
    /// costly even if nothing is exported.
    /// </summary>
    private static void AddTraces(TracerProviderBuilder traces) => traces
        .AddSource("Microsoft.Orleans.*", OwnInstruments)
        .AddAspNetCoreInstrumentation(requests => requests.Filter = IsWorthATrace)
        .AddHttpClientInstrumentation(
            static requests => requests.FilterHttpRequestMessage = static request => request.RequestUri?.AbsolutePath != NodeHealth);

    /// <summary>Filters out health probes and metric scrapes, which arrive every few seconds and are not useful in traces.</summary>
    private static bool IsWorthATrace(HttpContext context) =>
        !context.Request.Path.StartsWithSegments(DefaultEndpoints.Health)
        && !context.Request.Path.StartsWithSegments(DefaultEndpoints.Alive)
        && !context.Request.Path.StartsWithSegments(NodeHealth)
        && !context.Request.Path.StartsWithSegments(DefaultEndpoints.Metrics);

    /// <summary>
    /// Starts traces only for HTTP requests. Traces of timers, reminders and cluster pings would drown out the useful traces.
    /// </summary>
    private sealed class RequestSampler : Sampler
    {
        private const string Request = "Microsoft.AspNetCore.Hosting.HttpRequestIn";

        public override SamplingResult ShouldSample(in SamplingParameters samplingParameters) =>
            new(samplingParameters.Name == Request ? SamplingDecision.RecordAndSample : SamplingDecision.Drop);
    }
}
