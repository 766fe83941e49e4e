using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Availability;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Events;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Queries;
using Walrus.Ledger.Renewing;
using Walrus.Ledger.State;
using Walrus.Ledger.Stores;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger;

/// <summary>
/// The ledger as a deterministic state machine, which turns signed transactions into blocks, effects and events. It does not use a clock, a
/// disk or the network. It is not thread-safe. Callers must hold a shared lock for queries and <see cref="Simulate"/>, and an exclusive
/// lock for <see cref="Produce"/> and <see cref="Apply"/>.
/// </summary>
internal sealed partial class LedgerMachine
{
    private readonly LedgerVerifiers _verifiers;
    private readonly RecentEvents _events;
    private readonly BlockRoots _roots = new();
    private LedgerState _state;
    private LedgerIndexes _indexes;
    private IRecentTransactions _recent = new RecentTransactions();

    // The emptied state layer of the previous block. The next block reuses it to avoid allocating its tables again.
    private LedgerState? _idle;
    private SparseMerkleMap _availability = SparseMerkleMap.Empty;

    /// <summary>Creates a ledger from a genesis. Block 0 selects the first committee and begins epoch 1.</summary>
    /// <param name="genesis">The network's initial state.</param>
    /// <param name="options">The runtime options.</param>
    /// <exception cref="LedgerException">The genesis is invalid.</exception>
    public LedgerMachine(Genesis genesis, ICertificateVerifier verifier, LedgerOptions? options = null)
        : this(genesis, verifier, options, isGenesisChecked: false)
    {
    }

    private LedgerMachine(Genesis genesis, ICertificateVerifier verifier, LedgerOptions? options, bool isGenesisChecked)
    {
        ArgumentNullException.ThrowIfNull(genesis);
        ArgumentNullException.ThrowIfNull(verifier);
        options ??= new LedgerOptions();
        if (!isGenesisChecked)
            GenesisCheck.Require(genesis, options.Possession);
        _verifiers = new LedgerVerifiers(verifier, options.Possession);
        Genesis = genesis;
        Network = genesis.ComputeNetworkId();
        _state = GenesisState.Create(genesis, Network);
        _state.Indexes = _indexes = LedgerIndexes.Build(_state, session: null);
        _events = new RecentEvents(options.RetainedBlocks, options.RetainedEvents);
        GenesisBlock = OpenFirstEpoch();
        Head = HeadOf(GenesisBlock.Header);
    }

    /// <summary>The state after the latest block, exposed for invariant checks.</summary>
    internal LedgerState State => _state;

    /// <summary>The network's genesis.</summary>
    public Genesis Genesis { get; }

    /// <summary>The network's id.</summary>
    public NetworkId Network { get; }

    /// <summary>Block 0, which has no transactions.</summary>
    public Block GenesisBlock { get; }

    /// <summary>The last block.</summary>
    public LedgerHead Head { get; private set; }

    /// <summary>What the last block did. It is empty if the machine was restored at that block.</summary>
    internal BlockOutcome HeadOutcome { get; private set; } = BlockOutcome.None;

    /// <summary>Executes transactions in the given order and appends the block.</summary>
    /// <param name="transactions">The candidate transactions. Refused and repeated transactions are not included in the block.</param>
    /// <param name="nowMs">The orderer's time in Unix milliseconds. A block's timestamp is never earlier than the previous one.</param>
    public ProducedBlock Produce(IReadOnlyList<SignedTransaction> transactions, ulong nowMs)
    {
        PreparedBlock block = Prepare(transactions, nowMs);
        Commit(block);
        return block.Produced;
    }

