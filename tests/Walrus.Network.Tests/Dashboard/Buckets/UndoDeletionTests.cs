using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Dashboard.Buckets;
using Walrus.Dashboard.Tests.Pages;
using Walrus.S3.Tests;
using Walrus.Testing;

namespace Walrus.Dashboard.Tests.Buckets;

[Collection(nameof(DashboardCollection))]
public sealed class UndoDeletionTests(LiveNetwork live) : PageContext(live)
{
    [Fact, Scenario]
    public async Task With_strict_undo_a_rewind_brings_back_all_that_the_root_key_has_deleted_in_the_dashboard()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, S3 = new() { HasStrictUndo = true } });
        TestBucket bucket = await TestBucket.CreateAsync(network, "photos");
        await network.S3.SetUndoAsync(bucket.Name, TimeSpan.FromDays(7));
        await bucket.PutAsync("a", [1]);
        await bucket.PutAsync("folder/b", [2]);
        DateTimeOffset good = await bucket.CreateClient().MarkAsync(bucket.Name);
        Services.AddSingleton(new DashboardOptions(GatewayPort: null) { S3 = new((await network.ListenAsync()).S3) });
        await Services.GetRequiredService<S3Session>().SignInAsync(network.S3.AccessKey, network.S3.SecretKey, CancellationToken.None);

        IRenderedComponent<BucketView> file = await ShowAsync<BucketView>(
            static view => view.Add(it => it.Name, "photos").Add(it => it.File, "a"), until: ".delete button");
        await ClickAsync(file, ".delete button");
        await ClickAsync(file, ".delete .danger");
        Assert.Contains("walrus s3 delete-version photos/a", file.Find("[aria-labelledby=versions]").TextContent, StringComparison.Ordinal);

        IRenderedComponent<BucketView> settings = await ShowAsync<BucketView>(
            static view => view.Add(it => it.Name, "photos").Add(it => it.ShowsSettings, true), until: "[aria-labelledby=emptying]");
        await ClickAsync(settings, "[aria-labelledby=emptying] button");
        Assert.Empty(settings.FindAll("dialog [type=checkbox]"));
        await settings.InvokeAsync(() => settings.Find("dialog form").SubmitAsync());
        Assert.Empty(await bucket.ListAsync());

        await bucket.CreateClient().RewindAsync(bucket.Name, good);
        await bucket.AssertHoldsAsync("a", [1]);
        await bucket.AssertHoldsAsync("folder/b", [2]);
    }

    private static Task ClickAsync(IRenderedComponent<BucketView> view, string selector) =>
        view.InvokeAsync(() => view.Find(selector).ClickAsync(new()));
}
