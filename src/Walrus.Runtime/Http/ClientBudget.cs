using System.Net;
using System.Net.Sockets;
using Walrus.Core.Buffers;

namespace Walrus.Runtime.Http;

/// <summary>
/// Limits the rate of expensive work for each client address, so that one client cannot starve the others. Work that exceeds the rate is
/// delayed, or rejected if the delay would be too long.
/// </summary>
/// <param name="burst">The cost that an idle client may incur at once.</param>
/// <param name="perSecond">The sustained cost that a client may incur per second.</param>
/// <param name="maxWait">The maximum delay.</param>
internal sealed class ClientBudget(int burst, int perSecond, TimeSpan maxWait, TimeProvider time)
{
    private const int RememberedClients = 10_000;

    private readonly LruCache<IPAddress, Debt> _debts = new(RememberedClients);
    private readonly long _start = time.GetTimestamp();

    private sealed class Debt
    {
        public TimeSpan PaidAt { get; set; }
    }

    /// <summary>Whether the client is on this machine. A local client may be a proxy, whose address is shared by all its clients.</summary>
    public static bool IsLocal(IPAddress? client) => client is null || IPAddress.IsLoopback(client);

    /// <summary>
    /// Waits until the client's budget covers the cost. Returns false, and charges nothing, if the wait would be too long. All clients
    /// without an address share one budget.
    /// </summary>
    public async ValueTask<bool> TryPayAsync(IPAddress? client, int cost, CancellationToken cancellationToken)
    {
        if (Reserve(client, cost) is not { } wait)
            return false;
        if (wait > TimeSpan.Zero)
            await Task.Delay(wait, time, cancellationToken);
        return true;
    }

    /// <summary>Groups IPv6 addresses by /64 prefix, because a single customer has at least a whole /64.</summary>
    private static IPAddress NetworkOf(IPAddress? client) => client switch
    {
        null => IPAddress.None,
        { IsIPv4MappedToIPv6: true } => client.MapToIPv4(),
        { AddressFamily: AddressFamily.InterNetworkV6 } => new IPAddress([.. client.GetAddressBytes()[..8], .. new byte[8]]),
        _ => client,
    };

    private TimeSpan? Reserve(IPAddress? client, int cost)
    {
        Debt debt = _debts.GetOrAdd(NetworkOf(client), new Debt(), 1);
        lock (debt)
        {
            TimeSpan now = time.GetElapsedTime(_start);
            TimeSpan paidAt = (debt.PaidAt > now ? debt.PaidAt : now) + TimeToPay(cost);
            TimeSpan wait = paidAt - now - TimeToPay(burst);
            if (wait > maxWait)
                return null;
            debt.PaidAt = paidAt;
            return wait;
        }
    }

    private TimeSpan TimeToPay(int cost) => TimeSpan.FromSeconds(cost) / perSecond;
}
