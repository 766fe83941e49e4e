using System.Net;
using System.Net.Sockets;

namespace Walrus.Client.Http;

/// <summary>
/// Connects to a host by trying its addresses in parallel, as RFC 8305 describes. <see cref="Socket"/> tries them one after another, so an
/// address that does not respond would delay the others for minutes.
/// </summary>
internal static class TcpConnector
{
    private const int SecondsOfSilence = 30;
    private const int SecondsBetweenProbes = 10;
    private const int Probes = 3;

    // How long to wait for a connection attempt before trying the next address in parallel.
    private static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(250);

    public static async ValueTask<Stream> ConnectAsync(DnsEndPoint host, CancellationToken cancellationToken)
    {
        IPAddress[] addresses = await Dns.GetHostAddressesAsync(host.Host, cancellationToken).ConfigureAwait(false);
        IPEndPoint[] endpoints = [.. AlternateFamilies(addresses).Select(address => new IPEndPoint(address, host.Port))];
        Socket socket = await ConnectToAnyAsync(endpoints, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        return new NetworkStream(socket, ownsSocket: true);
    }

    /// <summary>Alternates between IPv6 and IPv4, starting with the resolver's first choice.</summary>
    public static IEnumerable<IPAddress> AlternateFamilies(IPAddress[] addresses) =>
        from family in addresses.GroupBy(static address => address.AddressFamily)
        from entry in family.Index()
        orderby entry.Index
        select entry.Item;

    /// <summary>
    /// Returns the first connection that succeeds. Each further attempt starts after a short delay, or as soon as an earlier attempt fails.
    /// </summary>
    public static async Task<Socket> ConnectToAnyAsync(IPEndPoint[] endpoints, TimeProvider time, CancellationToken cancellationToken)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Queue<IPEndPoint> untried = new(endpoints);
        List<Task<Socket>> attempts = [];
        SocketException? failure = null;
        try
        {
            while (untried.Count + attempts.Count > 0)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (untried.TryDequeue(out IPEndPoint? next))
                    attempts.Add(ConnectToOneAsync(next, race.Token));
                Task[] delay = untried.Count > 0 ? [Task.Delay(AttemptDelay, time, race.Token)] : [];
                if (await Task.WhenAny([.. attempts, .. delay]).ConfigureAwait(false) is not Task<Socket> finished)
                    continue;

                attempts.Remove(finished);
                if (finished.Exception?.InnerException is not SocketException error)
                    return await finished.ConfigureAwait(false);

                // Prefer to report "connection refused", because it shows that the host is reachable.
                failure = failure?.SocketErrorCode == SocketError.ConnectionRefused ? failure : error;
            }

            throw failure ?? new SocketException((int)SocketError.HostNotFound);
        }
        finally
        {
            await race.CancelAsync().ConfigureAwait(false);
            await CloseAsync(attempts).ConfigureAwait(false);
        }
    }

    private static async Task CloseAsync(List<Task<Socket>> attempts)
    {
        foreach (Task<Socket> attempt in attempts)
        {
            await ((Task)attempt).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (attempt.IsCompletedSuccessfully)
                (await attempt.ConfigureAwait(false)).Dispose();
        }
    }

    private static async Task<Socket> ConnectToOneAsync(IPEndPoint endpoint, CancellationToken cancellationToken)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            if (endpoint.AddressFamily == AddressFamily.InterNetworkV6 && !Socket.OSSupportsIPv6)
                throw new SocketException((int)SocketError.AddressFamilyNotSupported);
            KeepAlive(socket);
            await socket.ConnectAsync(endpoint, cancellationToken).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Enables TCP keep-alive to detect a dead peer, because uploads have no timeout.</summary>
    private static void KeepAlive(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, SecondsOfSilence);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, SecondsBetweenProbes);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        }
        catch (SocketException ex) when (ex.SocketErrorCode == SocketError.ProtocolOption)
        {
            // Wine and old versions of Windows lack these options, so their default times apply.
        }
    }
}