    /// <summary>
    /// Like <see cref="Produce"/>, but does not change the ledger until <see cref="Commit"/> is called. A shared lock is sufficient, as
    /// long as only one call runs at a time.
    /// </summary>
    public PreparedBlock Prepare(IReadOnlyList<SignedTransaction> transactions, ulong nowMs)
    {
        ArgumentNullException.ThrowIfNull(transactions);
        RequireKnownRules();
        BlockDraft draft = Draft(TakeLayer(), Math.Max(Head.Header.TimestampMs, nowMs), transactions.Count);
        ImmutableArray<TransactionOutcome> outcomes = [.. transactions.Select(signed => Run(draft, signed))];
        draft.Close();
        SparseMerkleMap availability = draft.Update(_availability);
        ImmutableArray<LedgerEvent> events = draft.Events();
        Block block = new(draft.Header(availability.Root, events, _roots), [.. draft.Transactions]);
        return new PreparedBlock(_state, Head, draft, availability, new ProducedBlock(block, outcomes, events));
    }

    /// <summary>Appends a block that was prepared on the current head.</summary>
    /// <exception cref="InvalidOperationException">Another block was appended since this one was prepared.</exception>
    public void Commit(PreparedBlock block)
    {
        ArgumentNullException.ThrowIfNull(block);
        _session?.RequireIntact();
        if (!ReferenceEquals(block.Parent, Head) || !ReferenceEquals(block.Base, _state))
            throw new InvalidOperationException($"The block was prepared on another state than that at height {Head.Height}.");
        Append(block.Draft, block.Produced.Block.Header, block.Availability, block.Produced.Events);
    }

    /// <summary>Executes a block that was produced elsewhere, and appends it if the results match its header.</summary>
    /// <returns>The effects of the block's transactions.</returns>
    /// <exception cref="LedgerDivergedException">The block does not match this ledger. The ledger is unchanged.</exception>
    /// <exception cref="NotSupportedException">The block requires a later release. The ledger is unchanged.</exception>
    public ImmutableArray<TransactionEffects> Apply(Block block)
    {
        ArgumentNullException.ThrowIfNull(block);
        _session?.RequireIntact();
        RequireKnownRules();
        RequireSuccessor(block.Header);
        BlockDraft draft = Draft(TakeLayer(), block.Header.TimestampMs, block.Transactions.Length);
        foreach (SignedTransaction signed in block.Transactions)
        {
            TransactionOutcome outcome = draft.Add(signed);
            if (outcome.Kind != OutcomeKind.Included)
                throw new LedgerDivergedException(draft.Height, $"transaction {signed.Digest} is {outcome.Kind} ({outcome.RefusalReason})");
        }

        draft.Close();
        SparseMerkleMap availability = draft.Update(_availability);
        ImmutableArray<LedgerEvent> events = draft.Events();
        BlockHeader computed = draft.Header(availability.Root, events, _roots);
        if (computed != block.Header)
            RequireKnownProposals(block, draft.State);
        HeaderComparison.RequireEqual(computed, block.Header);
        Append(draft, block.Header, availability, events);
        return [.. draft.Effects];
    }

