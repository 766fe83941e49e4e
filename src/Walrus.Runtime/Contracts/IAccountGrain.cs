namespace Walrus.Runtime.Contracts;

/// <summary>
/// Allocates an account's nonces to all processes that sign with it. The grain key is the address as a string. The grain only prevents
/// collisions; the ledger decides which transaction gets a nonce.
/// </summary>
[Alias("walrus.account"), GrainInterfaceType("walrus.account")]
internal interface IAccountGrain : IGrainWithStringKey
{
    /// <summary>Leases the lowest free nonce. A nonce that the ledger has used does not need to be released.</summary>
    /// <param name="ledgerNonce">The account's next nonce on the caller's copy of the ledger.</param>
    [Alias("lease"), ResponseTimeout("00:00:04")]
    Task<ulong> LeaseNonceAsync(ulong ledgerNonce);

    /// <summary>Releases an unused nonce, so that the next transaction fills the gap.</summary>
    [Alias("release"), ResponseTimeout("00:00:04")]
    Task ReleaseNonceAsync(ulong nonce);
}
