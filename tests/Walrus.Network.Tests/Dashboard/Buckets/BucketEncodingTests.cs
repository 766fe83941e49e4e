using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Dashboard;
using Walrus.Dashboard.Buckets;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Network.Tests.Dashboard.Pages;
using Walrus.Testing;

namespace Walrus.Network.Tests.Dashboard.Buckets;

[Collection(nameof(DashboardCollection))]
public sealed class BucketEncodingTests(LiveNetwork live) : PageContext(live)
{
    private const string Card = "[aria-labelledby=encoding]";

    [Fact]
    public async Task A_new_bucket_gets_the_selected_encoding()
    {
        S3Session session = await SignInAsync(Live.Network);
        IRenderedComponent<BucketList> list = await ShowAsync<BucketList>(until: "form");

        await list.InvokeAsync(() => list.Find("form input").ChangeAsync(new ChangeEventArgs { Value = "selected" }));
        await list.InvokeAsync(() => list.FindAll("form select")[1].ChangeAsync(new ChangeEventArgs { Value = "compact" }));
        await list.InvokeAsync(() => list.Find("form").SubmitAsync());

        Assert.Equal("compact", Assert.Single(session.Status.Buckets, static bucket => bucket.Name == "selected").Encoding);
    }

    [Fact, Scenario]
    public async Task A_conversion_starts_only_after_a_warning_and_shows_its_progress()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4 });
        await network.S3.CreateCompactBucketAsync("photos");
        S3Session session = await SignInAsync(network);
        await session.Client.CallAsync(new(HttpMethod.Put, "photos", "a") { Body = new byte[100_000] }, CancellationToken.None);
        IRenderedComponent<BucketView> view = await ShowAsync<BucketView>(
            static view => view.Add(it => it.Name, "photos").Add(it => it.ShowsSettings, true), until: Card);

        await view.InvokeAsync(() => view.Find($"{Card} button").ClickAsync(new()));
        Assert.Equal("Take a new backup after you have started the conversion.", view.Find("dialog b").TextContent);
        Assert.Equal("compact", (await session.Client.GetStatusAsync(CancellationToken.None)).Buckets[0].Encoding);

        // With two nodes stopped, the conversion cannot finish before the page shows it.
        await Task.WhenAll(network.Nodes.Take(2).Select(static node => node.StopAsync()));
        await view.InvokeAsync(() => view.Find("dialog form").SubmitAsync());

        Assert.Equal("full", session.Status.Buckets[0].Encoding);
        Assert.Contains("left to convert", view.Find(Card).TextContent, StringComparison.Ordinal);
        Assert.Equal("0", view.Find($"{Card} progress").GetAttribute("value"));
    }

    [Fact, Scenario]
    public async Task The_space_card_shows_the_stored_bytes_their_size_on_disk_and_the_room_for_each_encoding()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4 });
        await network.S3.CreateCompactBucketAsync("photos");
        S3Session session = await SignInAsync(network);
        await session.Client.CallAsync(new(HttpMethod.Put, "photos", "a") { Body = new byte[1 << 20] }, CancellationToken.None);
        await session.RefreshAsync(CancellationToken.None);

        IRenderedComponent<BucketSpace> card = await ShowAsync<BucketSpace>(until: "dl");

        string[] values = [.. card.FindAll("dd").Select(static value => value.TextContent)];
        Assert.Matches(@"^1(\.0+)? MiB in 1 object$", values[0]);
        Assert.Matches(@"^1\.4\d* MiB", values[1]);
        Assert.All(values[2..], static room => Assert.Matches(@"^\d.* more in \w+ buckets$", room));
    }

    private async Task<S3Session> SignInAsync(WalrusNetwork network)
    {
        Services.AddSingleton(new DashboardOptions(GatewayPort: null) { S3 = new((await network.ListenAsync()).S3) });
        S3Session session = Services.GetRequiredService<S3Session>();
        await session.SignInAsync(network.S3.AccessKey, network.S3.SecretKey, CancellationToken.None);
        return session;
    }
}
