using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;

namespace Walrus.Cli.Information;

/// <summary>Connections to storage nodes for the length of one command.</summary>
internal sealed class NodeConnections : IDisposable
{
    private readonly IStorageNodeConnector _connector;

    /// <param name="console">Names another way than sockets, if there is one.</param>
    /// <param name="network">The nodes' network.</param>
    /// <param name="timeout">How long a node may take to answer.</param>
    public NodeConnections(CommandConsole console, LedgerInfo network, TimeSpan timeout)
    {
        _connector = console.Network is { } handler ? new OneHandler(handler) : new SocketNodeConnector(connectTimeout: timeout);
        Clients = new StorageNodeClients(
            _connector, Gateway.ParametersOf(network), console.Clock, new StorageNodeClientOptions { RequestTimeout = timeout });
    }

    public StorageNodeClients Clients { get; }

    /// <inheritdoc/>
    public void Dispose() => (_connector as IDisposable)?.Dispose();

    private sealed class OneHandler(HttpMessageHandler handler) : IStorageNodeConnector
    {
        public HttpMessageHandler HandlerFor(Uri nodeUrl) => handler;
    }
}
