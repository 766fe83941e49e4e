using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Replication.Pool;

/// <summary>
/// Holds the transactions that are waiting for a block (consensus 12). These are this operator's own transactions, whose senders wait for a
/// reply, and transactions that others have forwarded. Each kind has its own quota. A rejection guarantees that a transaction will never be
/// in a block, so only the ledger can reject a transaction that has left the pool. Callers must verify signatures first. This class is
/// thread-safe, and its lock is taken after the replica's.
/// </summary>
/// <remarks>
/// A sole orderer and the committee use the same pool, so each rule against strangers exists once. A sole orderer's pool ends with its
/// term, because a transaction that outlived it would have passed its payment fence on an old state.
/// </remarks>
internal sealed class TransactionPool(LedgerReplica replica, NetworkClock clock, LedgerSequencerOptions options)
{
    private const int RoomBytes = 64 << 20, RememberedDigests = 100_000;
    private static readonly TimeSpan ContestPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan KeepForwarded = TimeSpan.FromSeconds(10), KeepOwn = TimeSpan.FromSeconds(30);

    private readonly TimeProvider _time = clock.Underlying;
    private readonly Lock _lock = new();
    private readonly Dictionary<TransactionDigest, PoolEntry> _entries = [];
    private readonly Dictionary<Address, AccountQueue> _accounts = [];
    private readonly PaymentFences _fences = new();
    private readonly Room _own = new(), _forwarded = new();

    // This operator's transactions that were dropped after being sent out. If they are resent, they may still get into a block.
    private readonly HashSet<TransactionDigest> _atLarge = [];
    private readonly Queue<TransactionDigest> _atLargeOrder = new();
    private Exception? _closed;

    /// <summary>
    /// Whether the pool serves a sole orderer. In that case, no other process can put a transaction into a block, and this replica may be
    /// about to commit a block that the sender has already seen.
    /// </summary>
    public bool IsSole { get; init; }

    /// <summary>Called when a transaction has been added.</summary>
    public Action? Added { get; set; }

    public int Count => Locked(() => _entries.Count);

    /// <summary>The utilization of the fuller of the two quotas, from 0 to 1.</summary>
    public double Fullness => Locked(() => Math.Max(FullnessOf(_own), FullnessOf(_forwarded)));

    /// <summary>Whether any transaction is ready for the next block.</summary>
    public bool HasReady => Locked(() => _accounts.Values.Any(static account => account.Ready().Any()));

    /// <summary>Adds one of this operator's transactions, and replies once this process has its block.</summary>
    /// <exception cref="TimeoutException">The transaction is not in a block yet, but may still be included in one.</exception>
    public Task<SubmissionReply> SubmitAsync(SignedTransaction signed, PaymentFence? fence)
    {
        Task<SubmissionReply> reply = Change(machine => AddOwn(machine, signed, fence));
        if (!reply.IsCompleted)
            Added?.Invoke();
        return reply;
    }

    /// <summary>Adds a transaction from another process, if there is space. Returns true if it was new and was accepted.</summary>
    public bool AddForwarded(SignedTransaction signed)
    {
        bool isTaken = Change(machine =>
        {
            if (!_entries.TryGetValue(signed.Digest, out PoolEntry? known))
                return Add(machine, NewEntry(machine, signed, fence: null)) is null;
            known.Renewed = _time.GetTimestamp();
            return false;
        });
        if (isTaken)
            Added?.Invoke();
        return isTaken;
    }

    /// <summary>Returns whether the ledger would reject a transaction, based on this process's replica.</summary>
    public bool WouldRefuse(Transaction transaction) =>
        replica.Read(machine => machine.FindRefusal(transaction) is not null || machine.IsFailingDuty(transaction, NowMs(machine)));

    /// <summary>Returns whether a forwarded transaction cannot make progress, in which case its signature is not worth verifying.</summary>
    public bool IsHeldUp(Transaction transaction) => Change(machine =>
    {
        AccountQueue? account = _accounts.GetValueOrDefault(transaction.Sender);
        account?.Follow(machine.FindAccount(transaction.Sender));
        return (account is not null && IsTooEarly(account, transaction.Nonce))
            || machine.FindRefusal(transaction) is not null || machine.BidOf(transaction).IsUnderpriced;
    });

    /// <summary>Reuses the signature verification of the same transaction if it is already in the pool.</summary>
    public void Recognize(SignedTransaction signed)
    {
        if (Locked(() => _entries.GetValueOrDefault(signed.Digest)) is { } known)
            signed.TakeSignatureCheck(known.Signed);
    }

