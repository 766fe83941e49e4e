using System.Diagnostics.Metrics;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry.Metrics;
using Walrus.Client.Health;
using Walrus.Core.Buffers;
using Walrus.Core.Files;
using Walrus.Core.Parameters;
using Walrus.Gateway.Development;
using Walrus.Hosting.Gateway;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Tls;
using Walrus.Hosting.Transport;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Protocol;
using Walrus.S3.Protocol.Endpoints;
using Walrus.S3.Protocol.Requests;

namespace Walrus.Hosting.S3;

/// <summary>
/// Hosts S3 as a separate web application inside the process. It has its own port, because many clients reject an endpoint with a path.
/// </summary>
internal sealed class S3Host(IServiceProvider services, S3Parts parts) : IHostedService, IAsyncDisposable
{
    private WebApplication? _application;

    /// <summary>The URL at which this process reaches S3, or null before S3 has started.</summary>
    public Uri? LocalUrl { get; private set; }

    /// <summary>The address for clients.</summary>
    public Uri? Url { get; private set; } = parts.PublicUrl;

    /// <summary>Handles each request in place of S3, which it may call. Only a test network sets this.</summary>
    public Func<HttpContext, RequestDelegate, Task> Interceptor { get; init; } = static (http, s3) => s3(http);

    /// <summary>The environment variables that S3 SDKs and tools read.</summary>
    public IReadOnlyList<(string Name, string Value)> Variables =>
    [
        ("AWS_ENDPOINT_URL", Url!.GetLeftPart(UriPartial.Authority)),
        ("AWS_ACCESS_KEY_ID", parts.Setup.RootKey.AccessKey),
        ("AWS_SECRET_ACCESS_KEY", parts.Setup.RootKey.SecretKey),
        ("AWS_REGION", parts.Setup.Settings.Region),
    ];

    /// <summary>Creates the handler of all requests. S3's services are created by the first request, not at startup.</summary>
    public static RequestDelegate CreateHandler(IServiceProvider process)
    {
        ProcessHealth problems = new(process.GetRequiredService<HealthRegistry>(), ListenerRoles.S3);
        HealthAnswer health = http =>
        {
            // The problem node_stopped does not tell a client whether it can still store. S3's SDKs pass this kind of header on.
            if (HasStoppedTooManyNodes(process))
                http.Response.Headers["x-amz-meta-too-many-stopped"] = "true";
            return problems.AnswerAsync(http);
        };
        return http =>
        {
            http.Features.Set(health);
            return process.GetRequiredService<S3Api>().HandleAsync(http);
        };
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await services.GetRequiredService<LedgerReplica>().WaitForPositionAsync(1, cancellationToken);
        await RecordUnusedAsync(false);
        IPEndPoint endpoint = parts.Endpoint!;
        IEnumerable<string?> names = [parts.PublicUrl?.IdnHost, .. services.GetService<ListenerTls>()?.Domains ?? []];
        parts.Setup.EndpointNames = [.. names.OfType<string>().Where(static name => Uri.CheckHostName(name) == UriHostNameType.Dns)];
        try
        {
            await (_application = Build(endpoint)).StartAsync(cancellationToken);
        }
        catch (IOException ex) when (!parts.IsPortGiven && ex.InnerException is AddressInUseException)
        {
            // Another network on this machine is using the default port.
            await DisposeAsync();
            await (_application = Build(new IPEndPoint(endpoint.Address, port: 0))).StartAsync(cancellationToken);
        }

        Uri listening = new(_application.Urls.Single());
        LocalUrl = new Uri($"{listening.Scheme}://{new IPEndPoint(Listeners.Reachable(endpoint.Address), listening.Port)}");
        Url = parts.PublicUrl ?? Listeners.UrlOf(endpoint.Address, listening.Port, services.GetService<ListenerTls>());
        if (parts.EnvironmentFile is { } file)
            await WriteEnvironmentAsync(file);
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (_application is null)
            return;
        await _application.StopAsync(cancellationToken);
        if (!services.GetRequiredService<ISqlEngine>().MayExist && !services.GetRequiredService<BlobAccount>().WasUsed)
            await RecordUnusedAsync(true);
    }

