using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Walrus.Client.Buffers;
using Walrus.Client.Watching;

namespace Walrus.Node.Http;

/// <summary>The routes of the storage-node HTTP API.</summary>
internal static class StorageNodeEndpoints
{
    private static readonly string[] Reading = [HttpMethods.Get, HttpMethods.Head];
    private static readonly string[] Writing = [HttpMethods.Put];
    private static readonly string[] Asking = [HttpMethods.Post];

    /// <summary>
    /// Maps the API of one node. Metrics identify the routes by their templates. The system clock is used unless the services provide a
    /// clock.
    /// </summary>
    /// <param name="routes">The builder to add the routes to.</param>
    /// <param name="node">The node that handles the requests.</param>
    /// <param name="options">The API's limits. The defaults are suitable for a node on a public network.</param>
    public static IEndpointRouteBuilder MapStorageNodeApi(
        this IEndpointRouteBuilder routes, IStorageNode node, StorageNodeApiOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(routes);
        ArgumentNullException.ThrowIfNull(node);
        options ??= new StorageNodeApiOptions();
        TimeProvider time = routes.ServiceProvider.GetService<TimeProvider>() ?? TimeProvider.System;
        RefusalGuard guard = new(routes.ServiceProvider.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(StorageNodeEndpoints)));
        RequestBodies bodies = new(new MemoryBudget(options.BodyMemory, time), options.BodyMemoryWait);
        MetadataHandlers metadata = new(node, bodies);
        SliverHandlers slivers = new(node, bodies);
        ConfirmationHandlers confirmations = new(node, options);
        StatusHandlers status = new(node);
        SymbolHandlers symbols = new(node, new RequestSlots(options.SymbolRequests));
        InconsistencyHandlers inconsistencies = new(node, bodies, new RequestSlots(options.ProofRequests));
        MigrationHandlers migration = new(node, bodies, new RequestSlots(options.SyncRequests));

        void Map(string pattern, string[] methods, RequestDelegate handler, string operation) =>
            routes.MapMethods(pattern, methods, Name($"{operation} at node", guard.Around(handler)));
        Map("/v1/blobs/{blob_id}/metadata", Reading, metadata.GetAsync, "read metadata");
        Map("/v1/blobs/{blob_id}/metadata", Writing, metadata.PutAsync, "store metadata");
        Map("/v1/blobs/{blob_id}/metadata/status", Reading, metadata.StatusAsync, "check metadata");
        Map("/v1/blobs/{blob_id}/slivers/{sliver_pair_index}/{sliver_type}", Reading, slivers.GetAsync, "read sliver");
        Map("/v1/blobs/{blob_id}/slivers/{sliver_pair_index}/{sliver_type}", Writing, slivers.PutAsync, "store sliver");
        Map("/v1/blobs/{blob_id}/slivers/{sliver_pair_index}/{sliver_type}/status", Reading, slivers.StatusAsync, "check sliver");
        Map("/v1/blobs/{blob_id}/confirmation/permanent", Reading, confirmations.PermanentAsync, "confirm");
        Map("/v1/blobs/{blob_id}/confirmation/deletable/{object_id}", Reading, confirmations.DeletableAsync, "confirm");
        Map("/v1/blobs/{blob_id}/status", Reading, status.BlobAsync, "check blob");
        Map("/v1/blobs/{blob_id}/recoverySymbols", Reading, symbols.RecoveryAsync, "read recovery symbols");
        Map("/v1/blobs/{blob_id}/decodingSymbols", Reading, symbols.DecodingAsync, "read decoding symbols");
        Map("/v1/blobs/{blob_id}/inconsistencyProof/{sliver_type}", Asking, inconsistencies.JudgeAsync, "judge inconsistency");
        Map("/v1/migrate/sync_shard", Asking, migration.SyncShardAsync, "read shard");
        Map("/v1/health", Reading, status.HealthAsync, "check health");
        if (node is IBundleNode bundling)
        {
            BundleHandlers bundles = new(bundling, bodies);
            Map("/v1/blobs/{blob_id}/slivers/bundle", Reading, bundles.GetAsync, "read slivers");
            Map("/v1/blobs/{blob_id}/slivers/bundle", Writing, bundles.PutAsync, "store");
            Map("/v1/blobs/{blob_id}/slivers/symbols", Reading, bundles.GetSymbolsAsync, "read symbols");
        }

        if (node is IShareNode sharing)
            Map("/v1/blobs/{blob_id}/slivers/share", Writing, new ShareHandler(sharing, bodies).PutAsync, "store");
        if (node is IListingNode listing)
            Map("/v1/blobs/{blob_id}/slivers/status", Reading, new InventoryHandler(listing).GetAsync, "check slivers");
        return routes;
    }

    private static RequestDelegate Name(string operation, RequestDelegate handler) => http =>
    {
        Spans.NameRequest(operation);
        return handler(http);
    };
}
