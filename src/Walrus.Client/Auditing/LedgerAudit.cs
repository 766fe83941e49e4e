using System.Collections.Concurrent;
using Walrus.Client.Ledger;
using Walrus.Core;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Stores;

namespace Walrus.Client.Auditing;

/// <summary>Thrown when replaying a ledger contradicts its committee's signatures or violates an invariant.</summary>
internal sealed class LedgerAuditException : ProtocolException
{
    internal LedgerAuditException(string message) : base(message) { }
}

/// <summary>A summary of what an audit verified.</summary>
/// <param name="Network">The network.</param>
/// <param name="Height">The height of the last block.</param>
/// <param name="Hash">The hash of the last block's header.</param>
/// <param name="Epoch">The current epoch.</param>
/// <param name="Blocks">The number of blocks executed.</param>
/// <param name="Transactions">The number of transactions. The signature of each was verified.</param>
/// <param name="Turns">The number of epoch changes.</param>
/// <param name="Handovers">The number of epoch changes whose hand-over was available and valid.</param>
/// <param name="CheckpointHeight">The height of the newest verified checkpoint, if any.</param>
/// <param name="StateHash">The hash of the whole state.</param>
internal sealed record LedgerAuditReport(
    NetworkId Network, ulong Height, Bytes32 Hash, Epoch Epoch, ulong Blocks, ulong Transactions,
    ulong Turns, ulong Handovers, ulong? CheckpointHeight, Bytes32 StateHash)
{
    /// <summary>The block of the signed snapshot at which the audit began, or null if it began at the genesis.</summary>
    public ulong? SnapshotHeight { get; init; }
}

/// <summary>
/// Replays a ledger block by block, and verifies it against the signatures of its committees. Header commitments, transaction
/// signatures and certificates are checked for each block, and the invariants are checked at the end. It uses neither files nor HTTP.
/// </summary>
internal sealed class LedgerAudit
{
    private readonly CheckedCertificates _certificates;
    private readonly LedgerMachine _machine;
    private readonly Dictionary<ulong, Checkpoint> _expected = [];
    private readonly ulong? _snapshotHeight;
    private ulong _blocks, _transactions, _turns, _handovers;
    private ulong? _checkpointHeight;

    /// <summary>Creates an audit that starts at a genesis.</summary>
    /// <exception cref="Walrus.Ledger.Errors.LedgerException">The genesis is invalid.</exception>
    public LedgerAudit(Genesis genesis, ICertificateVerifier? certificates = null, LedgerOptions? options = null)
    {
        _certificates = new CheckedCertificates(certificates ?? new CertificateVerifier());
        _machine = new LedgerMachine(genesis, _certificates, options);
    }

    /// <summary>Creates an audit that keeps the state in an empty store instead of in memory.</summary>
    internal LedgerAudit(StoreOptions store, Genesis genesis)
    {
        _certificates = new CheckedCertificates(new CertificateVerifier());
        _machine = LedgerMachine.Create(genesis, _certificates, store);
    }

    /// <summary>Creates an audit that starts at a snapshot, once the hand-overs from the genesis on have proven its signatures.</summary>
    /// <param name="store">An empty store, or null to keep the state in memory.</param>
    /// <param name="genesis">The only thing that is trusted.</param>
    /// <param name="signed">The proof of the snapshot.</param>
    /// <param name="frames">The snapshot.</param>
    /// <exception cref="ProtocolException">Something is not what the committees have signed.</exception>
    internal LedgerAudit(StoreOptions? store, Genesis genesis, SignedSnapshot signed, IEnumerable<ReadOnlyMemory<byte>> frames)
    {
        _certificates = new CheckedCertificates(new CertificateVerifier());
        signed.Verify(genesis, _certificates);
        _machine = store is null
            ? LedgerMachine.Restore(genesis, _certificates, signed.Check(frames), out _)
            : LedgerMachine.Restore(genesis, _certificates, store, signed.Check(frames), out _);
        _snapshotHeight = Height;
        _turns = _handovers = (ulong)signed.Handovers.Count;
    }

    /// <summary>The height of the last block.</summary>
    public ulong Height => _machine.Head.Height;

    /// <summary>
    /// Verifies the signatures of upcoming blocks in parallel, so that their sequential execution is fast. Certificates of later epochs are
    /// skipped, because their committees are not known yet.
    /// </summary>
    public void CheckAhead(IReadOnlyCollection<Block> blocks)
    {
        ArgumentNullException.ThrowIfNull(blocks);
        _certificates.Forget();
        Parallel.ForEach(
            blocks.SelectMany(
                static block => block.Transactions, static (block, transaction) => (block.Header.Epoch, Transaction: transaction)),
            next =>
            {
                if (!next.Transaction.HasValidSignature || next.Epoch != _machine.Epoch)
                    return;
                foreach (CertificateCheck check in _machine.CertificatesOf(next.Transaction.Transaction))
                    _certificates.CheckAhead(check);
            });
    }

