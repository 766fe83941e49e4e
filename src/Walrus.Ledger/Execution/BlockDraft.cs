using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Availability;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Events;
using Walrus.Ledger.Expiry;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Pools;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Execution;

/// <summary>A block under construction. It has its own layer of the state, so its changes are invisible until they are committed.</summary>
internal sealed class BlockDraft
{
    private readonly NetworkId _network;
    private readonly LedgerHead? _parent;
    private readonly Committee _signingCommittee;
    private readonly TransactionExecutor _executor;
    private readonly BlockFees? _fees;
    private readonly Dictionary<TransactionDigest, TransactionEffects> _effectsByDigest;
    private readonly List<SignedTransaction> _transactions;
    private readonly List<TransactionEffects> _effects;

    /// <summary>Starts the block that follows <paramref name="parent"/>.</summary>
    /// <param name="layer">An empty layer on the parent's state.</param>
    /// <param name="parent">The previous block, or null for block 0.</param>
    /// <param name="timestampMs">The block's time.</param>
    /// <param name="verifiers">The verifiers of node signatures.</param>
    /// <param name="capacity">The expected number of transactions.</param>
    public BlockDraft(LedgerState layer, NetworkId network, LedgerHead? parent, ulong timestampMs, LedgerVerifiers verifiers, int capacity)
    {
        _network = network;
        _parent = parent;
        _signingCommittee = layer.Epochs.Value.Current;
        _effectsByDigest = new(capacity);
        _transactions = new(capacity);
        _effects = new(capacity);
        State = layer;
        Height = parent is null ? 0 : parent.Height + 1;
        TimestampMs = timestampMs;
        _executor = new TransactionExecutor(State, Height, timestampMs, verifiers, parent?.Header.TimestampMs ?? 0);
        if (parent is not null && Tariff.Applies(State))
            _fees = new BlockFees(State, _executor, parent.Header.TimestampMs, timestampMs);
    }

    public LedgerState State { get; }

    public ulong Height { get; }

    public ulong TimestampMs { get; }

    public IReadOnlyList<SignedTransaction> Transactions => _transactions;

    public IReadOnlyList<TransactionEffects> Effects => _effects;

    /// <summary>The work units that paying transactions have used.</summary>
    public ulong PaidUnits => _fees?.PaidUnits ?? 0;

    /// <summary>Runs a transaction, unless it is refused or has already run in this block.</summary>
    public TransactionOutcome Add(SignedTransaction signed)
    {
        if (_effectsByDigest.TryGetValue(signed.Digest, out TransactionEffects? before))
            return TransactionOutcome.Repeated(before);
        if (TransactionGate.Refuse(State, _network, signed, needsBalance: _fees is null) is { } reason)
            return TransactionOutcome.Refused(signed.Digest, reason);
        TransactionOutcome outcome = Run(signed.Transaction);
        if (outcome.Effects is not { } effects)
            return outcome;
        _transactions.Add(signed);
        _effects.Add(effects);
        _effectsByDigest.Add(signed.Digest, effects);
        return outcome;
    }

    /// <summary>Runs a transaction without checking its signature or nonce.</summary>
    public TransactionEffects Simulate(Transaction transaction)
    {
        if (TransactionGate.RefuseUnsigned(State, _network, transaction, needsBalance: _fees is null) is { } reason)
            throw new LedgerException(reason);
        TransactionOutcome outcome = Run(transaction);
        return outcome.Effects ?? throw new LedgerException(outcome.RefusalReason!);
    }

    /// <summary>Ends the block, after its last transaction.</summary>
    public void Close()
    {
        _fees?.Close();
        if (State.IsExpiring)
            ExpiryRules.Sweep(State, Events().Count(static item => item.Body is BlobRegistered or PooledBlobRegistered));
    }

    /// <summary>Returns a copy of the availability map with this block's changes applied.</summary>
    public SparseMerkleMap Update(SparseMerkleMap availability)
    {
        List<SparseMerkleChange> changes = [.. PoolAvailability.Touched(State).Select(Change)];
        return availability.With(changes);
    }

    private TransactionOutcome Run(Transaction transaction) =>
        _fees?.Run(transaction, (uint)_transactions.Count)
        ?? TransactionOutcome.Included(_executor.Run(transaction, (uint)_transactions.Count));

    private SparseMerkleChange Change(BlobId blob) => new(blob.Bytes, AvailabilityValue.Of(State, State.Blobs.Find(blob))?.ComputeHash());

    public BlockHeader Header(Bytes32 availabilityRoot, ImmutableArray<LedgerEvent> events, BlockRoots roots) => new(
        _network,
        Height,
        _parent?.Hash ?? default,
        TimestampMs,
        _signingCommittee.Epoch,
        roots.OfTransactions(_effects),
        roots.OfEvents(events),
        availabilityRoot,
        _signingCommittee.Hash,
        NextCommitteeHash());

    public ImmutableArray<LedgerEvent> Events()
    {
        ImmutableArray<LedgerEvent>.Builder events =
            ImmutableArray.CreateBuilder<LedgerEvent>(_effects.Sum(static effects => effects.Events.Length));
        foreach (TransactionEffects effects in _effects)
            events.AddRange(effects.Events);
        return events.MoveToImmutable();
    }

    // In the block that changes the epoch, the next committee has already become the current committee.
    private Bytes32? NextCommitteeHash() => State.Epochs.Value.Current.Epoch > _signingCommittee.Epoch
        ? State.Epochs.Value.Current.Hash
        : State.Epochs.Value.Next?.Hash;
}
