using System.Net;
using Microsoft.AspNetCore.Connections;
using Walrus.Http;

namespace Walrus.Hosting.Transport;

/// <summary>
/// Paces the TLS handshakes of each address at a node. The client chooses the curve, so one costs the node up to ten milliseconds, and a
/// stranger could otherwise take the processors that the node needs to vote.
/// </summary>
internal sealed class HandshakeLimit(TimeProvider time)
{
    /// <summary>More connections than several gateways behind one address open at their start.</summary>
    public const int Burst = 128;

    public const int PerSecond = 10;

    /// <summary>Less than a peer waits for its handshake.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(3);

    private readonly ClientBudget _budget = new(Burst, PerSecond, MaxWait, time);

    public ConnectionDelegate Guard(ConnectionDelegate next) => async connection =>
    {
        IPAddress? client = (connection.RemoteEndPoint as IPEndPoint)?.Address;
        if (ClientBudget.IsLocal(client) || await _budget.TryPayAsync(client, cost: 1, CancellationToken.None))
            await next(connection);
        else
            connection.Abort(new ConnectionAbortedException("This address opens too many connections."));
    };
}
