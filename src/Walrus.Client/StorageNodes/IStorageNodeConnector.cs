namespace Walrus.Client.StorageNodes;

/// <summary>
/// The seam between clients and storage nodes: sockets, or the same HTTP endpoints in memory. Network faults are injected here.
/// </summary>
public interface IStorageNodeConnector
{
    /// <summary>The handler for requests to the node at this base URL. It stays the connector's own: callers do not dispose it.</summary>
    HttpMessageHandler HandlerFor(Uri nodeUrl);

    /// <summary>
    /// The handler for a node with this network key, which is empty if the node has none. A connector that uses sockets must accept
    /// only a server that proves the key; the default suits those that do not.
    /// </summary>
    HttpMessageHandler HandlerFor(Uri nodeUrl, ReadOnlyMemory<byte> networkKey) => HandlerFor(nodeUrl);
}
