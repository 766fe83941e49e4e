using System.Net;
using System.Net.Sockets;

namespace Walrus.Hosting.Transport.Memory;

/// <summary>
/// The address of an in-memory listener. It has the same host and port at which other processes reach the listener over TCP.
/// </summary>
internal sealed class MemoryEndPoint(string authority) : EndPoint
{
    /// <summary>The host and port.</summary>
    public string Authority => authority;

    /// <summary>Always unspecified, because this is not a network address.</summary>
    public override AddressFamily AddressFamily => AddressFamily.Unspecified;

    /// <inheritdoc/>
    public override string ToString() => $"{authority} (memory)";
}
