using System.Security.Cryptography;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Contents;
using Walrus.Dashboard.Holders;
using Walrus.Dashboard.Pages;
using Walrus.Dashboard.Views;
using Walrus.Network.Tests.Dashboard.Pages;
using Walrus.Runtime.Operations.Holders;

namespace Walrus.Network.Tests.Dashboard.Views;

[Collection(nameof(DashboardCollection))]
public sealed class BlobNamesTests(LiveNetwork live) : PageContext(live)
{
    [Fact]
    public async Task Strangers_who_store_the_same_bytes_change_neither_the_name_nor_the_type_and_each_name_is_found()
    {
        string mark = $"{Guid.NewGuid()}";
        await StoreAsync(mark, $"hers-{mark}.txt", type: null);
        for (int stranger = 0; stranger < 5; stranger++)
            await StoreAsync(mark, $"theirs{stranger}-{mark}.html", "text/html");

        BlobView hers = await FindAsync($"hers-{mark}"), theirs = await FindAsync($"theirs3-{mark}");
        Assert.Equal(new FileLabel($"hers-{mark}.txt", Type: null), hers.Label);
        Assert.Equal(hers.Label, (await FindAsync($"{hers.Id}")).Label);
        Assert.Equal(new FileLabel($"theirs3-{mark}.html", "text/html"), theirs.Label);

        foreach (BlobView blob in (BlobView[])[hers, theirs])
        {
            Services.GetRequiredService<NavigationManager>().NavigateTo(blob.Link);
            IRenderedComponent<BlobPage> page = await ShowAsync<BlobPage>(page => page.Add(it => it.Id, $"{blob.Id}"));
            Assert.Equal(blob.Label.Name, page.Find("h1").TextContent);
            Assert.Equal(5, page.FindAll(".other-names a").Count);
            Assert.EndsWith($"/{blob.Named!.Object}?download=true", page.Find(".figures a").GetAttribute("href"), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_account_without_WAL_has_its_files()
    {
        Address owner = await StoreAsync($"{Guid.NewGuid()}", "first.txt", type: null);
        StakeBook stakes = Services.GetRequiredService<StakeBook>();

        Holding holding = Live.Network.Ledger.Read(machine => Holding.Read(machine, stakes, owner, after: null, count: 10));

        Assert.Equal("first.txt", FileLabel.Of(Assert.Single(holding.Files).Attributes).Name);
    }

    private async Task<BlobView> FindAsync(string text) =>
        Assert.Single(await Services.GetRequiredService<StoredFiles>().ListAsync(ulong.MaxValue, text, 20, CancellationToken.None)).Blob;

    /// <summary>Stores a text for a new address, and returns that address.</summary>
    private async Task<Address> StoreAsync(string text, string name, string? type)
    {
        Address owner = Address.Parse($"0x{RandomNumberGenerator.GetHexString(64, lowercase: true)}");
        using StringContent content = new(text)
        {
            Headers = { ContentType = type is null ? null : new(type), ContentDisposition = new("inline") { FileName = name } },
        };
        using HttpResponseMessage answer =
            await Live.Network.Gateway.PutAsync(new Uri($"/v1/blobs?epochs=3&send_object_to={owner}", UriKind.Relative), content);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        return owner;
    }
}
