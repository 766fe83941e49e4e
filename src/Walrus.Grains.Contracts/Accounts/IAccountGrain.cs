namespace Walrus.Grains.Contracts.Accounts;

/// <summary>
/// Hands out the nonces of one account to all processes that sign with it; the key is the address's text form. It only prevents
/// collisions: the ledger decides which transaction gets a nonce.
/// </summary>
[Alias("walrus.account")]
public interface IAccountGrain : IGrainWithStringKey
{
    /// <summary>Leases the lowest free nonce. A nonce that the ledger has used needs no further call.</summary>
    /// <param name="ledgerNonce">The account's next nonce on the caller's copy of the ledger.</param>
    [Alias("lease"), ResponseTimeout("00:00:04")]
    Task<ulong> LeaseNonceAsync(ulong ledgerNonce);

    /// <summary>Frees a nonce that was not used, so that the next transaction closes the gap.</summary>
    [Alias("release"), ResponseTimeout("00:00:04")]
    Task ReleaseNonceAsync(ulong nonce);
}
