using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Walrus.AppHost;

/// <summary>Keeps the dashboard's URL on the screen by printing nothing after it except the final startup messages.</summary>
internal static class QuietConsole
{
    /// <summary>
    /// Suppresses repeated log messages and warnings that do not apply, and prints a message when the network is ready.
    /// </summary>
    public static void Prepare(IDistributedApplicationBuilder builder, IResourceBuilder<ProjectResource> gateway, NetworkSettings network)
    {
        builder.Services.AddLogging(static logging => logging
            // Aspire's dashboard sends requests to this process while a page is open.
            .AddFilter("Microsoft.AspNetCore", LogLevel.Warning)
            // Suppress the warnings about missing certificates and containers, because the network needs neither.
            .AddFilter("Aspire.Hosting.Dcp.DcpHost", LogLevel.Error));

        // Aspire assumes that a project may use HTTPS, and would show a banner unless the development certificate is trusted.
        foreach (ProjectResource server in builder.Resources.OfType<ProjectResource>())
            builder.CreateResourceBuilder(server).WithoutHttpsCertificate();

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
