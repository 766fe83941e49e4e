using Walrus.Consensus;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Ledger;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;

namespace Walrus.Grains.Consensus;

/// <summary>
/// The transactions that wait for the committee (consensus 12): this operator's own, whose senders wait for an answer, and those that
/// others have forwarded. A refusal promises that a transaction is in no block, now or later. So once one has left this process, only the
/// ledger can refuse it. Thread-safe; its lock is taken after the replica's.
/// </summary>
internal sealed class TransactionPool(LedgerReplica replica, LedgerFounding founding, NetworkClock clock, LedgerSequencerOptions options)
{
    private const int MaxPerAccount = 2048, MaxBytes = 64 << 20;
    private static readonly TimeSpan BroadcastAfter = TimeSpan.FromMilliseconds(500), BroadcastEvery = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan KeepForwarded = TimeSpan.FromSeconds(10), KeepOwn = TimeSpan.FromSeconds(30);

    private readonly CertificateChecks _certificates = new(replica, founding.Certificates);
    private readonly TimeProvider _time = clock.Underlying;
    private readonly Lock _lock = new();
    private readonly Dictionary<TransactionDigest, Entry> _entries = [];
    private readonly Dictionary<Address, Account> _accounts = [];
    private readonly PaymentFences _fences = new();
    private long _bytes;

    /// <summary>Called when a transaction has come in.</summary>
    public Action? Added { get; set; }

    public bool IsEmpty => Locked(() => _entries.Count == 0);

    /// <summary>Whether the next block could take a transaction.</summary>
    public bool HasReady => Locked(() => _accounts.Values.Any(static account => account.Ready().Any()));

    /// <summary>Orders one of this operator's transactions, and answers once this process has its block.</summary>
    /// <exception cref="TimeoutException">The committee has not decided it. It still may.</exception>
    public async Task<SubmissionReply> SubmitAsync(LedgerSubmission submission)
    {
        PendingSubmission own = new(submission.SignedTransaction, _time.GetTimestamp()) { Fence = submission.Fence };
        if (own.Check() is { } refusal)
            return new SubmissionReply(refusal, null, replica.Position);
        // The sender may have got its money, or seen the new epoch, at an operator that is a block ahead.
        if (replica.Read(machine => machine.FindRefusal(own.Transaction.Transaction)) is not null)
            await replica.RequireCaughtUpAsync();
        if (replica.Read(machine => Locked(() => Admit(machine, own.Transaction, own))) is { } reason)
            own.Refuse(reason, replica.Position);
        else if (!own.Reply.IsCompleted)
            Announce(own.Transaction);
        return await own.Reply;
    }

    /// <summary>
    /// Takes a transaction from another process, if there is room. Returns false if no honest process would have sent it.
    /// </summary>
    public bool TryAddForwarded(byte[] bytes)
    {
        PendingSubmission forwarded = new(bytes, arrived: 0);
        if (forwarded.Check() is not null)
            return false;
        if (replica.Read(machine => Locked(() => Admit(machine, forwarded.Transaction, own: null))) is null)
            Announce(forwarded.Transaction);
        return true;
    }

    /// <summary>Lets a transaction of a proposed block skip the check of its signature, if it has passed that here.</summary>
    public void Recognize(SignedTransaction proposed)
    {
        if (Locked(() => _entries.GetValueOrDefault(proposed.Digest)) is { } known)
            proposed.TakeSignatureCheck(known.Signed);
    }

    /// <summary>
    /// Fills a block. There are no fees, so the accounts take turns: those with a challenge's step first, then the longest waiting.
    /// </summary>
    public List<SignedTransaction> SelectBlock() => Locked(() =>
    {
        Queue<Queue<Entry>> turns = new(_accounts.Values.Select(static account => new Queue<Entry>(account.Ready()))
            .Where(static ready => ready.Count > 0)
            .OrderBy(static ready => (!ready.Any(static entry => entry.IsChallengeStep), ready.Peek().Arrived)));
        List<SignedTransaction> block = [];
        int room = ConsensusLimits.BlockBytes - (4 * options.TransactionsPerBlock) - 1024;
        while (block.Count < options.TransactionsPerBlock && turns.TryDequeue(out Queue<Entry>? ready))
        {
            if (!ready.TryDequeue(out Entry? next) || next.Signed.Length > room)
                continue;
            block.Add(next.Signed);
            room -= next.Signed.Length;
            turns.Enqueue(ready);
        }

        return block;
    });

