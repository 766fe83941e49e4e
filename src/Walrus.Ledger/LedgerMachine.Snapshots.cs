using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Availability;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Queries;
using Walrus.Ledger.Snapshots;
using Walrus.Ledger.State;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger;

/// <content>
/// Taking and restoring snapshots. A snapshot is taken between two blocks, and is written while more blocks are appended.
/// </content>
internal sealed partial class LedgerMachine
{
    private const int LeavesAtATime = 4096;

    // While a snapshot is written, an in-memory state is frozen and changes go to a new layer. A stored state uses a view instead.
    private LedgerState? _frozen;
    private IStateView? _view;

    /// <summary>Whether a snapshot is being written.</summary>
    public bool IsSnapshotOpen => _frozen is not null || _view is not null;

    /// <summary>
    /// Takes a snapshot of the ledger. It stays unchanged until <see cref="EndSnapshot"/>, even as blocks are appended. Do not call this
    /// between preparing and committing a block.
    /// </summary>
    /// <exception cref="InvalidOperationException">Another snapshot is open.</exception>
    public LedgerSnapshot BeginSnapshot()
    {
        if (IsSnapshotOpen)
            throw new InvalidOperationException("One snapshot is taken at a time.");
        if (_session is not null)
            return BeginSnapshot(_session);
        LedgerState frozen = _frozen = _state;
        _state = frozen.Fork();
        return new LedgerSnapshot(Head, () => frozen, _recent.List());
    }

    /// <summary>
    /// Ends the open snapshot after it has been written or abandoned. The cost is proportional to the changes since the snapshot began.
    /// </summary>
    public void EndSnapshot()
    {
        if (!IsSnapshotOpen)
            throw new InvalidOperationException("No snapshot is open.");
        _view?.Dispose();
        _view = null;
        if (_frozen is null)
            return;
        _state.Commit();
        _state = _frozen;
        _frozen = null;
    }

    /// <summary>Creates a ledger that resumes from a snapshot.</summary>
    /// <param name="genesis">The network's genesis.</param>
    /// <param name="frames">The frames that <see cref="LedgerSnapshot.Write"/> produced.</param>
    /// <param name="options">The runtime options.</param>
    /// <exception cref="InvalidSnapshotException">The snapshot belongs to another network or is corrupt.</exception>
    /// <exception cref="BcsException">The data is not a snapshot.</exception>
    public static LedgerMachine Restore(
        Genesis genesis, ICertificateVerifier verifier, IEnumerable<ReadOnlyMemory<byte>> frames,
        out SnapshotHeader header, LedgerOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(frames);
        LedgerMachine machine = new(genesis, verifier, options);
        header = machine.Load(frames);
        return machine;
    }

    private SnapshotHeader Load(IEnumerable<ReadOnlyMemory<byte>> frames)
    {
        using IEnumerator<ReadOnlyMemory<byte>> source = frames.GetEnumerator();
        SnapshotHeader header = source.MoveNext()
            ? BcsFormat.FromBytes<SnapshotHeader>(source.Current.Span)
            : throw new InvalidSnapshotException("it is empty");
        if (header.Head.Network != Network)
            throw new InvalidSnapshotException($"it is of network {header.Head.Network}, not {Network}");
        try
        {
            Load(header, new ValueSource(source));
        }
        catch (Exception ex) when (ex is ArithmeticException or ArgumentException)
        {
            // Corrupt data can decode into impossible values before the state hash, which is checked last, detects the corruption.
            throw new InvalidSnapshotException($"it holds a value that no ledger has: {ex.Message}");
        }

        return header;
    }

    private void Load(SnapshotHeader header, ValueSource source)
    {
        _state = StateFormat.Read(source, _state.Rules, header.HasChallenge, _session);
        Bytes32 hash = source.StateHash();
        RememberedEffects.Read(source, _recent);
        Bytes32 claimed = source.Next(static (ref BcsReader r) => r.Bytes32());
        if (hash != claimed || !source.IsAtEnd())
            throw new InvalidSnapshotException($"its state has the hash {hash}, not {claimed}");
        foreach (SparseMerkleChange[] leaves in ListLeaves(_state).Chunk(LeavesAtATime))
            _availability = _availability.With([.. leaves]).Commit();
        if (_availability.Root != header.Head.AvailabilityRoot)
            throw new InvalidSnapshotException("its blobs are not those of its head");
        _state.Indexes = _indexes = LedgerIndexes.Build(_state, _session);
        ResumeAt(header.Head);
    }

    private void ResumeAt(BlockHeader header)
    {
        _events.StartAt(NextEventPosition);
        Head = HeadOf(header);
    }

    private static IEnumerable<SparseMerkleChange> ListLeaves(LedgerState state)
    {
        foreach ((BlobId blob, Blobs.BlobInfo info) in state.Blobs.Ascending())
        {
            if (AvailabilityValue.Of(state, info) is { } value)
                yield return new SparseMerkleChange(blob.Bytes, value.ComputeHash());
        }
    }
}
