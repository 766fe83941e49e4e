using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Hashing;
using Walrus.Core.Messages;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Snapshots;
using Walrus.Runtime.Replication.History;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Runtime.Replication.Joining;

/// <summary>Where a process keeps the snapshots that it offers to new operators.</summary>
/// <param name="States">The state after each block that changes the epoch.</param>
/// <param name="Certificates">The committee's certificate for each state, stored as one frame under the state's position.</param>
internal sealed record EpochSnapshotStores(ILedgerSnapshots States, ILedgerSnapshots Certificates);

/// <summary>
/// Manages the snapshots taken at the start of each epoch. Every process computes identical bytes, so the committee can sign their hash. A
/// snapshot is served as length-prefixed frames. The first frame is the block. The other frames are the snapshot, adjusted for a journal
/// that contains only that block.
/// </summary>
internal sealed class EpochSnapshots(EpochSnapshotStores stores, ILedgerJournal journal)
{
    /// <summary>The length of a journal that holds the genesis and the snapshot's block.</summary>
    public const long JoinedPosition = SignedSnapshot.JoinedPosition;

    private readonly Channel<long> _written =
        Channel.CreateBounded<long>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });

    /// <summary>The positions of newly written snapshots. Only the newest position is buffered.</summary>
    public ChannelReader<long> Written => _written.Reader;

    /// <summary>The newest snapshot that this process has computed; its nodes sign this one.</summary>
    public SnapshotSummary? Computed { get; set; }

    /// <summary>The newest snapshot that has a certificate.</summary>
    public SnapshotOffer? Offer { get; set; }

    public EpochSnapshotStores Stores => stores;

    public async Task<long> WriteAsync(long position, IEnumerable<ReadOnlyMemory<byte>> frames, CancellationToken cancellationToken)
    {
        long length = await stores.States.WriteAsync(position, frames, cancellationToken);
        _written.Writer.TryWrite(position);
        return length;
    }

    /// <summary>Reads the bytes to serve, in chunks.</summary>
    /// <exception cref="InvalidSnapshotException">The snapshot does not belong to this journal.</exception>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        long position, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        bool isFirst = true;
        await foreach (ReadOnlyMemory<byte> frame in stores.States.ReadAsync(position, cancellationToken))
        {
            foreach (ReadOnlyMemory<byte> served in isFirst ? await BeginAsync(position, frame, cancellationToken) : [frame])
            {
                BcsWriter length = new(sizeof(uint));
                length.U32((uint)served.Length);
                yield return length.Written;
                yield return served;
            }

            isFirst = false;
        }
    }

    /// <summary>Returns whether the snapshot belongs to this journal and matches the summary's block. Only the header is read.</summary>
    public async Task<bool> FitsAsync(long position, SnapshotSummary summary, CancellationToken cancellationToken)
    {
        SnapshotHeader header = await new SavedSnapshot(stores.States, position).ReadHeaderAsync(cancellationToken);
        return header.Head.Height == summary.Height && (await FindBlockAsync(position, cancellationToken))?.Block.Header == header.Head;
    }

    /// <summary>Returns the certificate that is stored for a snapshot, or null if there is none.</summary>
    public async Task<Certificate?> FindCertificateAsync(long position, CancellationToken cancellationToken)
    {
        if (!(await stores.Certificates.ListAsync(cancellationToken)).Contains(position))
            return null;
        ReadOnlyMemory<byte> frame = await stores.Certificates.ReadAsync(position, cancellationToken).FirstAsync(cancellationToken);
        return BcsFormat.FromBytes<Certificate>(frame.Span);
    }

    /// <summary>Reads a snapshot to its end and hashes it.</summary>
    public async Task<SnapshotSummary> SummarizeAsync(long position, CancellationToken cancellationToken)
    {
        Blake2b256Hasher hasher = SnapshotSummary.BeginHash();
        ulong length = 0;
        await foreach (ReadOnlyMemory<byte> piece in ReadAsync(position, cancellationToken))
        {
            hasher.Update(piece.Span);
            length += (ulong)piece.Length;
        }

        var head = (await FindBlockAsync(position, cancellationToken))!.Block.Header;
        return new SnapshotSummary(head.Epoch.Plus(1), head.Height, hasher.Finish(), length);
    }

    /// <summary>Returns the first two frames: the block, and the snapshot's header with its operator-specific fields normalized.</summary>
    private async Task<ReadOnlyMemory<byte>[]> BeginAsync(long position, ReadOnlyMemory<byte> first, CancellationToken cancellationToken)
    {
        SnapshotHeader header = BcsFormat.FromBytes<SnapshotHeader>(first.Span);
        if (await FindBlockAsync(position, cancellationToken) is not { } entry || entry.Block.Header != header.Head)
            throw new InvalidSnapshotException("the journal does not have the block at its head");
        return [BcsFormat.ToBytes(entry.Block), BcsFormat.ToBytes(SignedSnapshot.AsSigned(header))];
    }

    private async Task<JournalEntry.Appended?> FindBlockAsync(long position, CancellationToken cancellationToken) =>
        await journal.FindKeptAsync(position - 1, cancellationToken) is { } record
            ? BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) as JournalEntry.Appended
            : null;
}

/// <summary>A snapshot that the committee has signed, and its position in this process's journal.</summary>
internal sealed record SnapshotOffer(long Position, SnapshotSummary Summary, Certificate Certificate);
