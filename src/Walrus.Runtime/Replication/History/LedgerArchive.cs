using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Journals;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.History;

/// <summary>Reads the blocks that the journal keeps.</summary>
internal sealed class LedgerArchive(ILedgerJournal journal, LedgerReplica replica)
{
    private const int RangeBytes = 4 << 20;

    /// <summary>
    /// Returns the block at a height, or null if it is not kept or the replica has not reached it. Block 0 is computed rather than stored.
    /// </summary>
    public async Task<Block?> FindAsync(ulong height, CancellationToken cancellation = default)
    {
        (ulong head, Block genesis) = replica.Read(static machine => (machine.Head.Height, machine.GenesisBlock));
        if (height > head)
            return null;
        return height == 0 ? genesis : await JournalBlocks.FindAsync(journal, height, cancellation);
    }

    /// <summary>Returns the header at a height, or null if the replica has not reached that height or the block is not stored.</summary>
    internal async Task<BlockHeader?> FindHeaderAsync(ulong height, CancellationToken cancellationToken = default) =>
        replica.Headers.Find(height) ?? (await FindAsync(height, cancellationToken))?.Header;

    /// <summary>Returns whether a block precedes the snapshot that this journal begins with.</summary>
    internal async Task<bool> IsSkippedAsync(ulong height, CancellationToken cancellationToken = default) =>
        height > 0 && height < await JournalBlocks.FindFirstHeightAsync(journal, cancellationToken);

    /// <summary>Returns whether a block is one of this ledger's, as far as the journal can tell.</summary>
    internal async Task<bool> HasAsync(BlockHeader block, CancellationToken cancellationToken = default) =>
        await FindHeaderAsync(block.Height, cancellationToken) is { } own
            ? own == block
            : await DroppedBlocks.MayIncludeAsync(journal, block, cancellationToken);

    /// <summary>
    /// Reads a range of blocks above height 0, truncated after a few megabytes. Returns null if the first block is not stored.
    /// </summary>
    internal async Task<List<Block>?> ReadAsync(ulong from, ulong to, CancellationToken cancellationToken)
    {
        if (await JournalBlocks.LocateAsync(journal, from, cancellationToken) is not (long position, Block first))
            return null;
        List<Block> blocks = [first];
        if (from == to)
            return blocks;
        long bytes = 0;
        try
        {
            await foreach (JournalRecord record in journal.ReadAsync(position + 1, cancellationToken))
            {
                if (BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is JournalEntry.Appended appended)
                    blocks.Add(appended.Block);
                if (blocks[^1].Header.Height == to || (bytes += record.Bytes.Length) > RangeBytes)
                    break;
            }
        }
        catch (JournalPrunedException)
        {
            return null;
        }

        return blocks;
    }
}