    public ValueTask DisposeAsync() => _application?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>
    /// Serves the variables to the server's owner, because without a data folder there is no file for <c>walrus s3 env</c> to read.
    /// </summary>
    public void MapDevelopmentRoute(IEndpointRouteBuilder gateway) => gateway.MapGet("/dev/v1/s3", DevelopmentEndpoints.Guarded(http =>
    {
        // Guard against DNS rebinding: a page whose own host name resolves to this machine sends no Origin header.
        if (http.Request.Host.Host != "localhost" && !IPAddress.TryParse(http.Request.Host.Host, out _))
            return Results.Text("Use the server's IP address or localhost as the host name.", statusCode: StatusCodes.Status403Forbidden)
                .ExecuteAsync(http);
        return Results.Text(FormatVariables()).ExecuteAsync(http);
    }));

    private static bool HasStoppedTooManyNodes(IServiceProvider process)
    {
        HashSet<string> stopped = [.. from node in process.GetRequiredService<LocalNodes>().All where node.Stopped select node.Name];
        return stopped.Count > 0 && process.GetRequiredService<LedgerReplica>().Read(machine =>
            machine.CurrentCommittee.Members.Where(member => stopped.Contains(machine.FindNode(member.Node)!.Name))
                .Sum(static member => member.Weight) > ShardWeights.MaxFaulty(machine.Genesis.Shards));
    }

    private string FormatVariables() => string.Concat(Variables.Select(static variable => $"{variable.Name}={variable.Value}\n"));

    /// <summary>
    /// Writes the environment file. A failure, such as a full disk, does not prevent the server from starting and serving reads.
    /// </summary>
    private async Task WriteEnvironmentAsync(string file)
    {
        try
        {
            if (File.Exists(file) && await File.ReadAllTextAsync(file) == FormatVariables())
                return;
            File.Delete(file);
            DurableFile.Create(file, Encoding.UTF8.GetBytes(FormatVariables()), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync(
                $"'walrus s3 env' will not find this server, because {file} cannot be written: {ex.Message}");
        }
    }

    /// <summary>An unused S3 has no database, which the backup of a stopped server could not otherwise tell from a missing one.</summary>
    private async Task RecordUnusedAsync(bool isUnused)
    {
        if (parts.UnusedFile is not { } file || File.Exists(file) == isUnused)
            return;
        try
        {
            if (isUnused)
                await File.WriteAllTextAsync(file, "", CancellationToken.None);
            else
                File.Delete(file);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"Back up only while this server runs, because {file} cannot be changed: {ex.Message}");
        }
    }

    /// <summary>
    /// Builds the application without a logger, because Kestrel would log presigned URLs. S3 logs failures with the process's logger.
    /// </summary>
    private WebApplication Build(IPEndPoint endpoint)
    {
        WebApplicationBuilder builder = ListenerLifetime.AddTo(WebApplication.CreateEmptyBuilder(new WebApplicationOptions()));
        builder.Services.AddSingleton(services.GetRequiredService<IMeterFactory>());

        builder.WebHost.UseKestrelCore().UseSockets(static sockets =>
        {
            // A queued request buffers this much of its body. The default is 1 MiB.
            sockets.MaxReadBufferSize = 256 << 10;

            // Allow two flushes, so that one can be decrypted while the other is sent. The default is 64 KiB.
            sockets.MaxWriteBufferSize = MemoryPlan.Current.SendBufferBytes;
        });
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>>(ConnectionMemory.OfProcess);
        new SocketGatewayListener(endpoint) { Tls = services.GetService<ListenerTls>(), PrefersHttp1 = true }.Configure(builder.WebHost);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxConcurrentConnections = parts.Setup.Gateway.Limits.Connections;
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.RequestHeaderEncodingSelector = kestrel.ResponseHeaderEncodingSelector = static _ => HeaderBytes.Instance;

            // A list request contains up to three keys, in which every byte may be escaped.
            kestrel.Limits.MaxRequestLineSize = 32 << 10;
            kestrel.Limits.MaxRequestHeaderCount = 500;
        });

        WebApplication application = builder.Build();
        parts.Setup.Gateway.Proxies.Use(application);
        if (parts.ServesMetrics)
        {
            application.UseOpenTelemetryPrometheusScrapingEndpoint(
                services.GetRequiredService<MeterProvider>(), predicate: null, $"/{ManagementEndpoints.Prefix}/metrics",
                configureBranchedPipeline: null, optionsName: null);
        }

        RequestDelegate s3 = CreateHandler(services);
        application.Run(http => Interceptor(http, s3));
        return application;
    }
}