    /// <summary>
    /// Simulates a transaction in the next block, without checking its signature or nonce and without changing the ledger.
    /// </summary>
    /// <exception cref="LedgerException">The transaction would be refused.</exception>
    public TransactionEffects Simulate(Transaction transaction, ulong nowMs)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return Draft(_state.Fork(), Math.Max(Head.Header.TimestampMs, nowMs), capacity: 1).Simulate(transaction);
    }

    /// <summary>
    /// Returns the certificate checks that a transaction will need, so that a caching verifier can run them in advance on other threads.
    /// The list is empty if the transaction would be refused first.
    /// </summary>
    public IReadOnlyList<CertificateCheck> CertificatesToCheck(SignedTransaction signed)
    {
        ArgumentNullException.ThrowIfNull(signed);
        if (!IsWorthChecking(signed))
            return [];
        return CertificatesOf(signed.Transaction);
    }

    /// <summary>Returns the certificate checks for a future transaction, assuming that it executes in the current epoch.</summary>
    public IReadOnlyList<CertificateCheck> CertificatesOf(Transaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        CertifyingCommittee committee = CurrentCommittee.Certifying;
        return [.. transaction.Commands.Select(static command => command.Evidence).OfType<(Certificate Certificate, IntentType Type)>()
            .Select(evidence => new CertificateCheck(evidence.Certificate, committee, evidence.Type))];
    }

    /// <summary>Computes the hash of the entire state. The cost is proportional to the size of the state.</summary>
    public Bytes32 StateHash() => StateHasher.Hash(_state);

    private static LedgerHead HeadOf(BlockHeader header) => new(header.Height, header.ComputeHash(), header);

    private Block OpenFirstEpoch()
    {
        List<EventBody> bodies = [];
        BlockDraft draft = new(_state.Fork(), Network, parent: null, timestampMs: 0, _verifiers, capacity: 0);
        EpochChange.EndVoting(draft.State, nowMs: 0, bodies.Add);
        EpochChange.Begin(draft.State, nowMs: 0, bodies.Add);
        GenesisMarks.SwitchOnFeatures(draft.State, Genesis);
        RenewalState.Start(draft.State, draft.State.System.Value.TotalCapacity);
        draft.State.System.Value = draft.State.System.Value with { NextEventPosition = (ulong)bodies.Count };
        ImmutableArray<LedgerEvent> events =
            [.. bodies.Select(static (body, i) => new LedgerEvent((ulong)i, 0, LedgerEvent.NoTransaction, (uint)i, body))];
        BlockHeader header = draft.Header(_availability.Root, events, _roots);
        Append(draft, header, _availability, events);
        return new Block(header, []);
    }

    private BlockDraft Draft(LedgerState layer, ulong timestampMs, int capacity) =>
        new(layer, Network, Head, timestampMs, _verifiers, capacity);

    private LedgerState TakeLayer()
    {
        _session?.RequireIntact();
        LedgerState? idle = _idle;
        _idle = null;
        return ReferenceEquals(idle?.Parent, _state) ? idle! : _state.Fork();
    }

    private TransactionOutcome Run(BlockDraft draft, SignedTransaction signed) =>
        FindEffects(signed.Digest) is { } before ? TransactionOutcome.Repeated(before) : draft.Add(signed);

    private void RequireSuccessor(BlockHeader header)
    {
        if (header.Network != Network)
            throw new LedgerDivergedException(header.Height, $"it belongs to network {header.Network}, not {Network}");
        if (header.Height != Head.Height + 1 || header.Previous != Head.Hash)
            throw new LedgerDivergedException(header.Height, $"it does not follow block {Head.Height} with hash {Head.Hash}");
        if (header.TimestampMs < Head.Header.TimestampMs)
            throw new LedgerDivergedException(header.Height, "its time runs back");
    }

    private void Append(BlockDraft draft, BlockHeader header, SparseMerkleMap availability, ImmutableArray<LedgerEvent> events)
    {
        try
        {
            Advance(draft, header, availability, events);
            if (_session is not null)
                StoredHead.Save(_session, header);
        }
        catch (Exception ex) when (_session is not null)
        {
            _session.Abandon(ex);
            throw;
        }
    }

    private void Advance(BlockDraft draft, BlockHeader header, SparseMerkleMap availability, ImmutableArray<LedgerEvent> events)
    {
        bool epochChanged = draft.State.Now > _state.Now;
        HeadOutcome = BlockOutcome.Of(_state, draft.Effects, events);
        _indexes.Marks.Sweep(_state, draft.State);
        _indexes.Follow(_state, draft.State);
        draft.State.Commit();
        _idle = draft.State;
        _availability = availability.Commit();
        for (int i = 0; i < draft.Transactions.Count; i++)
            _recent.Add(draft.Transactions[i].Transaction.Expiry, draft.Effects[i]);
        _events.Add(events);
        _recentUse.Add(draft.PaidUnits);
        Head = HeadOf(header);
        if (!epochChanged)
            return;
        _recent.DropExpired(_state.Now);
        _session?.BeginEpoch();
    }
}
