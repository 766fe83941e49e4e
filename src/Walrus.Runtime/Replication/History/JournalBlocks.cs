using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Journals;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.History;

/// <summary>
/// Finds blocks in a journal. A block's position is its height plus the number of clock changes before it. In a journal that began with a
/// snapshot, the number of skipped blocks is subtracted. Pruning changes no position.
/// </summary>
internal static class JournalBlocks
{
    /// <summary>Returns the block at a height above 0, or null if the journal does not have it.</summary>
    public static async Task<Block?> FindAsync(ILedgerJournal journal, ulong height, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(journal);
        return (await LocateAsync(journal, height, cancellation))?.Block;
    }

    /// <summary>Returns whether a block is one of the journal's. One before its first block is compared with what is left.</summary>
    public static async Task<bool> HasAsync(ILedgerJournal journal, BlockHeader block, CancellationToken cancellationToken) =>
        await FindAsync(journal, block.Height, cancellationToken) is { } own
            ? own.Header == block
            : await DroppedBlocks.MayIncludeAsync(journal, block, cancellationToken);

    /// <summary>Returns the block at a height above 0 and its position, or null if the journal does not have it.</summary>
    internal static async Task<(long Position, Block Block)?> LocateAsync(
        ILedgerJournal journal, ulong height, CancellationToken cancellationToken) =>
        height == 0 ? null : await FromFirstAsync(first => SearchAsync(journal, height, first, cancellationToken));

    /// <summary>Returns the height of the journal's first block, which is 1 unless the journal begins with a snapshot.</summary>
    internal static async Task<ulong> FindFirstHeightAsync(ILedgerJournal journal, CancellationToken cancellationToken) =>
        (await FromFirstAsync(async first =>
            await FindFromAsync(journal, first, await journal.GetHeadAsync(cancellationToken) - 1, cancellationToken)))
        ?.Block.Header.Height ?? 1;

    /// <summary>Returns the last block, or null if the journal contains only the genesis.</summary>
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

    /// <summary>Runs a search from position 1 on, and again from the first position whenever it meets a record that is dropped.</summary>
    private static async Task<T> FromFirstAsync<T>(Func<long, Task<T>> search)
    {
        for (long first = ILedgerJournal.Whole; ;)
        {
            try
            {
                return await search(first);
            }
            catch (JournalPrunedException ex) when (ex.First > first)
            {
                first = ex.First;
            }
        }
    }

    private static async Task<(long Position, Block Block)?> SearchAsync(
        ILedgerJournal journal, ulong height, long low, CancellationToken cancellationToken)
    {
        long high = await journal.GetHeadAsync(cancellationToken) - 1;
        long place = Math.Max(low, (long)Math.Min(height, (ulong)Math.Max(high, 0)));
        for (bool isFirst = true; low <= place && place <= high; isFirst = false)
        {
            (long Position, Block Block)? found = await FindFromAsync(journal, place, high, cancellationToken);
            if (found?.Block.Header.Height == height)
                return found;
            // Every block takes at least one position, so the height difference narrows the search range. Probe the new bound next, because
            // it is exact if the journal has no clock changes.
            bool isBefore = found?.Block.Header.Height < height;
            if (isBefore)
                low = found!.Value.Position + (long)Math.Min(height - found.Value.Block.Header.Height, (ulong)high);
            else
                high = found is { } later ? Math.Min(place - 1, later.Position - (long)(later.Block.Header.Height - height)) : place - 1;
            place = !isFirst ? low + (high - low) / 2 : isBefore ? low : high;
        }

        return null;
    }

    /// <summary>Returns the first block at or after a position, or null if only clock changes follow.</summary>
    private static async Task<(long Position, Block Block)?> FindFromAsync(
        ILedgerJournal journal, long from, long to, CancellationToken cancellationToken)
    {
        for (long position = from; position <= to; position++)
        {
            if (await ReadAsync(journal, position, cancellationToken) is { } block)
                return (position, block);
        }

        return null;
    }

    private static async Task<Block?> ReadAsync(ILedgerJournal journal, long position, CancellationToken cancellationToken) =>
        await journal.FindAsync(position, cancellationToken) is { } record
        && BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is JournalEntry.Appended appended
            ? appended.Block
            : null;
}
