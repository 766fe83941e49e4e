using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Npgsql;
using Npgsql.Internal;

namespace Walrus.Storage.Postgres.Failover;

/// <summary>
/// The socket of a session. Npgsql has no public way to end a statement without the server's help: its cancellation opens another
/// connection, and blocks a thread until that times out. A frozen server's kernel also keeps answering TCP's keepalives.
/// </summary>
/// <remarks>
/// This class reads two private members of Npgsql. A test fails if a new version renames them.
/// </remarks>
internal sealed class SessionSocket(NpgsqlConnection open)
{
    private readonly Socket _socket = SocketOf(ConnectorOf(open));

    public bool IsClosed => _socket.SafeHandle.IsClosed;

    /// <summary>Makes the session's running or next statement fail, as if the server had closed the connection.</summary>
    public void Cut()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception ex) when (ex is SocketException or ObjectDisposedException)
        {
            // The session has ended already.
        }
    }

#pragma warning disable NPG9001 // PostgresFailoverTests fails if another version of Npgsql renames these members.
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Connector")]
    private static extern NpgsqlConnector ConnectorOf(NpgsqlConnection connection);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_socket")]
    private static extern ref Socket SocketOf(NpgsqlConnector connector);
#pragma warning restore NPG9001
}
