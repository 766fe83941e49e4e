using System.Net;
using System.Net.Sockets;
using Walrus.Storage.Postgres;

namespace Walrus.Hosting.Clusters;

/// <summary>
/// Guesses the address at which other hosts reach this one. All hosts reach the database, so it uses the local address of that route.
/// </summary>
internal static class HostAddress
{
    // Connecting a datagram socket only chooses a route. Nothing is sent, so the port does not matter.
    private const int AnyPort = 5432;

    /// <param name="databaseHosts">
    /// The value of Host in a connection string: names, addresses or socket folders, with optional ports.
    /// </param>
    /// <exception cref="IOException">There is no route to any of the hosts.</exception>
    public static async Task<IPAddress> GuessAsync(string databaseHosts, CancellationToken cancellationToken)
    {
        SocketException? failure = null;
        IPAddress? loopback = null;
        foreach (string host in databaseHosts.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            try
            {
                IPAddress local = PostgresHosts.IsUnixSocket(host) ? IPAddress.Loopback : await FindRouteAsync(host, cancellationToken);
                if (!IPAddress.IsLoopback(local))
                    return local;
                // One of the database's hosts may be this machine, whose own name often resolves to loopback.
                loopback ??= local;
            }
            catch (SocketException exception)
            {
                failure = exception;
            }
        }

        return loopback ?? throw new IOException(
            $"--bind: cannot tell this machine's address from its route to {databaseHosts}. Give the address.", failure);
    }

    private static async Task<IPAddress> FindRouteAsync(string host, CancellationToken cancellationToken)
    {
        IPAddress database = await ResolveAsync(host, cancellationToken);
        using Socket probe = new(database.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        await probe.ConnectAsync(database, AnyPort, cancellationToken);
        return ((IPEndPoint)probe.LocalEndPoint!).Address;
    }

    private static async Task<IPAddress> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        if (IPEndPoint.TryParse(host, out IPEndPoint? literal))
            return literal.Address;
        IPAddress[] addresses = await Dns.GetHostAddressesAsync(host.Split(':')[0], cancellationToken);
        // All hosts must use the same address family, and IPv4 is more widely available.
        return addresses.MinBy(static address => address.AddressFamily) ?? throw new SocketException((int)SocketError.HostNotFound);
    }
}
