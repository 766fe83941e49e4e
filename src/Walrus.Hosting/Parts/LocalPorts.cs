using System.Net;
using System.Net.Sockets;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Parts;

/// <summary>Checks the availability of local ports.</summary>
internal static class LocalPorts
{
    /// <summary>Checks that a port is free before anything starts. The error names the option to change.</summary>
    /// <exception cref="OptionException">The port cannot be listened on.</exception>
    public static void RequireFree(IPEndPoint endpoint, string option, string? withoutAddress = null)
    {
        try
        {
            using TcpListener probe = new(endpoint);
            if (endpoint.Address.Equals(IPAddress.IPv6Any))
                probe.Server.DualMode = true;
            probe.Start();
        }
        catch (SocketException ex) when (ex.SocketErrorCode == SocketError.AddressNotAvailable)
        {
            // This may be temporary, because the network interface may not be up yet.
            throw new IOException(withoutAddress ?? $"{option}: this machine has no address {endpoint.Address}.", ex);
        }
        catch (SocketException exception)
        {
            throw new OptionException($"{option}: cannot listen on {endpoint}: {exception.Message}.");
        }
    }
}
