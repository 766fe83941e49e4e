using System.Diagnostics.Metrics;
using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Exporter;

namespace Walrus.ServiceDefaults.Tests;

/// <summary>Tests one generic host and two web applications in one process, which is how the server runs them.</summary>
public sealed class ListenerTests : IAsyncLifetime
{
    private readonly IHost _host = CreateHost();
    private readonly List<WebApplication> _listeners = [];

    public async ValueTask InitializeAsync()
    {
        await _host.StartAsync(Cancel);
        for (int i = 0; i < 2; i++)
            _listeners.Add(await StartListenerAsync());
    }

    public async ValueTask DisposeAsync()
    {
        foreach (WebApplication listener in _listeners)
            await listener.DisposeAsync();
        await _host.StopAsync(Cancel);
        _host.Dispose();
    }

    [Fact]
    public async Task Every_listener_serves_the_metrics_of_the_whole_process()
    {
        using Meter meter = new("Walrus.Listeners");
        meter.CreateCounter<long>("walrus.listener.tests").Add(3);
        foreach (WebApplication listener in _listeners)
            Assert.Matches(@"(?m)^walrus_listener_tests_total\{[^}]*\} 3$", await ScrapeAsync(listener));
    }

    [Fact]
    public async Task Request_metrics_are_shared_between_listeners_and_continue_after_one_stops()
    {
        await _listeners[0].GetTestClient().GetStringAsync("/alive", Cancel);
        Assert.Equal(1, Routed("/alive", await ScrapeAsync(_listeners[1])));

        await _listeners[0].DisposeAsync();
        _listeners.RemoveAt(0);
        await ScrapeAsync(_listeners[0]); // If the stream had ended, this scrape would be the last to export it.
        await _listeners[0].GetTestClient().GetStringAsync("/alive", Cancel);
        Assert.Equal(2, Routed("/alive", await ScrapeAsync(_listeners[0])));
    }

    [Fact]
    public async Task A_failed_readiness_check_affects_the_health_endpoint_but_not_the_alive_endpoint()
    {
        await using WebApplication listener = await StartListenerAsync(HealthCheckResult.Unhealthy());
        using HttpResponseMessage health = await listener.GetTestClient().GetAsync("/health", Cancel);
        using HttpResponseMessage alive = await listener.GetTestClient().GetAsync("/alive", Cancel);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, health.StatusCode);
        Assert.Equal(HttpStatusCode.OK, alive.StatusCode);
    }

    [Fact]
    public async Task Health_details_are_shown_only_to_the_server_owner()
    {
        await using WebApplication listener = await StartListenerAsync(HealthCheckResult.Degraded("The database at 10.0.0.5 is away."));
        using HttpClient client = listener.GetTestClient();
        Assert.Equal("Degraded\nThe database at 10.0.0.5 is away.", await client.GetStringAsync("/health", Cancel));
        client.DefaultRequestHeaders.Add("X-Forwarded-For", "203.0.113.7");
        Assert.Equal("Degraded", await client.GetStringAsync("/health", Cancel));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static IHost CreateHost()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new());
        builder.AddServiceDefaults();
        builder.Services.Configure<PrometheusAspNetCoreOptions>(scrapes => scrapes.ScrapeResponseCacheDurationMilliseconds = 0);
        return builder.Build();
    }

    private async Task<WebApplication> StartListenerAsync(HealthCheckResult? ready = null)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        builder.AddListenerDefaults(_host.Services);
        if (ready is { } result)
            builder.Services.AddHealthChecks().AddCheck("ready", () => result);
        WebApplication listener = builder.Build();
        listener.MapDefaultEndpoints();
        await listener.StartAsync(Cancel);
        return listener;
    }

    /// <summary>
    /// Reads the count of routed requests. Unlike the duration metric, it is updated before the client receives the response.
    /// </summary>
    private static int Routed(string route, string metrics)
    {
        Match line = Regex.Match(metrics, $$"""(?m)^aspnetcore_routing_match_attempts_total\{.*http_route="{{route}}"\} (\d+)$""");
        return line.Success ? int.Parse(line.Groups[1].ValueSpan, CultureInfo.InvariantCulture) : 0;
    }

    private static Task<string> ScrapeAsync(WebApplication listener) =>
        listener.GetTestClient().GetStringAsync("/metrics", Cancel);
}
