using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Walrus.ServiceDefaults;

/// <summary>Whose a socket of this machine is. Linux says it in <c>/proc/net/tcp</c>; other systems, and some containers, do not.</summary>
internal static class SocketOwners
{
    private const uint Root = 0;
    private const int UserColumn = 7;
    private const int InodeColumn = 9;

    private static readonly Lazy<uint?> Self = new(FindSelf, LazyThreadSafetyMode.PublicationOnly);

    /// <summary>Whether the system says it.</summary>
    public static bool AreKnown => Self.Value is not null;

    /// <summary>Whether the peer's socket belongs to this process's user or to root. True if the system does not report owners.</summary>
    /// <param name="other">Address and port of the other end.</param>
    /// <param name="here">Address and port of this end.</param>
    public static bool IsOwn(IPEndPoint other, IPEndPoint here) =>
        Self.Value is not { } self || (Find(other, here) is { } owner && (owner == self || owner == Root));

    /// <summary>
    /// The user that a line of the list names for a connection; null for another connection, or for one that has no owner left.
    /// </summary>
    public static uint? Read(string line, string ends)
    {
        if (!line.Contains(ends, StringComparison.Ordinal))
            return null;
        string[] columns = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        // A closed socket that the system has yet to forget is listed with inode 0, as if it were root's.
        return columns[InodeColumn] == "0" ? null : uint.Parse(columns[UserColumn], CultureInfo.InvariantCulture);
    }

    /// <summary>Both ends as the list has them: bytes of the address in words of the machine, then the port.</summary>
    public static string Write(IPEndPoint local, IPEndPoint remote, bool isLong) => $" {Write(local, isLong)} {Write(remote, isLong)} ";

    private static string Write(IPEndPoint end, bool isLong)
    {
        byte[] address = (isLong ? end.Address.MapToIPv6() : end.Address.MapToIPv4()).GetAddressBytes();
        return $"{string.Concat(MemoryMarshal.Cast<byte, uint>(address).ToArray().Select(static word => $"{word:X8}"))}:{end.Port:X4}";
    }

    // The system returns the lists in pieces, so a line can be missed while other sockets open and close. A second read finds it.
    private static uint? Find(IPEndPoint local, IPEndPoint remote) => FindOnce(local, remote) ?? FindOnce(local, remote);

    // A client may reach an IPv4 address through a socket of IPv6, as Java does.
    private static uint? FindOnce(IPEndPoint local, IPEndPoint remote) =>
        Find("/proc/net/tcp", Write(local, remote, isLong: false)) ?? Find("/proc/net/tcp6", Write(local, remote, isLong: true));

    private static uint? Find(string list, string ends) =>
        File.Exists(list) ? File.ReadLines(list).Select(line => Read(line, ends)).FirstOrDefault(static owner => owner is not null) : null;

    /// <summary>The user of this process, as the list names it for a connection of its own.</summary>
    private static uint? FindSelf()
    {
        using TcpListener listener = new(IPAddress.Loopback, port: 0);
        listener.Start();
        using TcpClient client = new();
        client.Connect((IPEndPoint)listener.LocalEndpoint);
        return Find((IPEndPoint)client.Client.LocalEndPoint!, (IPEndPoint)client.Client.RemoteEndPoint!);
    }
}
