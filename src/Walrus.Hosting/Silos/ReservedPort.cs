using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;

namespace Walrus.Hosting.Silos;

/// <summary>
/// Reserves a free port for a silo. Orleans needs the port number seconds before it listens, so the port stays bound until then. Otherwise
/// the operating system could give it to another program.
/// </summary>
internal sealed class ReservedPort : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public ReservedPort()
    {
        _socket.Bind(new IPEndPoint(IPAddress.Any, 0));
        // Address reuse lets the silo bind this port too. If it were enabled before binding, Linux could choose another silo's port.
        _socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        Number = ((IPEndPoint)_socket.LocalEndPoint!).Port;
    }

    public int Number { get; }

    /// <summary>Reserves a port for this silo, and returns its number.</summary>
    public static int For(ISiloBuilder silo)
    {
        ReservedPort port = new();
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(_ => port);
        return port.Number;
    }

    /// <summary>Releases the reservation one lifecycle stage after the silo has started to listen.</summary>
    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(ReservedPort), ServiceLifecycleStage.RuntimeInitialize, _ =>
        {
            Dispose();
            return Task.CompletedTask;
        });

    public void Dispose() => _socket.Dispose();
}
