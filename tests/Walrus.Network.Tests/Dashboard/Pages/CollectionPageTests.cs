using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Pages;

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
        await walrus.Sites.CreateAsync(id, "shop");

        IRenderedComponent<CollectionsPage> list = await ShowAsync<CollectionsPage>();
        Assert.Equal(["shop", "<i>gallery"], list.FindAll($"a[href='collections/{id}']").Select(static link => link.TextContent));
        Assert.Contains("Funds are running low", list.Find("[aria-labelledby=sites] td").TextContent, StringComparison.Ordinal);

        Services.GetRequiredService<NavigationManager>().NavigateTo($"collections/{id}?path=art");
        IRenderedComponent<CollectionPage> page =
            await ShowAsync<CollectionPage>(parameters => parameters.Add(static page => page.Id, $"{id}"), until: "tbody a");
        Assert.Equal("<b> #1.png", page.Find("tbody a").TextContent);
        Assert.Equal($"http://localhost:31415/v1/collections/{id}/art/%3Cb%3E%20%231.png", page.Find("tbody a").GetAttribute("href"));
        Assert.Equal($"walrus keep {id} --for 1y", page.Find("pre").TextContent);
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
    public async Task An_ordinary_blob_is_not_shown_as_a_collection()
    {
        IRenderedComponent<CollectionPage> page =
            await ShowAsync<CollectionPage>(parameters => parameters.Add(static page => page.Id, $"{Live.Blob.BlobId}"));
        await Until("the page has read the blob", () => page.Markup.Contains("the blob is not a collection", StringComparison.Ordinal));
    }
}
