using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Health;
using Walrus.Gateway;
using Walrus.Gateway.Http;
using Walrus.Gateway.Resuming;
using Walrus.Hosting.Dashboard;
using Walrus.Hosting.Parts;
using Walrus.Hosting.S3;
using Walrus.Hosting.Tls;
using Walrus.Hosting.Transport;
using Walrus.Runtime.Replication.Replica;
using Walrus.ServiceDefaults;

namespace Walrus.Hosting.Gateway;

/// <summary>Configures the gateway's web server to listen on a socket or in memory.</summary>
internal interface IGatewayListener
{
    /// <summary>Sets up the web server before it is built.</summary>
    void Configure(IWebHostBuilder web);
}

/// <summary>Configures the gateway to listen on a socket.</summary>
internal sealed class SocketGatewayListener(IPEndPoint endpoint) : IGatewayListener
{
    // This limit is far above the size of ledger API requests. Uploads have a separate limit.
    private const long OtherBodies = 1 << 20;

    // This timeout can be short, because headers are only a few hundred bytes and are sent together.
    private static readonly TimeSpan Headers = TimeSpan.FromSeconds(30);

    // Slivers stay in memory until the client has read them. This rate still allows a pause of a few minutes, which is how long it takes to
    // drain the connection's 64 KiB buffer.
    private static readonly MinDataRate Answers = new(bytesPerSecond: 240, gracePeriod: TimeSpan.FromMinutes(1));

    /// <summary>The TLS settings, or null for cleartext.</summary>
    internal ListenerTls? Tls { get; init; }

    /// <summary>Whether a client that offers both HTTP/1.1 and HTTP/2 gets HTTP/1.1.</summary>
    internal bool PrefersHttp1 { get; init; }

    /// <inheritdoc/>
    public void Configure(IWebHostBuilder web) => web.ConfigureKestrel(kestrel =>
    {
        kestrel.Limits.MaxRequestBodySize = OtherBodies;
        kestrel.Limits.RequestHeadersTimeout = Headers;
        kestrel.Limits.MinResponseDataRate = Answers;
        // File names may contain any Unicode characters.
        kestrel.ResponseHeaderEncodingSelector = static _ => Encoding.UTF8;
        // Uploads may be slow or pause. A separate option limits the length of a pause.
        kestrel.Limits.MinRequestBodyDataRate = null;
        kestrel.ListenOnSocket(endpoint, Tls is null ? null : listener => Tls.Use(listener, PrefersHttp1));
    });
}

/// <summary>Hosts the gateway's HTTP API as a separate web application inside the process.</summary>
internal sealed class GatewayHost(IServiceProvider services, IGatewayListener listener) : IHostedService, IAsyncDisposable
{
    private WebApplication? _application;

    /// <summary>The running application.</summary>
    public WebApplication Application => _application ?? throw new InvalidOperationException("The gateway has not been started.");

    /// <inheritdoc/>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        LedgerReplica replica = services.GetRequiredService<LedgerReplica>();
        await replica.WaitForPositionAsync(1, cancellationToken);
        GatewayLimits limits = services.GetRequiredService<GatewaySettings>().Limits;
        WebApplicationBuilder builder = SocketListener.CreateBuilder();
        ProcessHealth.AddTo(builder, services, ListenerRoles.Gateway);
        builder.AddListenerDefaults(services);
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>>(ConnectionMemory.OfProcess);
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Limits.MaxConcurrentConnections = limits.Connections);
        listener.Configure(builder.WebHost);
        _application = builder.Build();
        services.GetService<TrustedProxies>()?.Use(_application);
        GatewayReaders readers = GatewayApi.CreateReaders(services);
        _application.UseSiteOrigins(readers, limits.RetryAfter);
        _application.UseUploadAddresses();
        _application.UseRouting();
        _application.UseWalrusHttpConventions(HttpSurface.Daemon);
        _application.UseRetryAdvice(limits.RetryAfter);
        _application.UseErrorAdvice();
        _application.UseUnforeseenErrors();
        _application.MapDefaultEndpoints();
        _application.MapWalrusGateway(services, readers);
        if (services.GetService<DashboardHost>() is { } dashboard)
            DashboardLink.Map(_application, dashboard);
        if (services.GetRequiredService<GatewayParts>().Development is not null)
            services.GetService<S3Host>()?.MapDevelopmentRoute(_application);
        await _application.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (_application is { } application)
            await application.StopAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_application is { } application)
            await application.DisposeAsync();
    }
}
