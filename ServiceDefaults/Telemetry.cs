using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Metrics;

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
        telemetry.WithTracing(traces => traces.AddTraces(builder.Configuration, OwnInstruments)).UseOtlpExporter();
    }
}
