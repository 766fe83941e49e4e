using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Hosting.Transport.Memory;

/// <summary>Listeners that clients in the same process reach through memory, without system calls or copies of large requests.</summary>
/// <remarks>
/// Loopback sockets would take an eighth of an upload's CPU time, and copies through a pipe another eighth. A connector tries these
/// listeners first, and falls back to TCP. Both paths use the same HTTP server and client, so limits, timeouts, faults and metrics are the
/// same. Direct calls cannot replace the listeners, because every other request would then need TLS, and a public address that the machine
/// itself can reach.
/// </remarks>
internal sealed class MemoryListeners : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    private readonly ConcurrentDictionary<string, MemoryListener> _open = new(StringComparer.OrdinalIgnoreCase);

    /// <inheritdoc/>
    public bool CanBind(EndPoint endpoint) => endpoint is MemoryEndPoint;

    /// <inheritdoc/>
    /// <exception cref="AddressInUseException">Another listener has that address.</exception>
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        MemoryEndPoint place = (MemoryEndPoint)endpoint;
        MemoryListener listener = new(place, Remove);
        if (!_open.TryAdd(place.Authority, listener))
            throw new AddressInUseException($"{place} has a listener already.");
        return new(listener);
    }

    /// <summary>Connects to a listener in this process. Returns null if there is no listener at the address.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">The listener has stopped, or its backlog is full.</exception>
    public Stream? Connect(DnsEndPoint place) =>
        _open.TryGetValue($"{place.Host}:{place.Port}", out MemoryListener? listener) ? listener.Connect() : null;

    private void Remove(MemoryListener listener) => _open.TryRemove(new(listener.EndPoint.Authority, listener));
}
