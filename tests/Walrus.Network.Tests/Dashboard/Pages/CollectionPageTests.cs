using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Pages;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;

namespace Walrus.Network.Tests.Dashboard.Pages;

[Collection(nameof(DashboardCollection))]
public sealed class CollectionPageTests(LiveNetwork live) : PageContext(live)
{
    [Fact]
    public async Task Sites_and_folders_can_be_browsed_and_low_funds_are_flagged()
    {
        using WalrusAccount account = await Live.Network.CreateAccountAsync();
        using WalrusClient walrus = Live.Network.CreateClient(new() { Account = account });
        CollectionFile[] files = [CollectionFile.FromBytes("art/<b> #1.png", [1, 2]), CollectionFile.FromBytes("index.html", [3])];
        BlobId id = (await walrus.Collections.PublishAsync(files, new() { Name = "<i>gallery", KeepFor = TimeSpan.FromHours(2) })).Id;
        WalrusSite site = await walrus.Sites.CreateAsync(id, "shop");

        IRenderedComponent<CollectionsPage> list = await ShowAsync<CollectionsPage>();
        Assert.Equal("<i>gallery", list.Find($"a[href='collections/{id}']").TextContent);
        Assert.StartsWith("shop", RowOf(list, $"{site.Id}"), StringComparison.Ordinal);
        await Until("the funds are flagged", () => RowOf(list, $"{site.Id}").Contains("Funds are running low", StringComparison.Ordinal));

        Services.GetRequiredService<NavigationManager>().NavigateTo($"collections/{id}?path=art");
        IRenderedComponent<CollectionPage> page =
            await ShowAsync<CollectionPage>(parameters => parameters.Add(static page => page.Id, $"{id}"), until: "tbody a");
        Assert.Equal("<b> #1.png", page.Find("tbody a").TextContent);
        Assert.Equal($"http://localhost:31415/v1/collections/{id}/art/%3Cb%3E%20%231.png", page.Find("tbody a").GetAttribute("href"));
        Assert.Equal($"walrus keep {id} --for 1y", page.Find("pre").TextContent);
    }

    [Fact]
    public async Task A_site_ends_with_its_earliest_part_and_its_page_gives_its_own_address_first()
    {
        using WalrusAccount account = await Live.Network.CreateAccountAsync();
        using WalrusClient walrus = Live.Network.CreateClient(new() { Account = account });
        BlobId id = (await walrus.Collections.PublishAsync([CollectionFile.FromBytes("a", [21])], new() { Epochs = 2 })).Id;
        WalrusSite site = await walrus.Sites.CreateAsync(id, "uneven");
        BlobObject root = Live.Network.Ledger.Read(machine => machine.FindHolding(id, account.Address)).Owned.Single();
        TransactionBuilder extension = new();
        extension.Add(new ExtendBlob(root.Id, Epochs: 20));
        await walrus.Account.SubmitAsync(extension, CancellationToken.None);

        IRenderedComponent<CollectionsPage> list = await ShowAsync<CollectionsPage>();
        await Until("the parts are checked", () => RowOf(list, $"{site.Id}").Contains("start of epoch", StringComparison.Ordinal));
        Assert.Matches($@"start of epoch {root.End}\D", RowOf(list, $"{site.Id}"));

        IRenderedComponent<CollectionPage> page =
            await ShowAsync<CollectionPage>(parameters => parameters.Add(static page => page.Id, $"{site.Id}"), until: "tbody a");
        Assert.Equal(
            [$"http://localhost:31415/v1/sites/{site.Id}/", $"http://localhost:31415/v1/collections/{id}/"],
            page.FindAll(".card a").Take(2).Select(static link => link.GetAttribute("href")));
    }

    [Fact]
    public async Task The_publishing_command_offers_the_compact_encoding_and_a_collection_shows_its_own()
    {
        IRenderedComponent<CollectionsPage> list = await ShowAsync<CollectionsPage>();
        Assert.DoesNotContain("--encoding", list.Find("pre").TextContent, StringComparison.Ordinal);
        await list.Find("[aria-labelledby=publish] select").ChangeAsync(new ChangeEventArgs { Value = "Compact" });
        Assert.EndsWith(" --encoding compact", list.Find("pre").TextContent, StringComparison.Ordinal);

        PublishOptions options = new() { Encoding = EncodingType.Compact };
        BlobId id = (await Live.Network.Walrus.Collections.PublishAsync([CollectionFile.FromBytes("a", [89])], options)).Id;
        IRenderedComponent<CollectionPage> page =
            await ShowAsync<CollectionPage>(parameters => parameters.Add(static page => page.Id, $"{id}"), until: "tbody a");
        Assert.Contains("compact encoding", page.Find("dd").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_private_collection_is_shown_as_private_with_its_lifetime_and_without_links_to_the_gateway()
    {
        using WalrusClient walrus = Live.Network.CreateClient(new() { Encryption = EncryptionKey.Generate() });
        BlobId id = (await walrus.Collections.PublishAsync([CollectionFile.FromBytes("patients.csv", [1, 2, 3])])).Id;

        IRenderedComponent<CollectionsPage> list = await ShowAsync<CollectionsPage>();
        await Until("the root is read", () => RowOf(list, $"{id}").EndsWith("private", StringComparison.Ordinal));
        Assert.Contains("Not kept: only its owner extends it", RowOf(list, $"{id}"), StringComparison.Ordinal);

        IRenderedComponent<CollectionPage> page =
            await ShowAsync<CollectionPage>(parameters => parameters.Add(static page => page.Id, $"{id}"), until: ".figures");
        Assert.Equal(["Keep it", "A private collection"], page.FindAll("h2").Select(static heading => heading.TextContent));
        Assert.Matches(@"^\s*Encrypted\s*19 \w+ in 2 blobs", page.Find("dd").TextContent);
        Assert.Equal($"walrus download {id} copy --encryption-key-file KEY_FILE", page.Find("[aria-labelledby=private] pre").TextContent);
        Assert.Empty(page.FindAll(".card a"));
    }

    [Fact]
    public async Task An_ordinary_blob_is_not_shown_as_a_collection()
    {
        IRenderedComponent<CollectionPage> page =
            await ShowAsync<CollectionPage>(parameters => parameters.Add(static page => page.Id, $"{Live.Blob.BlobId}"));
        await Until("the page has read the blob", () => page.Markup.Contains("the blob is not a collection", StringComparison.Ordinal));
    }

    private static string RowOf(IRenderedComponent<CollectionsPage> list, string id) =>
        list.Find($"tr:has(a[href='collections/{id}'])").TextContent.Trim();
}
