namespace Walrus.Runtime.Accounts;

/// <summary>
/// Tracks the nonces of an account's in-flight transactions. Leases expire because the ledger accepts no gaps, and a process that dies
/// while holding a nonce must not block later transactions.
/// </summary>
internal sealed class NonceLeases(TimeProvider time)
{
    /// <summary>
    /// The lease duration. It is shorter than the orderer's wait for a missing nonce, so the nonce is free again when the rejected
    /// transactions are retried.
    /// </summary>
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
