using Microsoft.Extensions.DependencyInjection;
using Walrus.Dashboard.Explorer;
using Walrus.Dashboard.Tests.Pages;
using Walrus.Ledger.Blocks;

namespace Walrus.Dashboard.Tests.Explorer;

public sealed class BlockSearchTests(LiveNetwork live) : PageContext(live)
{
    private BlockSearch Search => Services.GetRequiredService<BlockSearch>();

    [Fact]
    public async Task Blocks_that_do_not_match_are_folded_into_runs()
    {
        FoundBlocks found =
            await Search.FindAsync(9, static block => block.Header.Height is 2 or 4 or 5, known: null, CancellationToken.None);
        Assert.Equal(
            ["9-6", "5", "4", "3-3", "2", "1-0"],
            found.Fold().Select(static row => row.Block is { } block ? $"{block.Header.Height}" : $"{row.Newest}-{row.Oldest}"));
        Assert.False(found.HasOlder);
    }

    [Fact]
    public async Task A_page_reads_only_new_blocks_and_hands_its_oldest_to_the_next_page()
    {
        for (int i = 0; (await LookAsync()).Moment.Ledger.Head.Height < 25; i++)
            await Live.Network.Client.StoreAsync(new byte[] { (byte)i, 26 }, epochs: 1);
        FoundBlocks first = await Search.FindAsync(19, static _ => true, known: null, CancellationToken.None);
        Assert.Equal((20, false), (first.Blocks.Length, first.HasOlder));

        List<Block> read = [];
        FoundBlocks later = await Search.FindAsync(22, Note, first, CancellationToken.None);
        Assert.Equal([22UL, 21, 20], read.Select(static block => block.Header.Height));
        Assert.Equal(Enumerable.Range(3, 20).Reverse(), later.Blocks.Select(static block => (int)block.Header.Height));
        Assert.Equal((3UL, true), (later.Oldest, later.HasOlder));

        bool Note(Block block)
        {
            read.Add(block);
            return true;
        }
    }
}
