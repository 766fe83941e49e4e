using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Bcs;
using Walrus.Dashboard.Explorer;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Transactions;
using Walrus.Network.Tests.Dashboard.Pages;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Network.Tests.Dashboard.Explorer;

[Collection(nameof(DashboardCollection))]
public sealed class BlockSearchTests(LiveNetwork live) : PageContext(live)
{
    private BlockSearch Search => Services.GetRequiredService<BlockSearch>();

    [Fact]
    public async Task Blocks_that_do_not_match_are_collapsed_into_ranges()
    {
        FoundBlocks found =
            await Search.FindAsync(9, static block => block.Header.Height is 2 or 4 or 5, known: null, CancellationToken.None);
        Assert.Equal(
            ["9-6", "5", "4", "3-3", "2", "1-0"],
            found.Fold().Select(static row => row.Block is { } block ? $"{block.Header.Height}" : $"{row.Newest}-{row.Oldest}"));
        Assert.False(found.HasOlder);
    }

    [Fact]
    public async Task A_refresh_reads_only_new_blocks_and_moves_the_oldest_to_the_next_page()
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

    [Fact]
    public async Task A_search_reads_only_a_few_large_blocks_after_many_empty_ones()
    {
        await using MemoryLedgerJournal journal = new();
        BlockSearch search = await FillAsync(journal, first: 1, last: 700, static height => height <= 350 ? 64 : 0);
        List<ulong> read = [];

        FoundBlocks found = await search.FindAsync(700, Note, known: null, CancellationToken.None);

        Assert.InRange(found.Oldest, 310UL, 350UL);
        Assert.True(found.HasOlder);
        Assert.Equal(Enumerable.Range((int)found.Oldest, 701 - (int)found.Oldest).Reverse(), read.Select(static height => (int)height));

        bool Note(Block block)
        {
            read.Add(block.Header.Height);
            return false;
        }
    }

    [Fact]
    public async Task A_search_ends_at_the_first_block_of_a_journal_that_began_with_a_snapshot()
    {
        await using MemoryLedgerJournal journal = new();
        BlockSearch search = await FillAsync(journal, first: 437, last: 700, static _ => 0);

        FoundBlocks found = await search.FindAsync(700, static block => block.Header.Height == 437, known: null, CancellationToken.None);

        Assert.Equal((437UL, false), (found.Oldest, found.HasOlder));
        Assert.Single(found.Blocks);
    }

    /// <summary>Writes blocks with the given number of transactions. Each transaction has the maximum number of commands.</summary>
    private async Task<BlockSearch> FillAsync(MemoryLedgerJournal journal, ulong first, ulong last, Func<ulong, int> transactionsAt)
    {
        LedgerReplica replica = Live.Network.Services(0).GetRequiredService<LedgerReplica>();
        BlockHeader header = replica.Read(static machine => machine.Head.Header);
        using Ed25519Account sender = Ed25519Account.FromSeed(new byte[32]);
        TransactionBuilder commands = new();
        for (int i = 0; i < TransactionLimits.MaxCommands; i++)
            commands.Add(new TransferWal(sender.Address, Amount: 1));
        SignedTransaction signed = commands.Sign(header.Network, sender, nonce: 0, expiry: default);

        long position = await journal.AppendAsync(await journal.AcquireWriterAsync(), ["genesis"u8.ToArray()]);
        for (ulong height = first; height <= last; height++)
        {
            Block block = new(header with { Height = height }, [.. Enumerable.Repeat(signed, transactionsAt(height))]);
            position = await journal.AppendAsync(position, [BcsFormat.ToBytes<JournalEntry>(new JournalEntry.Appended(block))]);
        }

        return new BlockSearch(new LedgerArchive(journal, replica));
    }
}
