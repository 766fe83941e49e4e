using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Dashboard;
using Walrus.Dashboard.Buckets;
using Walrus.Network.Support.S3;
using Walrus.Network.Tests.Dashboard.Pages;
using Walrus.Testing;

namespace Walrus.Network.Tests.Dashboard.Buckets;

[Collection(nameof(DashboardCollection))]
public sealed class UndoDeletionTests(LiveNetwork live) : PageContext(live)
{
    [Fact, Scenario]
    public async Task With_strict_undo_a_rewind_brings_back_all_that_the_root_key_has_deleted_in_the_dashboard()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4 });
        TestBucket bucket = await TestBucket.CreateAsync(network, "photos");
        await network.S3.SetUndoAsync(bucket.Name, TimeSpan.FromDays(7));
        await bucket.PutAsync("a", [1]);
        await bucket.PutAsync("folder/b", [2]);
        DateTimeOffset good = await bucket.CreateClient().MarkAsync(bucket.Name);
        Services.AddSingleton(new DashboardOptions(GatewayPort: null) { S3 = new((await network.ListenAsync()).S3) });
        await Services.GetRequiredService<S3Session>().SignInAsync(network.S3.AccessKey, network.S3.SecretKey, CancellationToken.None);

        IRenderedComponent<BucketView> file = await ShowAsync<BucketView>(
            static view => view.Add(it => it.Name, "photos").Add(it => it.File, "a"),
            until: ".file:not(.absent) [aria-labelledby=versions] li");
        Assert.Empty(file.FindAll("[aria-labelledby=versions] .delete"));
        await DeleteAsync(file, ".file-head .danger");
        Assert.Single(await bucket.ListAsync());

        IRenderedComponent<BucketView> settings = await ShowAsync<BucketView>(
            static view => view.Add(it => it.Name, "photos").Add(it => it.ShowsSettings, true), until: "[aria-labelledby=emptying]");
        await DeleteAsync(settings, "[aria-labelledby=emptying] button");
        Assert.Empty(await bucket.ListAsync());

        await bucket.CreateClient().RewindAsync(bucket.Name, good);
        await bucket.AssertHoldsAsync("a", [1]);
        await bucket.AssertHoldsAsync("folder/b", [2]);
    }

    /// <summary>Confirms the dialog that a button opens, which must not offer to delete versions.</summary>
    private static async Task DeleteAsync(IRenderedComponent<BucketView> view, string button)
    {
        await view.InvokeAsync(() => view.Find(button).ClickAsync(new()));
        await view.WaitForElementAsync("dialog [type=submit]:not([disabled])", TimeSpan.FromSeconds(30));
        Assert.Empty(view.FindAll("dialog [type=checkbox]"));
        await view.InvokeAsync(() => view.Find("dialog form").SubmitAsync());
    }
}
