using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Walrus.AppHost;

/// <summary>Keeps the dashboard's URL on the screen by printing nothing after it except the final startup messages.</summary>
internal static class QuietConsole
{
    /// <summary>
    /// Suppresses the log messages that repeat while processes start and run, and prints a message when the network is ready.
    /// </summary>
    public static void Prepare(IDistributedApplicationBuilder builder, IResourceBuilder<ProjectResource> gateway, NetworkSettings network)
    {
        builder.Services.AddLogging(static logging => logging
            // Suppress the warnings about missing certificates and containers, because the network needs neither.
            .AddFilter("Aspire.Hosting.Dcp.DcpHost", LogLevel.Error));
        gateway.OnResourceReady((resource, _, _) =>
        {
            Console.WriteLine(resource.GetEndpoint("s3") is { Exists: true } s3
                ? $"s3: {s3.Url}, with the key in {Path.GetFullPath(network.In("gateway/s3.env"))}"
                : "s3: off, because the topology operators does not serve it");
            Console.WriteLine($"ready: {resource.GetEndpoint("dashboard").Url}");
            return Task.CompletedTask;
        });
    }
}