    /// <summary>Executes the next block. If it changes the epoch, returns the change so that its hand-over can be checked.</summary>
    /// <exception cref="Walrus.Ledger.Errors.LedgerDivergedException">The block does not follow from the current state.</exception>
    /// <exception cref="LedgerAuditException">The committee signed a different block at this height.</exception>
    public EpochTurn? Apply(Block block)
    {
        ArgumentNullException.ThrowIfNull(block);
        _machine.Apply(block);
        _blocks++;
        _transactions += (ulong)block.Transactions.Length;
        if (_expected.Remove(Height, out Checkpoint? checkpoint))
            Check(checkpoint);
        EpochTurn? turn = EpochTurn.At(_machine);
        if (turn is not null)
            _turns++;
        return turn;
    }

    /// <summary>Verifies the hand-over that the outgoing committee signed at an epoch change.</summary>
    /// <exception cref="LedgerAuditException">The hand-over is for a different block.</exception>
    /// <exception cref="Walrus.Ledger.Proofs.InvalidProofException">The outgoing committee did not sign the hand-over.</exception>
    public void Check(EpochTurn turn, CommitteeHandover handover)
    {
        ArgumentNullException.ThrowIfNull(turn);
        ArgumentNullException.ThrowIfNull(handover);
        if (handover.Checkpoint.Header != turn.Header)
            throw new LedgerAuditException(
                $"The hand-over of epoch {turn.Header.Epoch} names another block, not the one at height {turn.Header.Height}.");
        handover.Verify(turn.Outgoing, _certificates);
        _handovers++;
    }

    /// <summary>Registers a checkpoint to verify when its block is applied. One that precedes the snapshot is ignored.</summary>
    public void Expect(Checkpoint checkpoint)
    {
        ArgumentNullException.ThrowIfNull(checkpoint);
        if (checkpoint.Header.Height == _snapshotHeight)
            Check(checkpoint);
        else if (_snapshotHeight is null || checkpoint.Header.Height > _snapshotHeight)
            _expected[checkpoint.Header.Height] = checkpoint;
    }

    /// <summary>Checks the invariants of the final state and returns the report.</summary>
    /// <exception cref="LedgerAuditException">An invariant is violated, or a block that the committee signed is missing.</exception>
    public LedgerAuditReport Finish()
    {
        if (_expected.Count > 0)
            throw new LedgerAuditException($"The committee signed block {_expected.Keys.Max()}, but the ledger ends at height {Height}.");
        if (LedgerInvariants.Check(_machine) is [string violated, ..])
            throw new LedgerAuditException($"At height {Height} an invariant does not hold: {violated}.");
        return new LedgerAuditReport(
            _machine.Network, Height, _machine.Head.Hash, _machine.Epoch, _blocks, _transactions,
            _turns, _handovers, _checkpointHeight, _machine.StateHash())
        {
            SnapshotHeight = _snapshotHeight,
        };
    }

    private void Check(Checkpoint checkpoint)
    {
        if (checkpoint.Header != _machine.Head.Header)
            throw new LedgerAuditException($"The committee signed another block at height {Height}.");
        Epoch epoch = checkpoint.Header.Epoch;
        Walrus.Ledger.Committees.Committee? committee = _machine.CurrentCommittee.Epoch == epoch
            ? _machine.CurrentCommittee
            : _machine.PreviousCommittee;
        if (committee is null || committee.Epoch != epoch)
            throw new LedgerAuditException($"No committee signs block {Height} of epoch {epoch}.");
        checkpoint.Verify(CommitteeRoster.Of(committee), _certificates);
        _checkpointHeight = Height;
    }
}

/// <summary>Caches certificates that were verified before the ledger needs them. This class is thread-safe.</summary>
internal sealed class CheckedCertificates(ICertificateVerifier inner) : ICertificateVerifier
{
    private readonly ConcurrentDictionary<Certificate, (CertificateCheck Check, CertifiedMessage Message)> _good =
        new(ReferenceEqualityComparer.Instance);

    /// <summary>Discards the cached results that were not used.</summary>
    public void Forget() => _good.Clear();

    public void CheckAhead(CertificateCheck check)
    {
        try
        {
            _good[check.Certificate] = (check, inner.Verify(check.Certificate, check.Committee, check.Type));
        }
        catch (InvalidCertificateException)
        {
            // The invalid certificate is detected again, and handled, when its transaction is executed.
        }
    }

    /// <inheritdoc/>
    public CertifiedMessage Verify(Certificate certificate, CertifyingCommittee committee, IntentType expected) =>
        _good.TryRemove(certificate, out (CertificateCheck Check, CertifiedMessage Message) known)
        && ReferenceEquals(known.Check.Committee, committee) && known.Check.Type == expected
            ? known.Message
            : inner.Verify(certificate, committee, expected);

    /// <inheritdoc/>
    public bool IsSignedBy(CertifyingCommittee committee, ushort member, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        inner.IsSignedBy(committee, member, message, signature);
}
