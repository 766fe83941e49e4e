using Microsoft.AspNetCore.Http;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;

namespace Walrus.Node.Http;

/// <summary>A storage node that can tell which of a blob's slivers it stores. It uses its index, and reads no slivers.</summary>
internal interface IListingNode
{
    /// <summary>
    /// Lists the slivers that the node stores for a blob, even in shards that the node no longer owns. Omits slivers that are known to be
    /// damaged.
    /// </summary>
    SliverInventory ListSlivers(BlobId blob);
}

/// <summary>Reports in a single response which of a blob's slivers the node stores.</summary>
internal sealed class InventoryHandler(IListingNode node)
{
    public async Task GetAsync(HttpContext context) => await context.OctetsAsync(node.ListSlivers(context.Blob()).Bytes);
}
