using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Hosting.Dashboard;
using Walrus.Hosting.Gateway;
using Walrus.Hosting.Options;
using Walrus.Hosting.S3;

namespace Walrus.Hosting.Process;

/// <summary>
/// The first step of a shutdown. It closes the listeners for clients, and lets their requests finish while the rest of the process still
/// runs. Event streams and long polls end at once, because they watch the lifetime of their listener.
/// </summary>
internal sealed class RequestDrain(IServiceProvider services, TimeSpan limit, TimeProvider time)
{
    // The dashboard transfers no files, and a browser that has vanished never confirms the end of its circuit.
    private static readonly TimeSpan DashboardLimit = TimeSpan.FromSeconds(1);

    /// <summary>Returns when all requests have finished, or have been aborted at the limit.</summary>
    public async Task RunAsync()
    {
        using CancellationTokenSource requests = new(limit, time), pages = new(DashboardLimit, time);
        using CancellationTokenSource failed = new(Timeout.InfiniteTimeSpan, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(requests.Token, failed.Token);

        // A host that stops by itself has lost a part that requests need, so a long drain would only delay its restart.
        await using CancellationTokenRegistration failure = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping
            .Register(() => failed.CancelAfter(ServerOptions.DefaultDrain));
        await Task.WhenAll(CloseAsync<S3Host>(either.Token), CloseAsync<GatewayHost>(either.Token), CloseAsync<DashboardHost>(pages.Token));
    }

    private Task CloseAsync<TListener>(CancellationToken abort) where TListener : IHostedService =>
        services.GetService<TListener>()?.StopAsync(abort) ?? Task.CompletedTask;
}
