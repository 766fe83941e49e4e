using Orleans.Placement;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;

namespace Walrus.Grains.Accounts;

/// <summary>
/// Holds an account's nonce leases in memory. The grain activates on its first caller's silo, so an account that only one process uses
/// needs no network calls.
/// </summary>
[PreferLocalPlacement]
[WalrusGrain("account")]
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