    /// <summary>
    /// Members' steps in a storage challenge that the next block could take, and that have waited here for at least this long.
    /// </summary>
    public List<TransactionDigest> FindChallengeSteps(TimeSpan age) => Locked<List<TransactionDigest>>(() =>
        [.. from account in _accounts.Values
            from entry in account.Ready()
            where entry.IsChallengeStep && _time.GetElapsedTime(entry.Arrived) >= age
            select entry.Signed.Digest]);

    /// <summary>
    /// This operator's transactions that should be sent now: to the proposer, or to all members if they are late or urgent.
    /// </summary>
    public List<(byte[] Framed, bool ToAll)> TakeDue(NodeId proposer) => Locked(() =>
    {
        List<(byte[], bool)> due = [];
        long now = _time.GetTimestamp();
        foreach (Entry entry in _accounts.Values.SelectMany(static account => account.Ready()).Where(static entry => entry.Own is not null))
        {
            entry.SentAt ??= now;
            bool toAll = entry.BroadcastAt is { } last
                ? _time.GetElapsedTime(last, now) >= BroadcastEvery
                : entry.IsChallengeStep || entry.OpensChallenge || _time.GetElapsedTime(entry.SentAt.Value, now) >= BroadcastAfter;
            if (toAll || entry.SentTo != proposer)
                due.Add((Frame(entry.Signed), toAll));
            (entry.SentTo, entry.BroadcastAt) = (proposer, toAll ? now : entry.BroadcastAt);
        }

        return due;
    });

    /// <summary>Answers and drops what the ledger has settled, and what has waited too long.</summary>
    public void Settle() => replica.Read(machine => Locked(() =>
    {
        _fences.StartBlock(replica.Position);
        foreach ((Address sender, Account account) in _accounts)
        {
            account.NextNonce = machine.FindAccount(sender)?.Nonce ?? 0;
            account.Entries.RemoveAll(entry => IsOver(machine, account, entry) && Forget(entry));
            if (account.Entries.Count == 0)
                _accounts.Remove(sender);
        }

        foreach (PendingSubmission own in _entries.Values.Select(static entry => entry.Own).OfType<PendingSubmission>())
        {
            if (own.Fence is { } fence)
                _fences.KeepOpen(own.Sender, fence.Blob);
        }

        return true;
    }));

    private static byte[] Frame(SignedTransaction signed)
    {
        BcsWriter writer = new(signed.Length + 4);
        writer.Uleb((uint)signed.Length);
        signed.Write(writer);
        return writer.ToArray();
    }

    private static bool IsChallengeStep(LedgerMachine machine, Transaction transaction)
    {
        ObjectId? node =
            transaction.Commands switch { [RevealNonce reveal] => reveal.Node, [CommitAnswers answers] => answers.Node, _ => null };
        return node is { } id && machine.CurrentCommittee.Find(id) is not null && machine.FindNode(id)!.Account == transaction.Sender;
    }

    private void Announce(SignedTransaction signed)
    {
        _certificates.CheckAhead(signed);
        Added?.Invoke();
    }

    /// <summary>Returns the reason for a refusal, or null.</summary>
    private string? Admit(LedgerMachine machine, SignedTransaction signed, PendingSubmission? own)
    {
        Transaction transaction = signed.Transaction;
        if (own is not null && machine.FindEffectsBytes(signed.Digest) is { IsEmpty: false } effects)
        {
            own.Answer(effects, replica.Position);
            return null;
        }

        if (_entries.TryGetValue(signed.Digest, out Entry? known))
        {
            known.Renew(own, _time.GetTimestamp());
            return null;
        }

        Account account = _accounts.GetValueOrDefault(transaction.Sender) ?? new Account();
        account.NextNonce = machine.FindAccount(transaction.Sender)?.Nonce ?? 0;
        Entry entry = new(signed, _time.GetTimestamp(), IsChallengeStep(machine, transaction)) { Own = own };
        if ((machine.FindRefusal(transaction) ?? FindRefusal(account, entry)) is { } refusal)
            return refusal;
        account.Entries.Insert(account.Entries.FindLastIndex(other => other.Nonce <= entry.Nonce) + 1, entry);
        (_accounts[transaction.Sender], _entries[signed.Digest]) = (account, entry);
        _bytes += signed.Length;
        return null;
    }

