using System.Globalization;
using AngleSharp.Dom;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Explorer;
using Walrus.Dashboard.Pages;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Replication.History;

namespace Walrus.Network.Tests.Dashboard.Pages;

[Collection(nameof(DashboardCollection))]
public sealed class LedgerPageTests(LiveNetwork live) : PageContext(live)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task The_newest_blocks_are_listed_first_with_a_link_to_older_blocks()
    {
        for (int i = 0; (await LookAsync()).Moment.Ledger.Head.Height < 25; i++)
            await Live.Network.Client.StoreAsync(new byte[] { (byte)i, 25 }, epochs: 1);
        Services.GetRequiredService<NavigationManager>().NavigateTo("ledger?empty=true");
        IRenderedComponent<LedgerPage> page = await ShowAsync<LedgerPage>(until: ".blocks tbody tr");
        long[] heights = [.. page.FindAll(".blocks tbody th").Select(static cell => long.Parse(
            cell.TextContent, System.Globalization.NumberStyles.AllowThousands, System.Globalization.CultureInfo.InvariantCulture))];
        Assert.Equal(Enumerable.Range(0, 20).Select(step => heights[0] - step), heights);
        Assert.Equal($"ledger?before={heights[^1]}&empty=true", page.Find("nav a").GetAttribute("href"));
    }

    [Fact]
    public async Task A_block_page_shows_its_commands_and_events()
    {
        Block block = await FindAsync<CertifyBlob>();
        IRenderedComponent<BlockPage> page = await ShowAsync<BlockPage>(
            parameters => parameters.Add(static page => page.Height, (long)block.Header.Height), until: ".events li");
        Assert.Contains("certifies blob object", page.Find(".transactions").TextContent, StringComparison.Ordinal);
        IElement link = page.Find($".events a[href='blobs/{Live.Blob.BlobId}']");
        Assert.Contains("was certified until epoch", link.ParentElement!.TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_block_page_can_show_the_network_state_at_that_block()
    {
        Block block = await FindAsync<CertifyBlob>();
        IRenderedComponent<BlockPage> page = await ShowAsync<BlockPage>(
            parameters => parameters.Add(static page => page.Height, (long)block.Header.Height - 1), until: ".actions button");
        await page.Find(".actions button").ClickAsync(new());
        await page.WaitForElementAsync("[aria-labelledby=then] table", Limit);
        string[] blobs = [.. page.FindAll("[aria-labelledby=then] tbody tr")
            .Single(static row => row.Children[0].TextContent == "Blobs").Children.Select(static cell => cell.TextContent)];
        Assert.Equal("0", blobs[1]);
        // Other tests store blobs in the same network.
        Assert.InRange(int.Parse(blobs[2], CultureInfo.InvariantCulture), 1, int.MaxValue);
    }

    [Fact]
    public async Task A_transaction_is_found_by_its_digest_and_by_its_block()
    {
        Block block = await FindAsync<CertifyBlob>();
        TransactionDigest digest =
            block.Transactions.Single(static signed => signed.Transaction.Commands.Any(static command => command is CertifyBlob)).Digest;
        Services.GetRequiredService<NavigationManager>().NavigateTo($"ledger/transactions/{digest}?block={block.Header.Height}");
        IRenderedComponent<TransactionPage> page = await ShowAsync<TransactionPage>(
            parameters => parameters.Add(static page => page.Digest, digest.ToString()), until: ".commands li");
        Assert.Equal("Success", page.Find(".state").TextContent.Trim());
        IRenderedComponent<TransactionPage> unknown =
            await ShowAsync<TransactionPage>(parameters => parameters.Add(static page => page.Digest, "nothing"), until: ".empty");
        Assert.Contains("Invalid transaction digest", unknown.Find(".empty").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_account_shows_its_balance_and_objects()
    {
        await Live.Network.Holder.StakeAsync(Live.Network.Nodes[2], 5_000_000_000);
        IRenderedComponent<AccountPage> page =
            await ShowAsync<AccountPage>(parameters => parameters.Add(static page => page.Id, Live.Network.Holder.Address.ToString()));
        Assert.Contains(
            page.FindAll(".events li"), static item => item.TextContent.StartsWith("5 WAL staked with node-2", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_account_lists_its_sent_and_received_transactions()
    {
        Address stranger = Address.Parse($"0x{new string('7', 64)}");
        await Live.Network.Holder.PayAsync(stranger, 2_000_000_000);
        await Live.Network.Holder.PayAsync(stranger, 3_000_000_000);
        IRenderedComponent<AccountPage> page =
            await ShowAsync<AccountPage>(parameters => parameters.Add(static page => page.Id, $"{stranger}"), until: ".history");
        Assert.Equal(
            ["sends 3 WAL to 0x7777…7777", "sends 2 WAL to 0x7777…7777"],
            page.FindAll(".history [data-label=Action]").Select(static cell => cell.TextContent.Trim().Split(' ', 2)[1]));

        Block block = await FindAsync<CertifyBlob>();
        SignedTransaction sent = block.Transactions.First(static signed => signed.Transaction.Commands.OfType<CertifyBlob>().Any());
        Services.GetRequiredService<NavigationManager>().NavigateTo($"ledger?before={block.Header.Height + 1}");
        page = await ShowAsync<AccountPage>(
            parameters => parameters.Add(static page => page.Id, $"{sent.Transaction.Sender}"), until: ".history");
        Assert.Single(page.FindAll($".history th a[href='ledger/transactions/{sent.Digest}?block={block.Header.Height}']"));
    }

    [Fact]
    public async Task An_address_that_has_nothing_is_not_shown_as_an_account()
    {
        string cut = $"{Live.Network.Holder.Address}"[..^1];
        IRenderedComponent<AccountPage> page = await ShowAsync<AccountPage>(parameters => parameters.Add(static page => page.Id, cut));
        Assert.Contains("has 64 digits after 0x, and this has 63.", page.Find(".empty").TextContent, StringComparison.Ordinal);
        Assert.Empty(page.FindAll(".figures"));
    }

    [Fact]
    public async Task Known_accounts_nodes_blocks_and_epochs_are_found_by_their_names()
    {
        IRenderedComponent<LedgerPage> page = await ShowAsync<LedgerPage>();
        foreach (string name in (string[])["Gateway", "Treasury"])
            Assert.Equal(name, page.Find($".accounts th a[href='{await SearchAsync(name.ToLowerInvariant())}']").TextContent);
        Assert.Equal($"nodes/{Live.Network.Nodes[2].Id}", await SearchAsync("Node-2"));
        Assert.Equal("ledger/blocks/1", await SearchAsync("Block 1"));
        Assert.Equal("ledger/blocks/1", await SearchAsync("0,001"));
        Assert.Equal("epochs/1", await SearchAsync("epoch 1"));
        Assert.Null(await SearchAsync("block 99,999,999"));

        async Task<string?> SearchAsync(string text) =>
            (await Services.GetRequiredService<NetworkSearch>().FindAsync(text, before: null, (await LookAsync()).Moment, default))
            .Hits.SingleOrDefault()?.Link;
    }

    /// <summary>Returns the first block that contains a command of this type.</summary>
    private async Task<Block> FindAsync<TCommand>() where TCommand : Command
    {
        Walrus.Runtime.Replication.History.LedgerArchive archive =
            (LedgerArchive)Live.Network.Services(0).GetService(typeof(LedgerArchive))!;
        for (ulong height = 1; ; height++)
        {
            Block block = await archive.FindAsync(height)
                ?? throw new InvalidOperationException($"No block has a {typeof(TCommand).Name}.");
            if (block.Transactions.SelectMany(static signed => signed.Transaction.Commands).OfType<TCommand>().Any())
                return block;
        }
    }
}
