using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Health;
using Walrus.Dashboard;
using Walrus.Gateway;
using Walrus.Gateway.Http;
using Walrus.Gateway.Keeper;
using Walrus.Gateway.Websites;
using Walrus.Hosting.Nodes;
using Walrus.Hosting.Parts;
using Walrus.Hosting.S3;
using Walrus.Hosting.Tls;
using Walrus.Hosting.Transport;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3;
using Walrus.S3.Model;
using Walrus.ServiceDefaults;

namespace Walrus.Hosting.Dashboard;

/// <summary>Hosts the dashboard as a separate web application inside the process.</summary>
internal sealed class DashboardHost(IServiceProvider services, DashboardParts parts) : IHostedService, IAsyncDisposable
{
    private const long MaxBodySize = 1 << 20;

    private WebApplication? _application;
    private Task<WebApplication>? _prepared;

    /// <summary>The dashboard's URL for browsers, or null before it has started.</summary>
    public Uri? Url { get; private set; }

    /// <summary>Whether the dashboard's URL is that of a proxy.</summary>
    public bool IsBehindProxy => parts.PublicUrl is not null;

    /// <summary>The listener whose buckets the dashboard shows, if it is not among the process's services.</summary>
    internal S3Host? S3 { get; init; }

    /// <summary>The TLS settings, or null for cleartext.</summary>
    internal ListenerTls? Tls { get; init; } = services.GetService<ListenerTls>();

    /// <inheritdoc/>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await services.GetRequiredService<LedgerReplica>().WaitForPositionAsync(1, cancellationToken);
        try
        {
            _application = await ListenAsync(await PrepareAsync(), cancellationToken);
        }
        catch (IOException ex) when (!parts.IsPortGiven && ex.InnerException is AddressInUseException)
        {
            // Another network on this machine is using the default port.
            _application = await ListenAsync(Build(new IPEndPoint(parts.Endpoint.Address, port: 0)), cancellationToken);
        }

        Url = parts.PublicUrl ?? Listeners.UrlOf(parts.Endpoint.Address, new Uri(_application.Urls.Single()).Port, Tls);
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

    /// <summary>Builds the web application on another thread. That needs no ledger, so it can overlap with the silo's start.</summary>
    internal Task<WebApplication> PrepareAsync() => _prepared ??= Task.Run(() => Build(parts.Endpoint));

    /// <summary>
    /// Returns whether a host name belongs to a published site. Browsers share cookies between the ports of a host, so that site could set
    /// the cookies of a dashboard with the same host name.
    /// </summary>
    private static bool IsOfSite(SiteHosts sites, string host) =>
        sites.IsOrigin(host, out _) || host.Contains($"{S3Settings.WebsiteLabel}.", StringComparison.OrdinalIgnoreCase);

    private static Task RefuseSiteHostAsync(HttpContext http) => Results
        .Text("This host name belongs to a site. The dashboard needs another.", statusCode: StatusCodes.Status421MisdirectedRequest)
        .ExecuteAsync(http);

    private (string AccessKey, string SecretKey) ReadRootKey()
    {
        S3Setup setup = services.GetRequiredService<S3Setup>();
        return (setup.RootKey.AccessKey, setup.RootKey.SecretKey);
    }

    private WebApplication Build(IPEndPoint endpoint)
    {
        WebApplicationBuilder builder = SocketListener.CreateBuilder();
        builder.AddListenerDefaults(services).StartNoTraces();
        ProcessHealth.AddTo(builder, services, ListenerRoles.Dashboard);
        GatewayParts? gateway = services.GetService<GatewayParts>();
        SiteHosts sites = gateway is null ? SiteHosts.Default : services.GetRequiredService<GatewaySettings>().Sites;
        S3Host? s3 = S3 ?? services.GetService<S3Host>();
        builder.Services.AddWalrusDashboard(services, parts.Options with
        {
            GatewayPort = parts.GatewayPort,
            FindOrigin = sites.FindUrl,
            ReadKeeper =
                services.GetService<KeeperDependencies>() is null ? null : () => services.GetRequiredService<KeeperDriver>().Report,
            S3 = parts.Options.S3 with
            {
                FindLocal = s3 is null ? null : () => s3.LocalUrl,
                FindRootKey = s3 is null ? null : ReadRootKey,
                PrefersBalanced = services.GetService<S3Setup>()?.Settings.Encoding == BucketEncoding.Balanced,
                TrustLocal = Tls is null ? null : InternalTls.Pin(Tls.Internal.Fingerprint.Equals),
            },
            IsDevelopment = services.GetRequiredService<DevelopmentMode>().IsOn,
            DevelopmentAccount = gateway?.Development,
            BasePath = parts.PublicUrl is { } url ? $"{url.AbsolutePath.TrimEnd('/')}/" : "/",
        });
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = MaxBodySize;
            kestrel.ListenOnSocket(endpoint, Tls is null ? null : Tls.Use);
        });
        WebApplication application = builder.Build();
        services.GetService<TrustedProxies>()?.Use(application);
        application.Use((http, next) => IsOfSite(sites, http.Request.Host.Host) ? RefuseSiteHostAsync(http) : next(http));
        IEndpointRouteBuilder routes = application.MapDefaultEndpoints().MapWalrusDashboard();
        // Endpoint discovery is most of the work, so do it now instead of during startup.
        foreach (EndpointDataSource source in routes.DataSources)
            _ = source.Endpoints;
        return application;
    }

    private static async Task<WebApplication> ListenAsync(WebApplication application, CancellationToken cancellationToken)
    {
        try
        {
            await application.StartAsync(cancellationToken);
            return application;
        }
        catch
        {
            await application.DisposeAsync();
            throw;
        }
    }
}

/// <summary>Redirects browsers from the gateway's root URL to the dashboard. Other clients get 404.</summary>
internal static class DashboardLink
{
    public static void Map(IEndpointRouteBuilder gateway, DashboardHost dashboard) =>
        gateway.MapMethods("/", [HttpMethods.Get, HttpMethods.Head], (HttpRequest request) =>
        {
            if (dashboard.Url is not { } url
                || !request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase))
                return Results.NotFound();
            if (dashboard.IsBehindProxy)
                return Results.Redirect(url.ToString());
            // Reuse the request's host name, because the browser is known to reach this machine by that name.
            UriBuilder link = new(url) { Host = request.Host.Host.Length > 0 ? request.Host.Host : url.Host };
            return Results.Redirect(link.Uri.ToString());
        });
}
