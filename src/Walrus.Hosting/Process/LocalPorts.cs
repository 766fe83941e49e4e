using System.Net;
using System.Net.Sockets;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Process;

/// <summary>Ports of this machine.</summary>
internal static class LocalPorts
{
    /// <summary>Says which option to change when a port is taken, before anything else has started.</summary>
    /// <exception cref="OptionException">The port cannot be listened on.</exception>
    public static void RequireFree(IPEndPoint endpoint, string option)
    {
        try
        {
            using TcpListener probe = new(endpoint);
            probe.Start();
        }
        catch (SocketException missing) when (missing.SocketErrorCode == SocketError.AddressNotAvailable)
        {
            // A network that is not up yet brings it.
            throw new IOException($"{option}: this machine has no address {endpoint.Address}.", missing);
        }
        catch (SocketException taken)
        {
            throw new OptionException($"{option}: cannot listen on {endpoint}: {taken.Message}.");
        }
    }
}
