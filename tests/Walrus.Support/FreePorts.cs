using System.Net;
using System.Net.Sockets;

namespace Walrus.Support;

/// <summary>
/// Allocates loopback ports for exclusive use. The ports are below the system's ephemeral range, and none is allocated twice. Test
/// processes run in parallel, so each one reserves a block of ports by listening on the first port of the block.
/// </summary>
internal static class FreePorts
{
    private const int BlockPorts = 200;

    // This range is also below the server's default ports.
    private const int FirstPort = 20_000, EndPort = 31_400;

    private static readonly Lock Gate = new();
    private static readonly List<Socket> Reservations = [];
    private static int s_next = FirstPort, s_blockEnd = FirstPort;

    /// <summary>Allocates consecutive ports and returns the first.</summary>
    public static int Take(int count = 1)
    {
        lock (Gate)
        {
            while (true)
            {
                if (s_next + count > s_blockEnd)
                    ReserveNextBlock();
                int first = s_next;
                s_next += count;
                if (s_next <= s_blockEnd && Enumerable.Range(first, count).All(IsFree))
                    return first;
            }
        }
    }

    private static void ReserveNextBlock()
    {
        for (int start = s_blockEnd; start < EndPort; start += BlockPorts)
        {
            if (TryOpen(start, listens: true) is not { } reservation)
                continue;
            Reservations.Add(reservation);
            s_next = start + 1;
            s_blockEnd = start + BlockPorts;
            return;
        }

        throw new InvalidOperationException($"No ports are left between {FirstPort} and {EndPort}.");
    }

    /// <summary>
    /// Checks a port by binding without listening. A new child process briefly inherits the socket, and an inherited listener would block
    /// the port.
    /// </summary>
    private static bool IsFree(int port)
    {
        using Socket? probe = TryOpen(port, listens: false);
        return probe is not null;
    }

    private static Socket? TryOpen(int port, bool listens)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            if (listens)
                socket.Listen();
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }
}

/// <summary>The ports of a server with up to ten nodes.</summary>
internal sealed record ServerPorts(int Gateway, int NodeBase)
{
    private const int NodePorts = 10;

    public static ServerPorts Find()
    {
        int first = FreePorts.Take(NodePorts + 1);
        return new ServerPorts(first, first + 1);
    }
}
