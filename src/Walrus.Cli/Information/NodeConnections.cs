using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;

namespace Walrus.Cli.Information;

/// <summary>The connections to storage nodes for the duration of one command.</summary>
internal sealed class NodeConnections : IDisposable
{
    private readonly IStorageNodeConnector _connector;

    /// <param name="console">The console, which may supply an HTTP handler to use instead of sockets.</param>
    /// <param name="timeout">The timeout for a request to a node.</param>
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
