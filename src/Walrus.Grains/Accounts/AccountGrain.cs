using Orleans.Placement;
using Walrus.Grains.Contracts.Accounts;
using Walrus.Grains.Time;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Holds an account's nonce leases in memory. It activates at its first caller, so an account that one process uses costs no network call.
/// </summary>
[PreferLocalPlacement]
internal sealed class AccountGrain(NetworkClock clock) : Grain, IAccountGrain
{
    private readonly NonceLeases _leases = new(clock.Underlying);

    public Task<ulong> LeaseNonceAsync(ulong ledgerNonce) => Task.FromResult(_leases.Lease(ledgerNonce));

    public Task ReleaseNonceAsync(ulong nonce)
    {
        _leases.Release(nonce);
        return Task.CompletedTask;
    }
}

/// <summary>
/// The nonces of one account that are on their way to the ledger. The ledger accepts no gaps, so a lease expires: a process that dies with
/// a nonce must not block the transactions behind it.
/// </summary>
internal sealed class NonceLeases(TimeProvider time)
{
    /// <summary>Shorter than the orderer waits for a missing nonce, so the transactions that it then refuses find the gap free.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, long> _leasedAt = [];
    private ulong _ledgerNonce;

    /// <summary>Leases the lowest nonce that is neither used nor leased.</summary>
    public ulong Lease(ulong ledgerNonce)
    {
        lock (_lock)
        {
            _ledgerNonce = Math.Max(_ledgerNonce, ledgerNonce);
            long now = time.GetTimestamp();
            foreach ((ulong leased, long since) in _leasedAt)
            {
                if (leased < _ledgerNonce || time.GetElapsedTime(since, now) >= Duration)
                    _leasedAt.Remove(leased);
            }

            ulong nonce = _ledgerNonce;
            while (!_leasedAt.TryAdd(nonce, now))
                nonce++;
            return nonce;
        }
    }

    public void Release(ulong nonce)
    {
        lock (_lock)
            _leasedAt.Remove(nonce);
    }
}
