using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Hosting.Transport.Memory;

/// <summary>Accepts connections from clients in the same process for the web server.</summary>
/// <param name="place">The endpoint to listen on.</param>
/// <param name="closing">Called when the listener stops.</param>
internal sealed class MemoryListener(MemoryEndPoint place, Action<MemoryListener> closing) : IConnectionListener
{
    private const int MaxWaiting = 128;

    private readonly Channel<MemoryConnection> _waiting = Channel.CreateBounded<MemoryConnection>(MaxWaiting);

    /// <summary>The endpoint on which it listens.</summary>
    public MemoryEndPoint EndPoint => place;

    EndPoint IConnectionListener.EndPoint => place;

    /// <summary>Opens a connection, and returns the client's end.</summary>
    /// <exception cref="SocketException">The listener has stopped, or its backlog is full.</exception>
    public Stream Connect()
    {
        MemoryConnection connection = new(place);
        return _waiting.Writer.TryWrite(connection) ? connection.Client : throw new SocketException((int)SocketError.ConnectionRefused);
    }

    /// <inheritdoc/>
    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        while (await _waiting.Reader.WaitToReadAsync(cancellationToken))
        {
            if (_waiting.Reader.TryRead(out MemoryConnection? connection))
                return connection;
        }
        return null;
    }

    /// <summary>Stops accepting connections, and aborts those that are still queued.</summary>
    public async ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        closing(this);
        _waiting.Writer.TryComplete();
        while (_waiting.Reader.TryRead(out MemoryConnection? connection))
        {
            connection.Abort(new ConnectionAbortedException("The listener has stopped."));
            await connection.DisposeAsync();
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => UnbindAsync();
}
