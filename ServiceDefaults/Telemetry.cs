using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Walrus.ServiceDefaults;

/// <summary>OpenTelemetry: what is observed and where it goes.</summary>
internal static class Telemetry
{
    /// <summary>The meter and the activity source of this project, <c>Walrus</c>, and those of what is built on it.</summary>
    private const string OwnInstruments = "Walrus*";

    /// <summary>Address of the collector; without it nothing leaves the process but <c>/metrics</c>.</summary>
    public const string CollectorKey = "OTEL_EXPORTER_OTLP_ENDPOINT";

    private const string SamplerKey = "OTEL_TRACES_SAMPLER";

    /// <summary>Where gateways ask storage nodes whether they live.</summary>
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
        // The first service to be added is the last to stop: it sends what the others say.
        builder.Services.AddHostedService<TelemetryEnd>();
        telemetry.WithTracing(AddTraces).UseOtlpExporter();
        if (string.IsNullOrWhiteSpace(builder.Configuration[SamplerKey]))
            telemetry.WithTracing(static traces => traces.SetSampler(new ParentBasedSampler(new RequestSampler())));
    }

    /// <summary>
    /// Only for a collector: a blob is sent in hundreds of requests, and recording each of them takes time even if nothing is exported.
    /// </summary>
    private static void AddTraces(TracerProviderBuilder traces) => traces
        .AddSource("Microsoft.Orleans.*", OwnInstruments)
        .AddAspNetCoreInstrumentation(requests => requests.Filter = IsWorthATrace)
        .AddHttpClientInstrumentation(
            static requests => requests.FilterHttpRequestMessage = static request => request.RequestUri?.AbsolutePath != NodeHealth);

    /// <summary>Probes and scrapes come every few seconds and say nothing.</summary>
    private static bool IsWorthATrace(HttpContext context) =>
        !context.Request.Path.StartsWithSegments(DefaultEndpoints.Health)
        && !context.Request.Path.StartsWithSegments(DefaultEndpoints.Alive)
        && !context.Request.Path.StartsWithSegments(NodeHealth)
        && !context.Request.Path.StartsWithSegments(DefaultEndpoints.Metrics);

    /// <summary>Starts traces for requests only: timers, reminders and the pings of the cluster would bury the interesting ones.</summary>
    private sealed class RequestSampler : Sampler
    {
        private const string Request = "Microsoft.AspNetCore.Hosting.HttpRequestIn";

        public override SamplingResult ShouldSample(in SamplingParameters samplingParameters) =>
            new(samplingParameters.Name == Request ? SamplingDecision.RecordAndSample : SamplingDecision.Drop);
    }
}
