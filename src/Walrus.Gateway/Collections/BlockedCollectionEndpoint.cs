using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Collections;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Blobs;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Collections;

/// <summary>
/// Lists the blobs of a collection whose root is on the blocklist. The operator needs this list to block the collection's packs, and the
/// owner needs it to delete a collection without breaking another that shares its blobs.
/// </summary>
internal sealed class BlockedCollectionEndpoint(BlobServices blobs)
{
    private const int IdsPerWrite = 256;

    public void Map(IEndpointRouteBuilder routes, ReadGuard guard) =>
        routes.MapMethods("/v1/blocked-collections/{collection_id}", [HttpMethods.Get, HttpMethods.Head], guard.Around(ListAsync));

    private async Task ListAsync(HttpContext http, IDisposable pass)
    {
        BlobId id = http.BlobId("collection_id");
        CancellationToken aborted = http.RequestAborted;
        if (blobs.Blocklist?.Contains(id) != true)
        {
            // Opening the collection throws a more specific error if it has expired or is denied network-wide.
            await blobs.Collections.OpenAsync(id, aborted);
            throw new RefusalException(ErrorStatus.NotFound, "NOT_BLOCKED", $"the collection {id} is not on this gateway's blocklist");
        }

        Manifest collection = await blobs.UnfilteredCollections.OpenAsync(id, aborted);
        http.Response.ContentType = WalrusJson.MediaType;
        http.Response.Headers.CacheControl = "no-store";
        pass.Dispose();
        if (HttpMethods.IsHead(http.Request.Method))
            return;

        // A root can list 460,000 blobs, so the response is streamed.
        await http.Response.WriteAsync("{\"blobs\":[", aborted);
        foreach (ListedBlob[] some in collection.Root.Blobs.Chunk(IdsPerWrite))
            await http.Response.WriteAsync(string.Concat(some.Select(static blob => $"\"{blob.Id}\",")), aborted);
        await http.Response.WriteAsync($"\"{id}\"]}}", aborted);
    }
}
