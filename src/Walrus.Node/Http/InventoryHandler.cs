using Microsoft.AspNetCore.Http;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;

namespace Walrus.Node.Http;

/// <summary>A storage node that can list its slivers of a blob from its index, without reading them.</summary>
internal interface IListingNode
{
    /// <summary>Lists the slivers in any shard, including former ones. It omits the slivers that were found to be damaged.</summary>
    SliverInventory ListSlivers(BlobId blob);
}

/// <summary>Serves the status of all slivers of a blob at once.</summary>
internal sealed class InventoryHandler(IListingNode node)
{
    public async Task GetAsync(HttpContext context) => await context.OctetsAsync(node.ListSlivers(context.Blob()).Bytes);
}