    private string? FindRefusal(Account account, Entry entry)
    {
        if (entry.Nonce < account.NextNonce)
            return Reason.EWrongNonce;
        bool isFull = _entries.Count >= options.QueueLength || _bytes >= MaxBytes;
        bool isTooEarly = entry.Nonce - account.NextNonce > (ulong)(account.Entries.Count + options.EarlyPerAccount);
        // Accounts are free, so strangers can fill the pool. That must not shut out a member's first step in a challenge.
        bool isUrgent = entry.IsChallengeStep && !account.Entries.Exists(static other => other.IsChallengeStep);
        if ((isFull && !isUrgent) || isTooEarly || account.Entries.Count >= MaxPerAccount)
            return SubmissionRefusals.ResourceExhausted;
        return entry.Own is { Fence: { } fence } own && !_fences.TryPass(own.Sender, fence.Blob, fence.PlannedAt)
            ? SubmissionRefusals.StalePlan
            : null;
    }

    private bool IsOver(LedgerMachine machine, Account account, Entry entry)
    {
        if (machine.FindEffectsBytes(entry.Signed.Digest) is { IsEmpty: false } effects)
        {
            entry.Own?.Answer(effects, replica.Position);
            return true;
        }

        string? refusal = entry.Nonce < account.NextNonce ? Reason.EWrongNonce : machine.FindRefusal(entry.Signed.Transaction);
        bool isFinal = refusal is Reason.EWrongNonce or Reason.EExpiredTransaction;
        if (entry is { Own: not null, SentAt: null } && _time.GetElapsedTime(entry.Arrived) > options.EarlyNonceWait)
            refusal ??= Reason.EWrongNonce;
        if (refusal is not null && (isFinal || entry.SentAt is null))
            entry.Own?.Refuse(refusal, replica.Position);
        else if (refusal is not null || _time.GetElapsedTime(entry.Renewed) > (entry.Own is null ? KeepForwarded : KeepOwn))
            entry.Own?.Fail(new TimeoutException("The committee has not decided the transaction. Send it again."));
        else
            return false;
        return true;
    }

    private bool Forget(Entry entry)
    {
        _bytes -= entry.Signed.Length;
        return _entries.Remove(entry.Signed.Digest);
    }

    private T Locked<T>(Func<T> read)
    {
        lock (_lock)
            return read();
    }

    private sealed class Account
    {
        public ulong NextNonce { get; set; }

        /// <summary>By nonce, and then by arrival.</summary>
        public List<Entry> Entries { get; } = [];

        /// <summary>One entry for each nonce from the ledger's on, up to the first gap.</summary>
        public IEnumerable<Entry> Ready()
        {
            ulong next = NextNonce;
            foreach (Entry entry in Entries)
            {
                if (entry.Nonce > next)
                    yield break;
                if (entry.Nonce < next)
                    continue;
                next++;
                yield return entry;
            }
        }
    }

    private sealed record Entry(SignedTransaction Signed, long Arrived, bool IsChallengeStep)
    {
        public ulong Nonce => Signed.Transaction.Nonce;

        /// <summary>Every process may send one, so no block has to include it. It is as urgent as a member's step.</summary>
        public bool OpensChallenge => Signed.Transaction.Commands is [OpenChallenge];

        /// <summary>The sender that waits here; null if the transaction was forwarded.</summary>
        public PendingSubmission? Own { get; set; }

        public long Renewed { get; private set; } = Arrived;

        /// <summary>When it first left this operator's hands.</summary>
        public long? SentAt { get; set; }

        public NodeId? SentTo { get; set; }

        public long? BroadcastAt { get; set; }

        public void Renew(PendingSubmission? own, long now)
        {
            Renewed = now;
            if (own is null)
                return;
            if (Own is null)
                (Own, SentAt) = (own, now);
            else
                own.ReplyAs(Own);
        }
    }
}
