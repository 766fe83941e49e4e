namespace Walrus.Client.StorageNodes;

/// <summary>
/// Connects clients to storage nodes, over sockets or to the same HTTP endpoints in memory. Network faults are injected here.
/// </summary>
internal interface IStorageNodeConnector
{
    /// <summary>Gets the handler for the node at this base URL. The connector owns the handler, so callers must not dispose it.</summary>
    HttpMessageHandler HandlerFor(Uri nodeUrl);

    /// <summary>
    /// Gets the handler for a node with this network key, which is empty if the node has none. A connector that uses sockets must accept
    /// only a server that proves it holds the key. The default implementation is for connectors without sockets.
    /// </summary>
    HttpMessageHandler HandlerFor(Uri nodeUrl, ReadOnlyMemory<byte> networkKey) => HandlerFor(nodeUrl);
}
