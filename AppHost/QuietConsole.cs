using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Walrus.AppHost;

/// <summary>Keeps the address of the dashboard on the screen: nothing but the end of the start follows it.</summary>
internal static class QuietConsole
{
    /// <summary>Leaves out what is repeated while processes start and run, and says when the network is ready.</summary>
    public static void Prepare(IDistributedApplicationBuilder builder, IResourceBuilder<ProjectResource> gateway, string whyNoS3)
    {
        builder.Services.AddLogging(static logging => logging
            // The questions whether processes are healthy; the dashboard shows the answers.
            .AddFilter("System.Net.Http.HttpClient", LogLevel.Warning)
            .AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None)
            // The network needs neither the certificates nor the containers that it misses.
            .AddFilter("Aspire.Hosting.Dcp.DcpHost", LogLevel.Error));
        gateway.OnResourceReady((resource, _, _) =>
        {
            Console.WriteLine(resource.GetEndpoint("s3") is { Exists: true } s3 ? $"s3: {s3.Url}" : $"s3: off, because {whyNoS3}");
            Console.WriteLine($"ready: {resource.GetEndpoint("dashboard").Url}");
            return Task.CompletedTask;
        });
    }
}
