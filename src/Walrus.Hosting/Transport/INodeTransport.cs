using Microsoft.AspNetCore.Hosting;
using Walrus.Client.StorageNodes;

namespace Walrus.Hosting.Transport;

/// <summary>
/// Determines how storage nodes listen and are reached: through sockets or in memory. It is the only abstraction in the data path, and the
/// point at which stopped nodes refuse connections and faults are injected.
/// </summary>
internal interface INodeTransport : IStorageNodeConnector
{
    /// <summary>Sets up the web server of a node's application before it is built.</summary>
    void Configure(IWebHostBuilder web, HostedNode node);

    /// <summary>Called when the node's application is running and reachable.</summary>
    void Opened(HostedNode node, IServiceProvider application);

    /// <summary>Called before the node's application stops. Requests are refused from then on.</summary>
    void Closing(HostedNode node);
}
