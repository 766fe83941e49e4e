using System.Diagnostics.Metrics;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.Quilts;
using Walrus.Client.Reading;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Client.Writing;
using Walrus.Gateway.Administration;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Authentication;
using Walrus.Gateway.Batching;
using Walrus.Gateway.Collections;
using Walrus.Gateway.Development;
using Walrus.Gateway.Documents;
using Walrus.Gateway.Evm;
using Walrus.Gateway.Http;
using Walrus.Gateway.LedgerApi;
using Walrus.Gateway.Payments;
using Walrus.Gateway.Publishing;
using Walrus.Gateway.Relaying;
using Walrus.Gateway.Resuming;
using Walrus.Grains.Blobs;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Grains.Time;
using Walrus.OpenApi.Pages;
using Walrus.Storage.Spooling;

namespace Walrus.Gateway;

/// <summary>
/// Maps the gateway's routes: publisher, aggregator, ledger API and, where they are allowed, the admin API and the development controls.
/// </summary>
public static class GatewayApi
{
    /// <summary>Maps the routes with what <paramref name="services"/> holds; the replica must have read the genesis.</summary>
    public static IEndpointRouteBuilder MapWalrusGateway(this IEndpointRouteBuilder routes, IServiceProvider services)
    {
        ArgumentNullException.ThrowIfNull(routes);
        routes.MapWalrusGateway(services, CreateReaders(services));
        return routes;
    }

    /// <summary>Sends requests for the origins of collections and sites past all routes. Call it before routing.</summary>
    internal static void UseSiteOrigins(this IApplicationBuilder application, GatewayReaders readers, TimeSpan retryAfter) =>
        application.MapWhen(readers.Collections.IsForOrigin, origin =>
            origin.UseRetryAdvice(retryAfter).UseErrorAdvice().UseUnforeseenErrors().Run(readers.Collections.CreateOriginHandler()));

    internal static GatewayReaders CreateReaders(IServiceProvider services)
    {
        GatewayOptions options = services.GetRequiredService<GatewayOptions>();
        Blocklist? blocked = options.Reading.Blocklist is { } file
            ? new Blocklist(file, services.GetRequiredService<ILogger<Blocklist>>())
            : null;
        RequestTally reads = new(
            services.GetRequiredService<IMeterFactory>(), "walrus.reads", "{read}", "Requests to read a blob, by what became of them.");
        ReadGuard guard = ActivatorUtilities.CreateInstance<ReadGuard>(services, reads);
        Aggregator aggregator = CreateAggregator(services, options, blocked);
        return new GatewayReaders(
            blocked, aggregator, guard, ActivatorUtilities.CreateInstance<CollectionEndpoints>(services, aggregator, guard, options.Sites));
    }

    internal static void MapWalrusGateway(this IEndpointRouteBuilder routes, IServiceProvider services, GatewayReaders readers)
    {
        GatewayOptions options = services.GetRequiredService<GatewayOptions>();
        MapPublisher(routes, services, options, services.GetRequiredService<IMeterFactory>(), readers.Blocked);
        AggregatorEndpoints.Map(routes, readers.Aggregator, services.GetRequiredService<ReadPayments>(), readers.Guard, options.Reading);
        readers.Collections.Map(routes);
        ActivatorUtilities.CreateInstance<HoldingEndpoints>(services, options.Sites).Map(routes);
        ActivatorUtilities.CreateInstance<EvmProofEndpoints>(services, readers.Collections.Opened, readers.Guard).Map(routes);
        ActivatorUtilities.CreateInstance<ReadProofEndpoint>(services, readers.Aggregator, readers.Guard).Map(routes);
        routes.MapLedgerApi(services);
        routes.MapApiPage(GatewayDocument.Create);
        if (options.Development is { } account)
            ActivatorUtilities.CreateInstance<DevelopmentEndpoints>(services, account).Map(routes);
        if (options.AdminToken is { } token)
            ActivatorUtilities.CreateInstance<AdminEndpoints>(services, token).Map(routes);
    }

    internal static Aggregator CreateAggregator(IServiceProvider services, GatewayOptions options, Blocklist? blocked)
    {
        TimeProvider time = services.GetRequiredService<NetworkClock>().Underlying;
        QuiltFiles quilts = new(
            services.GetRequiredService<StorageNodeClients>(), services.GetRequiredService<SliverRecoverer>(),
            new MemoryBudget(options.Reading.QuiltMemory, time),
            services.GetRequiredService<BoundedWork>(), time, observer: services.GetRequiredService<PeerObservations>());
        return blocked is null
            ? ActivatorUtilities.CreateInstance<Aggregator>(services, quilts, options)
            : ActivatorUtilities.CreateInstance<Aggregator>(services, quilts, options, blocked);
    }

