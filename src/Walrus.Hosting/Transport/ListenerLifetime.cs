using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Walrus.Hosting.Transport;

/// <summary>
/// Leaves it to the process when a listener stops, and how long its requests may take. By default, each web application would react to
/// SIGTERM itself, and would abort its requests after 30 seconds.
/// </summary>
internal sealed class ListenerLifetime : IHostLifetime
{
    public static WebApplicationBuilder AddTo(WebApplicationBuilder builder)
    {
        builder.Services.AddSingleton<IHostLifetime, ListenerLifetime>();
        builder.Services.Configure<HostOptions>(static host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        return builder;
    }

    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
