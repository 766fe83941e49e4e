using Walrus.Core.Bcs;
using Walrus.Ledger.Snapshots;
using Walrus.Storage.Snapshots;

namespace Walrus.Runtime.Replication.History;

/// <summary>A snapshot in one of this process's folders.</summary>
internal sealed record SavedSnapshot(ILedgerSnapshots Folder, long Position)
{
    /// <summary>Lists the snapshots in the given folders, newest first.</summary>
    public static async Task<IEnumerable<SavedSnapshot>> ListAsync(ILedgerSnapshots?[] folders, CancellationToken cancellationToken)
    {
        List<SavedSnapshot> all = [];
        foreach (ILedgerSnapshots folder in folders.OfType<ILedgerSnapshots>())
            all.AddRange((await folder.ListAsync(cancellationToken)).Select(position => new SavedSnapshot(folder, position)));
        return all.OrderByDescending(static snapshot => snapshot.Position);
    }

    public async Task<SnapshotHeader> ReadHeaderAsync(CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> first = await Folder.ReadAsync(Position, cancellationToken).FirstOrDefaultAsync(cancellationToken);
        SnapshotHeader header = BcsFormat.FromBytes<SnapshotHeader>(first.Span);
        return header.JournalPosition == (ulong)Position
            ? header
            : throw new InvalidSnapshotException($"it covers {header.JournalPosition} entries, and not {Position} as its name says");
    }

    /// <summary>Reads the frames synchronously. Blocking is acceptable because loading a state keeps the thread busy anyway.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> ReadFrames(CancellationToken cancellationToken)
    {
        foreach (ReadOnlyMemory<byte> frame in Folder.ReadAsync(Position, cancellationToken).ToBlockingEnumerable(cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
            yield return frame;
        }
    }
}