    internal static Publisher CreatePublisher(
        IServiceProvider services, GatewayOptions options, StoreResources resources, Blocklist? blocked)
    {
        return new Publisher(
            options,
            ActivatorUtilities.CreateInstance<BlobGrains>(services).For,
            services.GetRequiredService<LedgerReplica>(),
            services.GetRequiredService<ILedgerOrderer>(),
            services.GetRequiredService<CommitteeDirectory>(),
            services.GetRequiredService<AccountSubmitters>(),
            resources.Uploader,
            resources.Limiter,
            services.GetRequiredService<NetworkClock>().Underlying,
            services.GetRequiredService<ILogger<Publisher>>(),
            blocked);
    }

    private static void MapPublisher(
        IEndpointRouteBuilder routes, IServiceProvider services, GatewayOptions options, IMeterFactory meters, Blocklist? blocked)
    {
        StoreResources resources = services.GetService<StoreResources>() ?? StoreResources.Create(services, options);
        RequestTally stores = new(meters, "walrus.stores", "{store}", "Requests to store a blob, by what became of them.");
        UploadRelay relay = ActivatorUtilities.CreateInstance<UploadRelay>(services, resources.Uploader, resources.Limiter);
        MapStores(routes, services, options, stores, CreatePublisher(services, options, resources, blocked), relay);
    }

    /// <summary>Every way for bytes to come in.</summary>
    private static void MapStores(
        IEndpointRouteBuilder routes, IServiceProvider services, GatewayOptions options,
        RequestTally stores, Publisher publisher, UploadRelay relay)
    {
        TimeProvider time = services.GetRequiredService<NetworkClock>().Underlying;
        SpoolSpace space = services.GetRequiredService<SpoolSpace>();
        BodyLimit limit = new(options.MaxBodySize ?? publisher.Parameters.MaxBlobSize, publisher.Parameters);
        UploadIntake intake = new(limit, space, Limiters.Create(options.Limits.Uploads), options.Limits.UploadSilence, time);
        TokenGate? gate = options.Tokens is { } tokens ? new TokenGate(tokens, time) : null;
        StoreGuard guard = new(services.GetRequiredService<ILogger<PublisherEndpoints>>());
        string name = GatewayName.Of(options.SpoolFolder);
        UploadForwarder? others = services.GetService<FindGateway>() is { } find
            ? new UploadForwarder(name, find, intake, services.GetService<TrustGateways>())
            : null;
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopped.Register(() => others?.Dispose());
        ResumableUploads uploads = new(Path.Combine(options.SpoolFolder, "uploads"), name, space, time);
        ResumableEndpoints resumable = new(publisher, intake, uploads, guard, gate, others);
        resumable.Map(routes, stores);
        new PublisherEndpoints(publisher, intake, guard, resumable, new UploadBatches(publisher, options.Limits.BatchWait, time), gate)
            .Map(routes, stores);
        new RelayEndpoints(relay, intake).Map(routes, stores);
        new KeeperEndpoints(services.GetService<IKeeperDesk>(), intake, guard).Map(routes);
    }
}

/// <summary>What the gateway's routes and the origins of sites share: one limit on reads, and one set of caches.</summary>
internal sealed record GatewayReaders(Blocklist? Blocked, Aggregator Aggregator, ReadGuard Guard, CollectionEndpoints Collections);

/// <summary>The memory and the turns for encoding. Publisher, relay and S3 share them, so the limits hold for the whole process.</summary>
/// <remarks>
/// <c>SerialUploader</c> leaves nothing to the background, so a series of large blobs holds the slivers of one at a time.
/// </remarks>
internal sealed record StoreResources(BlobUploader Uploader, BlobUploader SerialUploader, ConcurrencyLimiter Limiter)
{
    public static StoreResources Create(IServiceProvider services, GatewaySettings options)
    {
        TimeProvider time = services.GetRequiredService<NetworkClock>().Underlying;
        MemoryBudget memory = new(options.EncodeMemory, time) { WorkingBytes = Environment.ProcessorCount * (120L << 20) };
        BlobUploaderOptions usual = services.GetService<BlobUploaderOptions>() ?? new BlobUploaderOptions
        {
            BackgroundTimeout = TimeSpan.FromSeconds(30),
            WaitsForStoppedNodes = services.GetService<GatewayOptions>()?.Development is null,
        };
        return new StoreResources(
            CreateUploader(usual), CreateUploader(usual with { BackgroundTimeout = TimeSpan.Zero }),
            Limiters.Create(options.Limits.Stores, waiting: int.MaxValue));

        BlobUploader CreateUploader(BlobUploaderOptions settings) => new(
            services.GetRequiredService<StorageNodeClients>(), memory, services.GetRequiredService<BoundedWork>(), time, settings,
            verifier: services.GetRequiredService<LedgerFounding>().Signatures,
            meters: services.GetRequiredService<IMeterFactory>())
        {
            Known = services.GetRequiredService<BlobReader>().Known,
        };
    }
}
