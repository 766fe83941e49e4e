using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Walrus.AppHost;

/// <summary>Keeps the dashboard's URL on the screen by printing nothing after it except the final startup messages.</summary>
internal static class QuietConsole
{
    /// <summary>
    /// Suppresses the log messages that repeat while processes start and run, and prints a message when the network is ready.
    /// </summary>
    public static void Prepare(IDistributedApplicationBuilder builder, IResourceBuilder<ProjectResource> gateway, string whyNoS3)
    {
        builder.Services.AddLogging(static logging => logging
            // Suppress the health check requests, whose results the dashboard already shows.
            .AddFilter("System.Net.Http.HttpClient", LogLevel.Warning)
            .AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None)
            // Suppress the warnings about missing certificates and containers, because the network needs neither.
            .AddFilter("Aspire.Hosting.Dcp.DcpHost", LogLevel.Error));
        gateway.OnResourceReady((resource, _, _) =>
        {
            Console.WriteLine(resource.GetEndpoint("s3") is { Exists: true } s3 ? $"s3: {s3.Url}" : $"s3: off, because {whyNoS3}");
            Console.WriteLine($"ready: {resource.GetEndpoint("dashboard").Url}");
            return Task.CompletedTask;
        });
    }
}
