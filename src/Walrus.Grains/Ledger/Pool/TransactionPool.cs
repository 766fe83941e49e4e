using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Transactions;

namespace Walrus.Grains.Ledger;

/// <summary>
/// The transactions that wait for a block (consensus 12): this operator's own, whose senders wait for an answer, and those that others
/// have forwarded. Each kind has its own room. A refusal promises that a transaction is in no block, now or later, so once one has left the
/// pool, only the ledger can refuse it. Signatures are checked before. Thread-safe; its lock is taken after the replica's.
/// </summary>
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

    // Own transactions that were given up after they had left. When their senders resend them, they still may get into a block.
    private readonly HashSet<TransactionDigest> _atLarge = [];
    private readonly Queue<TransactionDigest> _atLargeOrder = new();
    private Exception? _closed;

    /// <summary>
    /// Whether it serves a sole orderer. Then no other process can put a transaction into a block, and this replica may be about to take up
    /// a block that the sender has seen.
    /// </summary>
    public bool IsSole { get; init; }

    /// <summary>Called when a transaction has come in.</summary>
    public Action? Added { get; set; }

    public int Count => Locked(() => _entries.Count);

    /// <summary>How full the fuller room is, from 0 to 1.</summary>
    public double Fullness => Locked(() => Math.Max(FullnessOf(_own), FullnessOf(_forwarded)));

    /// <summary>Whether the next block could take a transaction.</summary>
    public bool HasReady => Locked(() => _accounts.Values.Any(static account => account.Ready().Any()));

    /// <summary>Takes one of this operator's transactions, and answers once this process has its block.</summary>
    /// <exception cref="TimeoutException">It is in no block yet, but it still may get into one.</exception>
    public Task<SubmissionReply> SubmitAsync(SignedTransaction signed, PaymentFence? fence)
    {
        Task<SubmissionReply> reply = Change(machine => AddOwn(machine, signed, fence));
        if (!reply.IsCompleted)
            Added?.Invoke();
        return reply;
    }

    /// <summary>Takes a transaction from another process, if there is room. Returns whether it is new and was taken.</summary>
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

    /// <summary>Whether the ledger, as far as this process has it, would not take a transaction.</summary>
    public bool WouldRefuse(Transaction transaction) =>
        replica.Read(machine => machine.FindRefusal(transaction) is not null || machine.IsFailingDuty(transaction, NowMs(machine)));

    /// <summary>Whether a forwarded transaction could only wait, so that it is not worth the check of its signature.</summary>
    public bool IsHeldUp(Transaction transaction) => Change(machine =>
    {
        AccountQueue? account = _accounts.GetValueOrDefault(transaction.Sender);
        account?.Follow(machine.FindAccount(transaction.Sender));
        return (account is not null && IsTooEarly(account, transaction.Nonce))
            || machine.FindRefusal(transaction) is not null || machine.BidOf(transaction).IsUnderpriced;
    });

    /// <summary>Lets a transaction skip the check of its signature, if it has passed that here.</summary>
    public void Recognize(SignedTransaction signed)
    {
        if (Locked(() => _entries.GetValueOrDefault(signed.Digest)) is { } known)
            signed.TakeSignatureCheck(known.Signed);
    }

    /// <summary>Looks at each account's entries that the next block could take, under the pool's lock.</summary>
    public T Read<T>(Func<IEnumerable<IEnumerable<PoolEntry>>, T> look) =>
        Locked(() => look(_accounts.Values.Select(static account => account.Ready())));

    /// <summary>Takes the transactions for a block, in the order of <see cref="PoolOrder.ForBlock"/>.</summary>
    public List<SignedTransaction> SelectBlock(long bytes, ulong? paidUnits = null) => Read(accounts =>
    {
        List<PoolEntry> block = [.. PoolOrder.ForBlock(accounts, bytes, paidUnits).Take(options.TransactionsPerBlock)];
        long now = _time.GetTimestamp();
        block.ForEach(entry => entry.LeftAt ??= now);
        return block.ConvertAll(static entry => entry.Signed);
    });

    /// <summary>Answers and drops what the ledger has settled, and what has waited too long.</summary>
    /// <param name="final">What a sole orderer made of the transactions that it took. No other block can have them.</param>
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

    /// <summary>Fails every sender, now and later.</summary>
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

    /// <summary>Other processes may have the transaction. Its fence can no longer stop it, but must stop a second payment.</summary>
    private void MarkAsLeft(PoolEntry entry, PaymentFence? fence)
    {
        entry.LeftAt = _time.GetTimestamp();
        entry.Fence = fence;
        entry.HasPassed = true;
        if (fence is not null)
            _fences.KeepOpen(entry.Signed.Transaction.Sender, fence.Blob);
    }

    /// <summary>
    /// Returns the reason for a refusal, or null. An own transaction that loses its nonce to a rival still waits for the ledger's answer,
    /// if another process may have it too.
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

    /// <summary>Trying a forwarded duty can cost a pairing, so an account's rivals come at a limited rate.</summary>
    private bool MayContest(AccountQueue account)
    {
        if (account.ContestedAt is { } last && _time.GetElapsedTime(last) < ContestPause)
            return false;
        account.ContestedAt = _time.GetTimestamp();
        return true;
    }

    /// <summary>A payment meets its fence once no gap is before it. Until then it must not shut out a later plan.</summary>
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

    /// <summary>Frees a sixteenth of a room, so that few arrivals pay for the sorting.</summary>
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
        // The ledger forgets a transaction at once if its block also began the epoch in which it expires.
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

    /// <summary>Only an account's next transaction is tried, because a later duty may depend on it.</summary>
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

    /// <summary>Gives up on an entry. That is a refusal only if it has never left the pool.</summary>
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
