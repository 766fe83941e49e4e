using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Replication.History;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.Pruning;

/// <summary>
/// Compares a block from before a journal's first one with what is left of that time: the last block of each epoch, which its hand-over
/// has. That reveals another network, and a history whose epochs had other heights, times or committees.
/// </summary>
internal static class DroppedBlocks
{
    /// <summary>Returns whether a block precedes the journal's first one, and nothing that is kept contradicts it.</summary>
    public static async Task<bool> MayIncludeAsync(ILedgerJournal journal, BlockHeader block, CancellationToken cancellationToken)
    {
        if (block.Height >= await JournalBlocks.FindFirstHeightAsync(journal, cancellationToken)
            || await LedgerFounding.FindAsync(journal, cancellationToken) is not { } genesis || NetworkId.Of(genesis) != block.Network)
            return false;

        // Block 0 follows from the genesis, and a journal that joined at a snapshot has no beginning to compare with.
        long first = await journal.GetFirstAsync(cancellationToken);
        if (block.Height == 0 || first == ILedgerJournal.Whole)
            return true;
        IAsyncEnumerable<CommitteeHandover> handovers = journal.ReadBeginningAsync(first, cancellationToken).Part(BeginningPart.Handovers)
            .Select(static piece => BcsFormat.FromBytes<CommitteeHandover>(piece.Span));
        return await MayIncludeAsync(handovers, block, cancellationToken);
    }

    /// <summary>Returns whether a block above height 0 may lie in the epochs that some hand-overs end, from the first one on.</summary>
    public static async Task<bool> MayIncludeAsync(
        IAsyncEnumerable<CommitteeHandover> handovers, BlockHeader block, CancellationToken cancellationToken)
    {
        BlockHeader? before = null;
        await foreach (CommitteeHandover handover in handovers.WithCancellation(cancellationToken))
        {
            BlockHeader end = handover.Checkpoint.Header;
            if (end.Height >= block.Height)
                return LiesBetween(before, block, end);
            before = end;
        }

        return false;
    }

    /// <param name="before">The last block of the previous epoch, or null in the first one.</param>
    /// <param name="block">A block whose height is above that one's, and not above the end's.</param>
    /// <param name="end">The last block of the epoch.</param>
    private static bool LiesBetween(BlockHeader? before, BlockHeader block, BlockHeader end)
    {
        if (block.Height == end.Height)
            return block == end;
        if (block.Height + 1 == end.Height)
            return block.ComputeHash() == end.Previous;
        return block.Epoch == end.Epoch && block.CommitteeHash == end.CommitteeHash && block.TimestampMs <= end.TimestampMs
            && (before is null || block.TimestampMs >= before.TimestampMs)
            && (before?.Height != block.Height - 1 || block.Previous == before.ComputeHash());
    }
}
