using Microsoft.AspNetCore.Http;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;

namespace Walrus.Node.Http;

/// <summary>A storage node that can list its slivers of a blob from its index, without reading them.</summary>
internal interface IListingNode
{
    /// <summary>
    /// Lists the blob's slivers in all shards, including shards that the node no longer owns. Damaged slivers are omitted once detected.
    /// </summary>
    SliverInventory ListSlivers(BlobId blob);
}

/// <summary>Serves the status of all slivers of a blob at once.</summary>
internal sealed class InventoryHandler(IListingNode node)
{
    public async Task GetAsync(HttpContext context) => await context.OctetsAsync(node.ListSlivers(context.Blob()).Bytes);
}