    /// <summary>Runs a query, under the pool's lock, on each account's entries that are ready for the next block.</summary>
    public T Read<T>(Func<IEnumerable<IEnumerable<PoolEntry>>, T> look) =>
        Locked(() => look(_accounts.Values.Select(static account => account.Ready())));

    /// <summary>Selects the transactions for a block, in the order of <see cref="PoolOrder.ForBlock"/>.</summary>
    public List<SignedTransaction> SelectBlock(long bytes, ulong? paidUnits = null) => Read(accounts =>
    {
        List<PoolEntry> block = [.. PoolOrder.ForBlock(accounts, bytes, paidUnits).Take(options.TransactionsPerBlock)];
        long now = _time.GetTimestamp();
        block.ForEach(entry => entry.LeftAt ??= now);
        return block.ConvertAll(static entry => entry.Signed);
    });

    /// <summary>Completes and removes the transactions that the ledger has settled or that have timed out.</summary>
    /// <param name="final">The outcomes of the transactions that a sole orderer selected. No other block can contain them.</param>
    public void Settle(params IReadOnlyList<TransactionOutcome> final) => Change(machine =>
    {
        _fences.StartBlock(replica.Position);
        foreach ((Address sender, AccountQueue account) in _accounts)
            account.Follow(machine.FindAccount(sender));
        foreach (TransactionOutcome outcome in final)
            Answer(machine, outcome);
        foreach (PoolEntry entry in _entries.Values)
            DropIfOver(machine, entry);
        foreach (PoolEntry entry in _entries.Values)
            KeepWaiting(entry);
        foreach (AccountQueue account in _accounts.Values)
            PassFences(account, account.NextNonce);
        HashSet<Address> waiting = [.. _entries.Values.Select(static entry => entry.Signed.Transaction.Sender)];
        foreach (Address sender in _accounts.Keys.Where(sender => !waiting.Contains(sender)))
            _accounts.Remove(sender);
        return true;
    });

    /// <summary>Fails all pending and future submissions.</summary>
    public void Close(Exception failure)
    {
        lock (_lock)
        {
            _closed ??= failure;
            foreach (PoolEntry entry in _entries.Values)
                Fail(entry, failure);
        }
    }

    private static bool IsChallengeStep(LedgerMachine machine, Transaction transaction)
    {
        ObjectId? node = transaction.Commands switch
        {
            [RevealNonce reveal] => reveal.Node,
            [CommitAnswers answers] => answers.Node,
            _ => null,
        };
        return node is { } id && machine.CurrentCommittee.Find(id) is not null && machine.FindNode(id)!.Account == transaction.Sender;
    }

    private static TimeoutException Undecided() => new("The transaction is in no block yet. Send it again.");

    private PoolEntry NewEntry(LedgerMachine machine, SignedTransaction signed, PaymentFence? fence) => new(signed, _time.GetTimestamp())
    {
        IsChallengeStep = IsChallengeStep(machine, signed.Transaction),
        Fence = fence,
        Renewed = _time.GetTimestamp(),
    };

    private Task<SubmissionReply> AddOwn(LedgerMachine machine, SignedTransaction signed, PaymentFence? fence)
    {
        if (_closed is not null)
            return Task.FromException<SubmissionReply>(_closed);
        if (FindEffects(machine, signed.Digest) is { } done)
            return Task.FromResult(done);
        if (_entries.TryGetValue(signed.Digest, out PoolEntry? known))
            return Renew(known, fence);

        PoolEntry entry = NewEntry(machine, signed, fence);
        entry.Reply = new(TaskCreationOptions.RunContinuationsAsynchronously);
        if (_atLarge.Contains(signed.Digest))
            MarkAsLeft(entry, fence);
        if (Add(machine, entry) is not { } reason)
            return entry.Reply.Task;
        bool isFinal = entry.LeftAt is null || entry.IsFailingDuty || reason is Reason.EWrongNonce or Reason.EExpiredTransaction;
        return isFinal ? Task.FromResult(Refusal(reason)) : Task.FromException<SubmissionReply>(Undecided());
    }

    private Task<SubmissionReply> Renew(PoolEntry known, PaymentFence? fence)
    {
        known.Renewed = _time.GetTimestamp();
        if (known.Reply is null)
        {
            _forwarded.Count(known, -1);
            _own.Count(known, +1);
            known.Reply = new(TaskCreationOptions.RunContinuationsAsynchronously);
            MarkAsLeft(known, fence);
        }

        return known.Reply.Task;
    }

