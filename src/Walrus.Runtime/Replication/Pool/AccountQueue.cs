using Walrus.Consensus.Committees;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Contracts;

namespace Walrus.Runtime.Replication.Pool;

/// <summary>One account's transactions in the pool, one for each nonce.</summary>
internal sealed class AccountQueue
{
    private readonly Dictionary<ulong, PoolEntry> _byNonce = [];
    private ulong _balance;
    private ulong _firstGap;

    /// <summary>The next nonce that the ledger expects.</summary>
    public ulong NextNonce { get; private set; }

    /// <summary>The time when a forwarded transaction last competed for a nonce that another transaction already had.</summary>
    public long? ContestedAt { get; set; }

    /// <summary>The number of transactions that are waiting for a missing earlier nonce.</summary>
    public int Early => _byNonce.Count - (int)(_firstGap - NextNonce);

    public bool IsEarly(ulong nonce) => nonce > _firstGap;

    public PoolEntry? Find(ulong nonce) => _byNonce.GetValueOrDefault(nonce);

    public bool Holds(PoolEntry entry) => Find(entry.Nonce) == entry;

    public void Follow(Walrus.Ledger.Accounts.Account? account)
    {
        _balance = account?.Balance ?? 0;
        if (account is null || account.Nonce == NextNonce)
            return;
        NextNonce = account.Nonce;
        foreach (ulong used in _byNonce.Keys.Where(nonce => nonce < NextNonce))
            _byNonce.Remove(used);
        _firstGap = Math.Max(_firstGap, NextNonce);
        SkipToGap();
    }

    /// <summary>Stores the entry under its nonce, replacing any previous entry.</summary>
    public void Put(PoolEntry entry)
    {
        _byNonce[entry.Nonce] = entry;
        SkipToGap();
    }

    public void Remove(PoolEntry entry)
    {
        if (!Holds(entry))
            return;
        _byNonce.Remove(entry.Nonce);
        _firstGap = Math.Min(_firstGap, entry.Nonce);
    }

    /// <summary>
    /// Returns the transactions that the next block could include, in order. It stops at the first one that is missing, stuck or not
    /// covered by the balance.
    /// </summary>
    public IEnumerable<PoolEntry> Ready()
    {
        ulong left = _balance;
        for (ulong nonce = NextNonce; nonce < _firstGap; nonce++)
        {
            PoolEntry entry = _byNonce[nonce];
            ulong fee = entry.Bid.Lane == Lane.Paid ? entry.Bid.Fee : 0;
            if (entry.IsStuck || entry.IsFenced || fee > left)
                yield break;
            left -= fee;
            yield return entry;
        }
    }

    private void SkipToGap()
    {
        while (_byNonce.ContainsKey(_firstGap))
            _firstGap++;
    }
}

/// <summary>A transaction in the pool. Times are timestamps of the steady clock.</summary>
internal sealed class PoolEntry(SignedTransaction signed, long arrived)
{
    public SignedTransaction Signed => signed;

    public long Arrived => arrived;

    public ulong Nonce => signed.Transaction.Nonce;

    /// <summary>The resources that the transaction would use, and the fee that it would pay, in the next block.</summary>
    public Bid Bid { get; set; }

    /// <summary>The maximum price that the transaction pays for one unit.</summary>
    public ulong Price => Bid.MaxFee / Math.Max(Bid.Units, 1);

    /// <summary>
    /// Whether the transaction is a protocol duty that would currently fail. It may succeed after a block that this process has not
    /// received yet.
    /// </summary>
    public bool IsFailingDuty { get; set; }

    /// <summary>Whether the next block would exclude the transaction even if its nonce is next.</summary>
    public bool IsStuck => Bid.IsUnderpriced || IsFailingDuty;

    /// <summary>Whether the transaction is a member's nonce or answer in a storage challenge.</summary>
    public bool IsChallengeStep { get; init; }

    /// <summary>The reply that the senders are waiting for, or null if another process forwarded the transaction.</summary>
    public TaskCompletionSource<SubmissionReply>? Reply { get; set; }

    public PaymentFence? Fence { get; set; }

    public bool HasPassed { get; set; }

    /// <summary>Whether the transaction has a payment fence that it has not passed yet.</summary>
    public bool IsFenced => Fence is not null && !HasPassed;

    /// <summary>When the transaction was last received.</summary>
    public long Renewed { get; set; }

    /// <summary>When the transaction was first put in a block or sent to a member. After that, only the ledger can reject it.</summary>
    public long? LeftAt { get; set; }

    public NodeId? SentTo { get; set; }

    public long? BroadcastAt { get; set; }

    /// <summary>
    /// Returns whether this entry replaces a competing entry with the same nonce, because it bids more or because only the other entry is
    /// stuck.
    /// </summary>
    public bool Beats(PoolEntry rival) => IsStuck == rival.IsStuck ? Price > rival.Price : rival.IsStuck;
}
