using System.Net;
using System.Net.Sockets;
using Walrus.Core.Buffers;

namespace Walrus.Http;

/// <summary>
/// Limits the rate of costly work for each client address, so that one client cannot take what is meant for all. Work beyond the rate
/// waits for its turn, or is refused if that is too far away.
/// </summary>
/// <param name="burst">The cost that an idle client may incur at once.</param>
/// <param name="perSecond">The cost that it may incur in the long run.</param>
/// <param name="maxWait">The longest that work waits.</param>
/// <param name="time">The clock.</param>
internal sealed class ClientBudget(int burst, int perSecond, TimeSpan maxWait, TimeProvider time)
{
    private const int RememberedClients = 10_000;

    private readonly LruCache<IPAddress, Debt> _debts = new(RememberedClients);
    private readonly long _start = time.GetTimestamp();

    private sealed class Debt
    {
        public TimeSpan PaidAt { get; set; }
    }

    /// <summary>Whether the client is on this machine. It may be a proxy, whose one address stands for all its clients.</summary>
    public static bool IsLocal(IPAddress? client) => client is null || IPAddress.IsLoopback(client);

    /// <summary>Waits for the client's turn. Returns false, and charges nothing, if the wait would be too long.</summary>
    /// <param name="client">Its address; all clients without one count as one.</param>
    /// <param name="cost">The cost of its work.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async ValueTask<bool> TryPayAsync(IPAddress? client, int cost, CancellationToken cancellationToken)
    {
        if (Reserve(client, cost) is not { } wait)
            return false;
        if (wait > TimeSpan.Zero)
            await Task.Delay(wait, time, cancellationToken);
        return true;
    }

    /// <summary>One customer of an IPv6 provider has at least a whole /64.</summary>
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
