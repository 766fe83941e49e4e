using System.Collections.Immutable;
using Walrus.Ledger.Blocks;
using Walrus.Runtime.Replication.History;

namespace Walrus.Dashboard.Explorer;

/// <summary>The blocks that matched a search, within the heights that it covered.</summary>
/// <param name="Newest">The height at which the search started.</param>
/// <param name="Oldest">The lowest height that it covered.</param>
/// <param name="Blocks">The matches, newest first.</param>
/// <param name="HasOlder">Whether this process has blocks below <paramref name="Oldest"/>.</param>
internal sealed record FoundBlocks(ulong Newest, ulong Oldest, ImmutableArray<Block> Blocks, bool HasOlder)
{
    /// <summary>
    /// Returns the matching blocks, newest first. Each run of other blocks is returned as a range of heights with a null block.
    /// </summary>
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
/// Searches the journal backwards, because the ledger has no index of transactions by account. Each search reads a bounded number of
/// blocks, and reports where the next search can continue.
/// </summary>
internal sealed class BlockSearch(LedgerArchive archive)
{
    public const int PageSize = 20;

    // The maximum number of blocks and commands that one search reads. An idle network produces this many blocks in a week.
    private const int Budget = 20_000;
    private const int MaxBatch = 320;

    /// <summary>Returns a page of matching blocks, searching downwards from a height.</summary>
    /// <param name="newest">The first height to look at.</param>
    /// <param name="known">An earlier result for the same condition. Its blocks are not read again.</param>
    public async Task<FoundBlocks> FindAsync(
        ulong newest, Func<Block, bool> matches, FoundBlocks? known, CancellationToken cancellationToken)
    {
        known = known?.Newest <= newest ? known : null;
        ulong floor = known?.Newest + 1 ?? 0, oldest = newest + 1;
        List<Block> found = [];
        int spent = 0;
        int size = PageSize;
        while (oldest > floor && found.Count < PageSize && spent < Budget)
        {
            Block[] batch = await ReadAsync(oldest - 1, (int)Math.Min((ulong)size, oldest - floor), cancellationToken);
            if (batch is [])
                return FirstPage(new FoundBlocks(newest, oldest, [.. found], HasOlder: false));
            found.AddRange(batch.Where(matches));
            oldest -= (ulong)batch.Length;
            spent += batch.Sum(CostOf);
            size = Math.Min(2 * batch.Length, MaxBatch);
        }

        return FirstPage(known is not null && oldest == floor
            ? known with { Newest = newest, Blocks = [.. found, .. known.Blocks] }
            : new FoundBlocks(newest, oldest, [.. found], HasOlder: oldest > 0));
    }

    private static FoundBlocks FirstPage(FoundBlocks all) =>
        all.Blocks.Length >= PageSize && all.Blocks[PageSize - 1].Header.Height is var last && last > all.Oldest
            ? new FoundBlocks(all.Newest, last, all.Blocks[..PageSize], HasOlder: true)
            : all;

    private static int CostOf(Block block) => 1 + block.Transactions.Sum(static signed => signed.Transaction.Commands.Length);

    /// <summary>
    /// Reads consecutive blocks, newest first. It returns fewer than requested if they are large or the journal starts at a snapshot, and
    /// none if the newest block is not retained.
    /// </summary>
    private async Task<Block[]> ReadAsync(ulong newest, int count, CancellationToken cancellationToken)
    {
        // The genesis is not in the journal.
        if (newest == 0)
            return [(await archive.FindAsync(0, cancellationToken))!];
        count = (int)Math.Min((ulong)count, newest);
        while (count > 0)
        {
            // The archive reads in ascending order and stops after a few megabytes, so shrink the range until it includes the newest block.
            List<Block>? blocks = await archive.ReadAsync(newest + 1 - (ulong)count, newest, cancellationToken);
            if (blocks?.Count == count)
                return [.. Enumerable.Reverse(blocks)];
            count = Math.Min(count / 2, blocks?.Count ?? count);
        }

        return [];
    }
}
