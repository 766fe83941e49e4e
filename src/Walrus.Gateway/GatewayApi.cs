using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Health;
using Walrus.Gateway.Administration;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Authentication;
using Walrus.Gateway.Batching;
using Walrus.Gateway.Blobs;
using Walrus.Gateway.Blobs.Storing;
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
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Http.OpenApi;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Notifying;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.ServiceDefaults;
using Walrus.Storage.Spooling;

namespace Walrus.Gateway;

/// <summary>
/// Maps the gateway's routes: publisher, aggregator, ledger API and, where they are allowed, the admin API and the development controls.
/// </summary>
internal static class GatewayApi
{
    /// <summary>Handles requests to the origins of collections and sites, bypassing all routes. Call this before routing.</summary>
    internal static void UseSiteOrigins(this IApplicationBuilder application, GatewayReaders readers, TimeSpan retryAfter) =>
        application.MapWhen(readers.Collections.IsForOrigin, origin => origin
            .UseSiteCors().UseRetryAdvice(retryAfter).UseErrorAdvice().UseUnforeseenErrors()
            .Run(readers.Collections.CreateOriginHandler()));

    internal static GatewayReaders CreateReaders(IServiceProvider services)
    {
        GatewaySettings settings = services.GetRequiredService<GatewaySettings>();
        BlobServices blobs = services.GetRequiredService<BlobServices>();
        RequestTally reads = new(
            services.GetRequiredService<IMeterFactory>(), "walrus.reads", "{read}", "Requests to read a blob, by result.");
        ReadGuard guard = ActivatorUtilities.CreateInstance<ReadGuard>(services, reads);
        return new GatewayReaders(
            blobs, guard, ActivatorUtilities.CreateInstance<CollectionEndpoints>(services, blobs, guard, settings.Sites));
    }

    /// <summary>Maps the routes using <paramref name="services"/>. The replica must already have read the genesis.</summary>
    public static void MapWalrusGateway(this IEndpointRouteBuilder routes, IServiceProvider services, GatewayReaders readers)
    {
        GatewaySettings settings = services.GetRequiredService<GatewaySettings>();
        GatewayParts parts = services.GetRequiredService<GatewayParts>();
        Aggregator aggregator = readers.Blobs.Aggregator;
        MapStores(routes, services, parts.SpoolFolder, readers.Blobs.Publishers);
        AggregatorEndpoints.Map(routes, aggregator, services.GetRequiredService<ReadPayments>(), readers.Guard, settings.Reading);
        readers.Collections.Map(routes);
        new BlockedCollectionEndpoint(readers.Blobs).Map(routes, readers.Guard);
        MapHoldings(routes, services);
        ActivatorUtilities.CreateInstance<EvmProofEndpoints>(services, readers.Collections.Opened, readers.Guard).Map(routes);
        ActivatorUtilities.CreateInstance<ReadProofEndpoint>(services, aggregator, readers.Guard).Map(routes);
        routes.MapLedgerApi(services);
        routes.MapApiPage(GatewayDocument.Create);
        if (parts.Development is { } account)
            ActivatorUtilities.CreateInstance<DevelopmentEndpoints>(services, account).Map(routes);
        if (parts.AdminToken is { } token)
            ActivatorUtilities.CreateInstance<AdminEndpoints>(services, token).Map(routes);
        if (services.GetService<INodeAdministration>() is { } nodes)
            new RehearsalEndpoint(nodes, parts.AdminToken).Map(routes);
        new NotifyEndpoint(services.GetService<MessageSender>(), parts.AdminToken).Map(routes);
    }

    private static void MapHoldings(IEndpointRouteBuilder routes, IServiceProvider services)
    {
        UnreadableBlobs probe = ActivatorUtilities.CreateInstance<UnreadableBlobs>(services);
        ProbeBudget budget = new(services.GetRequiredService<NetworkClock>().Underlying);

        // Alert only if blob probes are skipped for a while. Probes are rate-limited, and any client can briefly reach the limit with a few
        // requests.
        services.GetService<HealthRegistry>()?.Watch(Problems.ProbesSkipped, budget.FindProblem);
        ActivatorUtilities.CreateInstance<HoldingEndpoints>(services, probe, budget).Map(routes);
    }

    /// <summary>Maps all routes that accept uploads.</summary>
    private static void MapStores(IEndpointRouteBuilder routes, IServiceProvider services, string spoolFolder, Publishers publishers)
    {
        GatewaySettings settings = services.GetRequiredService<GatewaySettings>();
        Publisher publisher = publishers.For(services.GetRequiredService<ProcessAccount>().Account, settings.BurnsAfterStore);
        RequestTally tally = new(
            services.GetRequiredService<IMeterFactory>(), "walrus.stores", "{store}", "Requests to store a blob, by result.");
        StoreRoutes stores = new(tally, services.GetRequiredService<ICommitLog>());
        TimeProvider time = services.GetRequiredService<NetworkClock>().Underlying;
        SpoolSpace space = services.GetRequiredService<SpoolSpace>();
        BodyLimit limit = new(settings.MaxBodySize ?? publisher.Parameters.MaxBlobSize, publisher.Parameters);
        UploadIntake intake = new(limit, space, Limiters.Create(settings.Limits.Uploads), settings.Limits.UploadSilence, time);
        TokenSpending spending = ActivatorUtilities.CreateInstance<TokenSpending>(services, time);
        TokenGate gate = new(settings, time, spending) { FindDashboard = services.GetService<FindDashboard>() };
        StoreGuard guard = new(services.GetRequiredService<ILogger<PublisherEndpoints>>());
        string name = GatewayName.Of(spoolFolder);
        UploadForwarder? others = services.GetService<FindGateway>() is { } find
            ? new UploadForwarder(name, find, intake, services.GetService<TrustGateways>())
            : null;
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopped.Register(() => others?.Dispose());
        ResumableUploads uploads = new(Path.Combine(spoolFolder, "uploads"), name, space, time);
        ResumableEndpoints resumable = new(publisher, intake, uploads, guard, gate, others);
        resumable.Map(routes, stores);
        new PublisherEndpoints(publisher, intake, guard, resumable, new UploadBatches(publisher, settings.Limits.BatchWait, time), gate)
            .Map(routes, stores);
        new RelayEndpoints(publishers.CreateRelay(), intake).Map(routes, stores);
        new KeeperEndpoints(services.GetService<IKeeperService>(), intake, guard).Map(routes);
    }
}

/// <summary>The read limit and caches that are shared by the gateway's routes and the origins of sites.</summary>
internal sealed record GatewayReaders(BlobServices Blobs, ReadGuard Guard, CollectionEndpoints Collections);
