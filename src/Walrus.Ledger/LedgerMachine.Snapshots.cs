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

/// <content>Snapshots: taken between two blocks, written while blocks are appended, and read back.</content>
public sealed partial class LedgerMachine
{
    private const int LeavesAtATime = 4096;

    // While a snapshot is written, a state in memory is frozen, and changes go to a layer over it. A store gives a view instead.
    private LedgerState? _frozen;
    private IStateView? _view;

    /// <summary>Whether a snapshot is being written.</summary>
    public bool IsSnapshotOpen => _frozen is not null || _view is not null;

    /// <summary>
    /// The ledger as it is now. Until <see cref="EndSnapshot"/> it stays so, even as blocks are appended. No block may be prepared
    /// and not yet committed.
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
    /// Ends the open snapshot, once it is written or abandoned. Takes time in proportion to what changed since it was started.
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

    /// <summary>A machine that resumes where a snapshot was taken.</summary>
    /// <param name="genesis">The network's genesis.</param>
    /// <param name="verifier">Decides what certificates are worth.</param>
    /// <param name="frames">What <see cref="LedgerSnapshot.Write"/> gave.</param>
    /// <param name="header">What the snapshot is of.</param>
    /// <param name="options">How it is run.</param>
    /// <exception cref="InvalidSnapshotException">It is of another network, or not as it was made.</exception>
    /// <exception cref="BcsException">It is not a snapshot.</exception>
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
        catch (Exception beyond) when (beyond is ArithmeticException or ArgumentException)
        {
            // Bytes of the right form may still be numbers that no ledger ever has; the hash, which would tell, comes last.
            throw new InvalidSnapshotException($"it holds a value that no ledger has: {beyond.Message}");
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
