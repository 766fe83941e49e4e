using System.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Walrus.ServiceDefaults.Tests;

public sealed class TelemetryEndTests
{
    [Fact]
    [Suite(Suite.Deployments)]
    public async Task An_unreachable_collector_does_not_delay_shutdown()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["OTEL_EXPORTER_OTLP_ENDPOINT"] = $"http://127.0.0.1:{FreePorts.Take()}",
            // Aspire sets this too. It makes the exporter keep retrying failed exports.
            ["OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY"] = "in_memory",
        });
        builder.AddServiceDefaults();
        IHost host = builder.Build();
        await host.StartAsync();
        host.Services.GetRequiredService<ILogger<TelemetryEndTests>>()
            .Log(LogLevel.Warning, eventId: 0, "The last words.", exception: null, static (text, _) => text);
        long began = Stopwatch.GetTimestamp();
        await host.StopAsync();
        host.Dispose();
        Assert.InRange(Stopwatch.GetElapsedTime(began).TotalSeconds, 0, 4);
    }
}