    /// <summary>
    /// Marks a transaction as possibly known to other processes. Its payment fence can no longer reject it, but still rejects a second
    /// payment for the same blob.
    /// </summary>
    private void MarkAsLeft(PoolEntry entry, PaymentFence? fence)
    {
        entry.LeftAt = _time.GetTimestamp();
        entry.Fence = fence;
        entry.HasPassed = true;
        if (fence is not null)
            _fences.KeepOpen(entry.Signed.Transaction.Sender, fence.Blob);
    }

    /// <summary>
    /// Adds an entry. Returns the reason if it is rejected, or null otherwise. If a competing transaction takes the nonce of one of this
    /// operator's transactions that another process may also have, the sender still waits for the ledger's outcome.
    /// </summary>
    private string? Add(LedgerMachine machine, PoolEntry entry)
    {
        if (!IsSole && machine.FindRefusal(entry.Signed.Transaction) is { } refusal)
            return refusal;
        Address sender = entry.Signed.Transaction.Sender;
        AccountQueue account = _accounts.GetValueOrDefault(sender) ?? new AccountQueue();
        account.Follow(machine.FindAccount(sender));
        if (entry.Nonce < account.NextNonce)
            return machine.FindRefusal(entry.Signed.Transaction) ?? Reason.EWrongNonce;
        PoolEntry? rival = account.Find(entry.Nonce);
        if (rival is not null && entry.Reply is null && !MayContest(account))
            return Reason.EWrongNonce;
        Assess(machine, account, entry);
        if (entry is { IsFailingDuty: true, Reply: not null })
            return machine.ExplainFailingDuty(entry.Signed.Transaction, NowMs(machine));
        bool wins = rival is null || entry.Beats(rival);
        if (!wins && (IsSole || entry.Reply is null))
            return Reason.EWrongNonce;
        if (IsTooEarly(account, entry.Nonce))
            return SubmissionRefusals.ResourceExhausted;

        _accounts[sender] = account;
        _entries[entry.Signed.Digest] = entry;
        RoomOf(entry).Count(entry, +1);
        if (wins)
            account.Put(entry);
        if (wins && rival is { Reply: null })
            Remove(rival);
        PassFences(account, entry.Nonce);
        if (FullnessOf(RoomOf(entry)) > 1)
            Evict(RoomOf(entry));
        return null;
    }

    private bool IsTooEarly(AccountQueue account, ulong nonce) =>
        account.IsEarly(nonce) && account.Early >= options.EarlyPerAccount && account.Find(nonce) is null;

    /// <summary>
    /// Limits the rate of competing transactions for each account, because evaluating a forwarded duty can cost a pairing.
    /// </summary>
    private bool MayContest(AccountQueue account)
    {
        if (account.ContestedAt is { } last && _time.GetElapsedTime(last) < ContestPause)
            return false;
        account.ContestedAt = _time.GetTimestamp();
        return true;
    }

    /// <summary>
    /// Checks the payment fences of an account's transactions up to the first nonce gap. A payment behind a gap is skipped, so that it
    /// cannot block a payment that is planned later.
    /// </summary>
    private void PassFences(AccountQueue account, ulong from)
    {
        for (ulong nonce = from; !account.IsEarly(nonce) && account.Find(nonce) is { } entry; nonce++)
        {
            if (entry is not { IsFenced: true, Fence: { } fence })
                continue;
            if (_fences.TryPass(entry.Signed.Transaction.Sender, fence.Blob, fence.PlannedAt))
                entry.HasPassed = true;
            else
                Drop(entry, SubmissionRefusals.StalePlan);
        }
    }

    /// <summary>Frees a sixteenth of a quota, so that the cost of sorting is spread over many arrivals.</summary>
    private void Evict(Room room)
    {
        IEnumerable<PoolEntry> worstFirst = PoolOrder.WorstFirst(_entries.Values.Where(entry => RoomOf(entry) == room), _accounts.Values);
        foreach (PoolEntry entry in worstFirst.TakeWhile(_ => FullnessOf(room) > 15.0 / 16))
            Drop(entry, SubmissionRefusals.ResourceExhausted);
    }

    private void Answer(LedgerMachine machine, TransactionOutcome outcome)
    {
        if (!_entries.TryGetValue(outcome.Digest, out PoolEntry? entry))
            return;
        // The effects may be missing, because the ledger drops them at once if the transaction's block also starts its expiry epoch.
        Finish(entry, outcome.Effects is { } effects
            ? FindEffects(machine, outcome.Digest) ?? new SubmissionReply(null, BcsFormat.ToBytes(effects), replica.Position)
            : Refusal(outcome.RefusalReason!));
    }

