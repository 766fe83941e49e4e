using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using static Microsoft.Playwright.Assertions;

namespace Walrus.System.Tests.Browser.Wallets;

[Suite(Suite.Dashboard), Needs(Tool.Chromium)]
public sealed class PublicationTests(Browser browser) : IClassFixture<Browser>
{
    [Fact]
    public async Task A_site_and_its_collection_appear_as_what_they_are_and_actions_cover_all_their_parts()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await using Holder holder = await Holder.ArriveAsync(browser, network);
        await holder.OpenFundedWalletAsync();
        using WalrusAccount account = WalrusAccount.FromFile(holder.KeyFile);
        using WalrusClient walrus = network.Live.CreateClient(new() { Account = account });
        CollectionFile[] files = [CollectionFile.FromBytes("index.html", [1, 2, 3])];
        BlobId id = (await walrus.Collections.PublishAsync(files, new() { Name = "pages", Epochs = 4 })).Id;
        await walrus.Sites.CreateAsync(id, "shop");
        uint end = Parts().Select(static part => part.End.Value).Distinct().Single();

        await Expect(holder.Page.Locator(".own-file h3")).ToHaveTextAsync(["shop site"]);
        await holder.TypeAsync(holder.Page.GetByLabel("More epochs"), "3");
        Assert.Empty(await holder.Window.InspectAsync("wallet-site"));
        await holder.PressAsync(holder.Button("Extend the site shop"));
        await holder.ConfirmAsync($"You have extended the site shop until epoch {end + 3} begins.");
        Assert.Equal([end + 3, end + 3], Parts().Select(static part => part.End.Value));

        await holder.Page.Locator(".own-file h3 a").ClickAsync();
        await Expect(holder.Page.Locator("h2")).ToHaveTextAsync(["The site's address", "Keep it", "/"]);
        Assert.Empty(await holder.Window.InspectAsync("site"));
        await holder.Page.GoBackAsync();

        await holder.PressAsync(holder.Button("Delete the site shop"));
        await Expect(holder.Dialog).ToContainTextAsync("This destroys the site's address");
        await holder.ConfirmAsync("You have deleted the site shop.");
        await Expect(holder.Page.Locator(".own-file h3")).ToHaveTextAsync(["pages collection"]);

        await holder.PressAsync(holder.Button("Delete the collection pages"));
        await Expect(holder.Dialog).ToContainTextAsync("This destroys your copy of all its files, in 2 blobs");
        await holder.ConfirmAsync("You have deleted the collection");
        Assert.Empty(network.Owned<BlobObject>(holder.Address));
        Assert.Empty(holder.Window.Complaints);

        IEnumerable<BlobObject> Parts() => network.Owned<BlobObject>(holder.Address).Where(static item => item.CertifiedEpoch is not null);
    }

    [Fact]
    public async Task A_private_collection_appears_as_private_and_is_extended_and_deleted_without_its_key()
    {
        await using HolderNetwork network = await HolderNetwork.StartAsync();
        await using Holder holder = await Holder.ArriveAsync(browser, network);
        await holder.OpenFundedWalletAsync();
        using WalrusAccount account = WalrusAccount.FromFile(holder.KeyFile);
        using WalrusClient walrus = network.Live.CreateClient(new() { Account = account, Encryption = EncryptionKey.Generate() });
        await walrus.Collections.PublishAsync([CollectionFile.FromBytes("scan.png", [1, 2, 3])], new() { Name = "scans", Epochs = 4 });
        uint end = Ends().Distinct().Single();

        await Expect(holder.Page.Locator(".own-file")).ToContainTextAsync("It is private.");
        await holder.TypeAsync(holder.Page.GetByLabel("More epochs"), "3");
        await holder.PressAsync(holder.Button("Extend the collection scans"));
        await holder.ConfirmAsync($"until epoch {end + 3} begins.");
        Assert.Equal([end + 3, end + 3], Ends());

        await holder.Page.Locator(".own-file h3 a").ClickAsync();
        await Expect(holder.Page.Locator("h2")).ToHaveTextAsync(["Keep it", "A private collection"]);
        Assert.Empty(await holder.Window.InspectAsync("private-collection"));
        await holder.Page.GoBackAsync();

        await holder.PressAsync(holder.Button("Delete the collection scans"));
        await Expect(holder.Dialog).ToContainTextAsync("This destroys your copy of all its files, in 2 blobs");
        await holder.ConfirmAsync("You have deleted the collection");
        Assert.Empty(Ends());
        Assert.Empty(holder.Window.Complaints);

        IEnumerable<uint> Ends() => network.Owned<BlobObject>(holder.Address).Select(static part => part.End.Value);
    }
}
