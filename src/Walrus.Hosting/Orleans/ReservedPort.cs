using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;

namespace Walrus.Hosting;

/// <summary>
/// A port that the system chose for a silo. Orleans needs the number seconds before it listens, and the system would give a released
/// port to the next program that asks. So the port stays bound until the silo listens on it.
/// </summary>
internal sealed class ReservedPort : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public ReservedPort()
    {
        _socket.Bind(new IPEndPoint(IPAddress.Any, 0));
        // This lets the silo bind as well. If it were set first, Linux could choose the port of another silo.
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

    /// <summary>The silo starts to listen one stage earlier.</summary>
    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(ReservedPort), ServiceLifecycleStage.RuntimeInitialize, _ =>
        {
            Dispose();
            return Task.CompletedTask;
        });

    public void Dispose() => _socket.Dispose();
}
