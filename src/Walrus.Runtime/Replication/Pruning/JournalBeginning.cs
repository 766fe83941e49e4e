using System.Runtime.CompilerServices;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Snapshots;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.Pruning;

/// <summary>
/// The beginning of a pruned journal, or one that is about to be stored: the first block, the signed snapshot after it, and the hand-overs
/// that lead there from the genesis. The format is described in <c>docs/spec/storage-format.md</c>.
/// </summary>
/// <param name="First">The journal's record of the first block.</param>
/// <param name="Signed">The proof of the snapshot, which has not been verified.</param>
/// <param name="Snapshot">The snapshot's frames, which may be read several times.</param>
internal sealed record JournalBeginning(JournalRecord First, SignedSnapshot Signed, IAsyncEnumerable<ReadOnlyMemory<byte>> Snapshot)
{
    /// <summary>Reads the beginning of a journal, or returns null if the journal is whole.</summary>
    /// <exception cref="Core.ProtocolException">The frames are not a beginning.</exception>
    public static async Task<JournalBeginning?> FindAsync(ILedgerJournal journal, CancellationToken cancellationToken)
    {
        long first = await journal.GetFirstAsync(cancellationToken);
        return first != ILedgerJournal.Whole && await journal.FindAsync(first, cancellationToken) is { } record
            ? await ReadAsync(record, journal.ReadBeginningAsync(first, cancellationToken), cancellationToken)
            : null;
    }

    /// <summary>Reads a beginning from its first record and its frames, which are read several times.</summary>
    /// <inheritdoc cref="FindAsync" path="/exception"/>
    public static async Task<JournalBeginning> ReadAsync(
        JournalRecord first, IAsyncEnumerable<ReadOnlyMemory<byte>> frames, CancellationToken cancellationToken)
    {
        if (BcsFormat.FromBytes<JournalEntry>(first.Bytes.Span) is not JournalEntry.Appended appended)
            throw new InvalidSnapshotException($"record {first.Position} of the journal is not its block");
        ReadOnlyMemory<byte> certificate = await frames.Part(BeginningPart.Certificate).FirstOrDefaultAsync(cancellationToken);
        List<CommitteeHandover> handovers = await frames.Part(BeginningPart.Handovers)
            .Select(static piece => BcsFormat.FromBytes<CommitteeHandover>(piece.Span))
            .ToListAsync(cancellationToken);
        SignedSnapshot signed = new(appended.Block, BcsFormat.FromBytes<Certificate>(certificate.Span), handovers);
        return new JournalBeginning(first, signed, frames.Part(BeginningPart.Snapshot));
    }

    /// <summary>
    /// Verifies the signatures, trusting only the genesis, and returns the snapshot's frames. They are verified as they are read.
    /// </summary>
    /// <exception cref="Core.ProtocolException">Something is not what the committees have signed.</exception>
    public IEnumerable<ReadOnlyMemory<byte>> ReadVerified(LedgerFounding founding, CancellationToken cancellationToken)
    {
        Signed.Verify(founding.Genesis, founding.Certificates);
        return Signed.Check(Snapshot.ToBlockingEnumerable(cancellationToken)).Select(Place);
    }

    /// <summary>Returns the frames to store, with the given evidence of locks.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> WriteAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> evidence, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        yield return BeginningPart.Certificate.Frame(BcsFormat.ToBytes(Signed.Certificate));
        foreach (CommitteeHandover handover in Signed.Handovers)
            yield return BeginningPart.Handovers.Frame(BcsFormat.ToBytes(handover));
        await foreach (ReadOnlyMemory<byte> piece in evidence.WithCancellation(cancellationToken))
            yield return BeginningPart.Evidence.Frame(piece);
        await foreach (ReadOnlyMemory<byte> frame in Snapshot.Select(Place).WithCancellation(cancellationToken))
            yield return BeginningPart.Snapshot.Frame(frame);
    }

    /// <summary>Replaces the header's fields that nobody has signed. The beginning has every hand-over, so no turn is open.</summary>
    private ReadOnlyMemory<byte> Place(ReadOnlyMemory<byte> frame, int index) => index > 0 ? frame : BcsFormat.ToBytes(
        BcsFormat.FromBytes<SnapshotHeader>(frame.Span) with { JournalPosition = (ulong)First.Position + 1, OpenTurns = [] });
}
