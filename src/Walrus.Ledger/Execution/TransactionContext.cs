using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Events;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Execution;

/// <summary>
/// The inputs and results of one transaction's commands. All changes go to one layer of the state. An instance is reused for consecutive
/// transactions.
/// </summary>
internal sealed class TransactionContext
{
    private readonly LedgerVerifiers _verifiers;
    private readonly List<EventBody> _events = [];
    private readonly List<ObjectId> _touched = [];
    private readonly ulong[] _costs = new ulong[3];
    private Transaction? _transaction;
    private ulong _firstEventPosition;
    private ulong _created;
    private bool _hasUsedTicket;

    public TransactionContext(LedgerState state, ulong timestampMs, LedgerVerifiers verifiers)
    {
        State = state;
        TimestampMs = timestampMs;
        _verifiers = verifiers;
    }

    public LedgerState State { get; }

    public Address Sender => Transaction.Sender;

    public TransactionDigest Digest => Transaction.Digest;

    public NetworkId Network => Transaction.Network;

    public int CommandCount => Transaction.Commands.Length;

    /// <summary>The block's timestamp in milliseconds. Rules must not use any other clock.</summary>
    public ulong TimestampMs { get; }

    /// <summary>The timestamp of the previous block.</summary>
    public ulong PreviousTimestampMs { get; init; }

    /// <summary>The fee for each blob that the transaction renews; null unless it is a batch in the renewal lane.</summary>
    public ulong? RenewalFee { get; private set; }

    public NetworkRules Rules => State.Rules;

    public Epoch Now => State.Now;

    public List<EventBody> Events => _events;

    /// <summary>The position that the next event will have.</summary>
    public ulong NextEventPosition => _firstEventPosition + (ulong)_events.Count;

    /// <summary>The objects that were written or removed, in the order in which they were first touched.</summary>
    public List<ObjectId> Touched => _touched;

    public TransactionCost Cost => new(_costs[(int)CostKind.Storage], _costs[(int)CostKind.Write], _costs[(int)CostKind.Other]);

    private Transaction Transaction => _transaction ?? throw new InvalidOperationException("No transaction has started.");

    /// <summary>Resets the context for a new transaction. The previous transaction's changes must have been kept or undone.</summary>
    public void Begin(Transaction transaction, ulong? renewalFee = null)
    {
        _transaction = transaction;
        RenewalFee = renewalFee;
        _firstEventPosition = State.System.Value.NextEventPosition;
        _created = 0;
        _hasUsedTicket = false;
        _events.Clear();
        _touched.Clear();
        Array.Clear(_costs);
    }

    /// <summary>Resolves an argument to an object, which must have the given type and belong to the sender.</summary>
    public T Owned<T>(ObjectArgument argument) where T : LedgerObject
    {
        LedgerObject item = Find(argument);
        LedgerException.Require(item.Owner == Sender, Reason.ENotOwner);
        return item as T ?? throw new LedgerException(Reason.EWrongObjectKind);
    }

    /// <summary>Resolves an argument to a shared object, which must have the given type.</summary>
    public T Shared<T>(ObjectArgument argument) where T : LedgerObject =>
        Find(argument) as T ?? throw new LedgerException(Reason.EWrongObjectKind);

    public ObjectId NewObjectId() => ObjectIds.Derive(Digest.Bytes, _created++);

    /// <summary>Uses up the transaction's ticket. Returns false if this id is not the ticket, or an earlier command has used it.</summary>
    public bool TryUseTicket(ObjectId id)
    {
        if (_hasUsedTicket || id != ObjectIds.Ticket(Network, Sender, Transaction.Nonce))
            return false;
        _hasUsedTicket = true;
        return true;
    }

    public void Put(LedgerObject item)
    {
        Touch(item.Id);
        if (item is StakedWal)
            FollowStake(State.Objects.Find(item.Id), item);
        State.Objects.Set(item.Id, item);
    }

    public void Remove(ObjectId id)
    {
        Touch(id);
        FollowStake(State.Objects.Find(id), after: null);
        State.Objects.Remove(id);
    }

    private void FollowStake(LedgerObject? before, LedgerObject? after)
    {
        NodePrincipal.Follow(State, before, after);
        HolderSums.Follow(State, before, after);
    }

    /// <summary>Records that an object was written or removed, so that it appears in the effects.</summary>
    public void Touch(ObjectId id)
    {
        // A linear search is faster than a set here, because a transaction has at most 64 commands.
        if (!_touched.Contains(id))
            _touched.Add(id);
    }

    /// <summary>Verifies a certificate of the current committee and returns its content.</summary>
    /// <exception cref="InvalidCertificateException">The certificate is invalid.</exception>
    public T Certified<T>(Certificate certificate, IntentType type) where T : MessageBody => (T)Verify(certificate, type).Message.Body;

    /// <summary>Verifies a certificate of the current committee, and returns its message and signers.</summary>
    public CertifiedMessage Verify(Certificate certificate, IntentType type) =>
        _verifiers.Certificates.Verify(certificate, State.Epochs.Value.Current.Certifying, type);

    /// <summary>Whether a proof of possession is valid in the current epoch.</summary>
    public bool IsProven(ProofOfPossession claim, ReadOnlySpan<byte> proof) => _verifiers.Possession.IsProven(claim, Now, proof);

    /// <summary>Whether a member of the current committee signed a message.</summary>
    public bool IsSignedBy(ObjectId member, ProtocolMessage message, ReadOnlySpan<byte> signature)
    {
        Committee committee = State.Epochs.Value.Current;
        return _verifiers.Certificates.IsSignedBy(committee.Certifying, committee.IndexOf(member), message.ToBytes(), signature);
    }

    /// <summary>Takes FROST from the sender. The caller must credit it elsewhere.</summary>
    public void Pay(ulong amount, CostKind kind)
    {
        WalRules.Debit(State, Sender, amount);
        _costs[(int)kind] += amount;
    }

    public EventPlace Emit(EventBody body)
    {
        uint index = (uint)_events.Count;
        _events.Add(body);
        return new EventPlace(new EventId(Digest, index), _firstEventPosition + index);
    }

    /// <summary>Emits an event without returning its position.</summary>
    public void Record(EventBody body) => Emit(body);

    private LedgerObject Find(ObjectArgument argument) =>
        State.Objects.Find(argument.Resolve(Digest)) ?? throw new LedgerException(Reason.EObjectNotFound);
}