    private void DropIfOver(LedgerMachine machine, PoolEntry entry)
    {
        AccountQueue account = QueueOf(entry);
        Assess(machine, account, entry);
        bool isUsed = entry.Nonce < account.NextNonce;
        bool isExpired = entry.Signed.Transaction.Expiry < machine.Epoch;
        string? refusal = isUsed && !isExpired ? Reason.EWrongNonce : machine.FindRefusal(entry.Signed.Transaction);
        bool isOverdue = entry.Reply is not null && entry.LeftAt is null && _time.GetElapsedTime(entry.Arrived) >= options.EarlyNonceWait;
        if (isUsed || isExpired)
            Finish(entry, FindEffects(machine, entry.Signed.Digest) ?? Refusal(refusal!));
        else if (refusal is not null)
            Drop(entry, refusal);
        else if (entry is { IsFailingDuty: true, Reply: not null })
            Finish(entry, Refusal(machine.ExplainFailingDuty(entry.Signed.Transaction, NowMs(machine))));
        else if (isOverdue && (entry.Bid.IsUnderpriced || account.IsEarly(entry.Nonce)))
            Drop(entry, entry.Bid.IsUnderpriced ? Reason.EFeeTooLow : Reason.EWrongNonce);
        else if (_time.GetElapsedTime(entry.Renewed) > (entry.Reply is null ? KeepForwarded : KeepOwn))
            Fail(entry, Undecided());
    }

    /// <summary>
    /// Updates an entry's bid and status. Only an account's next transaction is test-executed, because a later duty may depend on it.
    /// </summary>
    private void Assess(LedgerMachine machine, AccountQueue account, PoolEntry entry)
    {
        if (entry.Nonce < account.NextNonce)
            return;
        entry.Bid = machine.BidOf(entry.Signed.Transaction);
        entry.IsFailingDuty = entry.Nonce == account.NextNonce && machine.IsFailingDuty(entry.Signed.Transaction, NowMs(machine));
    }

    private void KeepWaiting(PoolEntry entry)
    {
        AccountQueue account = QueueOf(entry);
        if (account.Find(entry.Nonce) is not { } rival || entry.Beats(rival))
            account.Put(entry);
        if (entry is { HasPassed: true, Fence: { } fence })
            _fences.KeepOpen(entry.Signed.Transaction.Sender, fence.Blob);
    }

    /// <summary>Drops an entry. The sender gets a rejection only if the transaction has never left the pool.</summary>
    private void Drop(PoolEntry entry, string reason)
    {
        if (entry.LeftAt is null)
            Finish(entry, Refusal(reason));
        else
            Fail(entry, Undecided());
    }

    private void Finish(PoolEntry entry, SubmissionReply reply)
    {
        entry.Reply?.SetResult(reply);
        Remove(entry);
    }

    private void Fail(PoolEntry entry, Exception failure)
    {
        entry.Reply?.SetException(failure);
        Remove(entry);
        if (IsSole || entry is not { Reply: not null, LeftAt: not null } || !_atLarge.Add(entry.Signed.Digest))
            return;
        _atLargeOrder.Enqueue(entry.Signed.Digest);
        if (_atLargeOrder.Count > RememberedDigests)
            _atLarge.Remove(_atLargeOrder.Dequeue());
    }

    private void Remove(PoolEntry entry)
    {
        _entries.Remove(entry.Signed.Digest);
        QueueOf(entry).Remove(entry);
        RoomOf(entry).Count(entry, -1);
    }

    private SubmissionReply? FindEffects(LedgerMachine machine, TransactionDigest digest) =>
        machine.FindEffectsBytes(digest) is { IsEmpty: false } effects ? new(null, effects.ToArray(), replica.Position) : null;

    private ulong NowMs(LedgerMachine machine) => (ulong)(clock.WallMilliseconds + machine.ClockOffsetMs);

    private SubmissionReply Refusal(string reason) => new(reason, null, replica.Position);

    private AccountQueue QueueOf(PoolEntry entry) => _accounts[entry.Signed.Transaction.Sender];

    private Room RoomOf(PoolEntry entry) => entry.Reply is null ? _forwarded : _own;

    private double FullnessOf(Room room) => Math.Max((double)room.Entries / options.QueueLength, (double)room.Bytes / RoomBytes);

    private T Change<T>(Func<LedgerMachine, T> change) => replica.Read(machine =>
    {
        lock (_lock)
            return change(machine);
    });

    private T Locked<T>(Func<T> read)
    {
        lock (_lock)
            return read();
    }

    private sealed class Room
    {
        public int Entries { get; private set; }

        public long Bytes { get; private set; }

        public void Count(PoolEntry entry, int sign)
        {
            Entries += sign;
            Bytes += sign * entry.Signed.Length;
        }
    }
}
