using System.Collections.Immutable;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Blocks;

namespace Walrus.Dashboard.Explorer;

/// <summary>The blocks that matched a search, within the heights that it covered.</summary>
/// <param name="Newest">The height at which the search started.</param>
/// <param name="Oldest">The lowest height that it covered.</param>
/// <param name="Blocks">The matches, newest first.</param>
/// <param name="HasOlder">Whether this process has blocks below <paramref name="Oldest"/>.</param>
internal sealed record FoundBlocks(ulong Newest, ulong Oldest, ImmutableArray<Block> Blocks, bool HasOlder)
{
    /// <summary>The matches, and the runs of other blocks between them, newest first. A run has no block.</summary>
    public IEnumerable<(ulong Newest, ulong Oldest, Block? Block)> Fold()
    {
        ulong above = Newest + 1;
        foreach (Block block in Blocks)
        {
            ulong height = block.Header.Height;
            if (height + 1 < above)
                yield return (above - 1, height + 1, null);
            yield return (height, height, block);
            above = height;
        }

        if (Oldest < above)
            yield return (above - 1, Oldest, null);
    }
}

/// <summary>
/// Searches the journal backwards, because the ledger has no index of transactions by account. Each search reads a bounded part, and
/// tells where the next one can continue.
/// </summary>
internal sealed class BlockSearch(LedgerArchive archive, LedgerBook book)
{
    public const int PageSize = 20;

    // A block and each of its transactions count as one. An idle network makes this many blocks in a week.
    private const int Budget = 20_000;
    private const int MaxBatch = 320;

    /// <summary>A page of matching blocks from a height downwards.</summary>
    /// <param name="newest">The first height to look at.</param>
    /// <param name="matches">The condition.</param>
    /// <param name="known">An earlier result for the same condition; its blocks are not read again.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    public async Task<FoundBlocks> FindAsync(
        ulong newest, Func<Block, bool> matches, FoundBlocks? known, CancellationToken cancellationToken)
    {
        known = known?.Newest <= newest ? known : null;
        ulong floor = known?.Newest + 1 ?? 0, oldest = newest + 1;
        List<Block> found = [];
        int spent = 0;
        for (int size = PageSize; oldest > floor && found.Count < PageSize && spent < Budget; size = Math.Min(2 * size, MaxBatch))
        {
            int count = (int)Math.Min((ulong)size, oldest - floor);
            Block[] batch = await ReadAsync(oldest - 1, count, cancellationToken);
            found.AddRange(batch.Where(matches));
            oldest -= (ulong)batch.Length;
            spent += batch.Sum(static block => 1 + block.Transactions.Length);
            if (batch.Length < count)
                return FirstPage(new FoundBlocks(newest, oldest, [.. found], HasOlder: false));
        }

        return FirstPage(known is not null && oldest == floor
            ? known with { Newest = newest, Blocks = [.. found, .. known.Blocks] }
            : new FoundBlocks(newest, oldest, [.. found], HasOlder: oldest > 0));
    }

    private static FoundBlocks FirstPage(FoundBlocks all) =>
        all.Blocks.Length >= PageSize && all.Blocks[PageSize - 1].Header.Height is var last && last > all.Oldest
            ? new FoundBlocks(all.Newest, last, all.Blocks[..PageSize], HasOlder: true)
            : all;

    /// <summary>Consecutive blocks, newest first. There are fewer if the journal began with a snapshot.</summary>
    private async Task<Block[]> ReadAsync(ulong newest, int count, CancellationToken cancellationToken)
    {
        ulong oldest = newest + 1 - (ulong)count;
        // The genesis is not in the journal.
        List<Block> blocks = oldest == 0 ? [(await archive.FindAsync(0, cancellationToken))!] : [];
        while (blocks.Count < count)
        {
            if (await archive.ReadAsync(oldest + (ulong)blocks.Count, newest, cancellationToken) is not { } more)
            {
                IReadOnlyList<Block> kept = await book.ListAsync(newest, count, known: [], cancellationToken);
                return [.. kept.TakeWhile((block, i) => block.Header.Height == newest - (ulong)i)];
            }

            blocks.AddRange(more);
        }

        return [.. Enumerable.Reverse(blocks)];
    }
}
