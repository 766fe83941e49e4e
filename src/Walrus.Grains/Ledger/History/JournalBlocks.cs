using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Journals;
using Walrus.Storage.Journals;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Finds blocks in a journal. Beside blocks it holds the genesis and moves of a development network's clock, so a block lies at its height
/// or behind it by the number of moves before it: a few looks find it.
/// </summary>
public static class JournalBlocks
{
    /// <summary>The block at a height above 0; null when the journal does not have it.</summary>
    public static async Task<Block?> FindAsync(ILedgerJournal journal, ulong height, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(journal);
        long low = (long)height;
        long high = await journal.GetHeadAsync(cancellation) - 1;
        // Most journals have no moves: the first look is at the first place that it can have.
        for (long place = low; low <= high; place = low + (high - low) / 2)
        {
            (long Position, Block Block)? found = await FindFromAsync(journal, place, high, cancellation);
            if (found?.Block.Header.Height == height)
                return found.Value.Block;
            if (found?.Block.Header.Height < height)
                low = found.Value.Position + 1;
            else
                high = place - 1;
        }

        return null;
    }

    /// <summary>The last block; null when there is none but the genesis.</summary>
    public static async Task<Block?> FindLastAsync(ILedgerJournal journal, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(journal);
        for (long position = await journal.GetHeadAsync(cancellation) - 1; position > 0; position--)
        {
            if (await ReadAsync(journal, position, cancellation) is { } block)
                return block;
        }

        return null;
    }

    /// <summary>The first block from a position on; none when only moves of the clock follow.</summary>
    private static async Task<(long Position, Block Block)?> FindFromAsync(ILedgerJournal journal, long from, long to, CancellationToken cancellationToken)
    {
        for (long position = from; position <= to; position++)
        {
            if (await ReadAsync(journal, position, cancellationToken) is { } block)
                return (position, block);
        }

        return null;
    }

    private static async Task<Block?> ReadAsync(ILedgerJournal journal, long position, CancellationToken cancellationToken) =>
        await journal.FindAsync(position, cancellationToken) is { } record && BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is JournalEntry.Appended appended
            ? appended.Block
            : null;
}
