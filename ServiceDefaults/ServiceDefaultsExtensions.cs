using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Walrus.ServiceDefaults;

/// <summary>The services that every Walrus.Cloud host shares: telemetry, health, discovery and resilience.</summary>
public static class ServiceDefaultsExtensions
{
    /// <summary>Adds telemetry and health checks to a host.</summary>
    /// <param name="builder">The host builder. A process has one host.</param>
    public static TBuilder AddServiceDefaults<TBuilder>(this TBuilder builder) where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.AddTelemetry();
        builder.Services.AddWalrusHealthChecks();
        return builder;
    }

    /// <summary>Adds the service defaults, and sets the names that identify the process in traces and metrics.</summary>
    /// <param name="builder">The host builder. A process has one host.</param>
    /// <param name="service">The service name. <c>OTEL_SERVICE_NAME</c> and <c>OTEL_RESOURCE_ATTRIBUTES</c> take precedence.</param>
    /// <param name="instance">The service instance id. <c>OTEL_RESOURCE_ATTRIBUTES</c> takes precedence.</param>
    public static TBuilder AddServiceDefaults<TBuilder>(this TBuilder builder, string service, string instance)
        where TBuilder : IHostApplicationBuilder
    {
        builder.AddServiceDefaults();
        builder.Services.AddOpenTelemetry().ConfigureResource(resource => resource
            .AddService(service, serviceInstanceId: instance)
            .AddEnvironmentVariableDetector());
        return builder;
    }

    /// <summary>
    /// Configures a web application that is one of several listeners in a process, such as a storage node or a gateway, to use the host's
    /// instruments, logs and <c>/metrics</c>.
    /// </summary>
    /// <param name="listener">The web application to be built.</param>
    /// <param name="host">The services of the host on which <see cref="AddServiceDefaults{TBuilder}(TBuilder)"/> was called.</param>
    public static WebApplicationBuilder AddListenerDefaults(this WebApplicationBuilder listener, IServiceProvider host)
    {
        ArgumentNullException.ThrowIfNull(listener);
        ArgumentNullException.ThrowIfNull(host);
        // Register instances, so that a stopping listener does not dispose services that other listeners use. This includes the meter
        // factory: if a listener had its own, stopping it would end the other listeners' metric streams of the same name.
        listener.Services.AddSingleton(host.GetRequiredService<IMeterFactory>());
        listener.Services.AddSingleton(host.GetRequiredService<MeterProvider>());
        listener.Services.AddSingleton(host.GetRequiredService<ILoggerFactory>());
        listener.Services.AddWalrusHealthChecks();
        return listener;
    }

    /// <summary>
    /// Returns whether the host is configured to send traces to a collector. Without a collector, tracing can be skipped.
    /// </summary>
    public static bool HasCollector(this IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        return !string.IsNullOrWhiteSpace(configuration[Telemetry.CollectorKey]);
    }

    /// <summary>
    /// Serves <c>/health</c> (readiness, which runs all checks), <c>/alive</c> (liveness, which runs the checks tagged <c>live</c>) and
    /// <c>/metrics</c> (the whole process's metrics in the Prometheus text format).
    /// </summary>
    /// <param name="app">
    /// A web application that was configured with <see cref="AddServiceDefaults{TBuilder}(TBuilder)"/> or
    /// <see cref="AddListenerDefaults"/>.
    /// </param>
    public static WebApplication MapDefaultEndpoints(this WebApplication app)
    {
        ArgumentNullException.ThrowIfNull(app);
        app.MapHealthChecks(DefaultEndpoints.Health, new() { ResponseWriter = WriteHealthAsync });
        app.MapHealthChecks(DefaultEndpoints.Alive, new() { Predicate = check => check.Tags.Contains(DefaultEndpoints.LiveTag) });
        app.MapPrometheusScrapingEndpoint(DefaultEndpoints.Metrics);
        return app;
    }

    /// <summary>
    /// Writes the status in one word, and one line for each problem. Only the server's owner gets the reasons, because they name
    /// databases, folders and processes. Others get <see cref="DefaultEndpoints.PublicDescription"/>.
    /// </summary>
    public static Task WriteHealthAsync(this HttpContext context, HealthReport report)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(report);
        IEnumerable<string?> lines =
            from check in report.Entries.Values
            where check.Status != HealthStatus.Healthy
            select ServerOwner.Sent(context.Request)
                ? check.Description
                : check.Data.GetValueOrDefault(DefaultEndpoints.PublicDescription) as string;
        ServerOwner.HideFromPages(context.Response);
        // An AppHost sets this variable, to tell its own process from another one on the same port.
        context.Response.Headers["Walrus-Run-Id"] = Environment.GetEnvironmentVariable("WALRUS_RUN_ID");
        context.Response.ContentType = "text/plain";
        return context.Response.WriteAsync(string.Join('\n', [report.Status.ToString(), .. lines.OfType<string>()]));
    }

    private static void AddWalrusHealthChecks(this IServiceCollection services) =>
        services.AddHealthChecks().AddCheck("self", () => HealthCheckResult.Healthy(), [DefaultEndpoints.LiveTag]);
}
