using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Dashboard;
using Walrus.Dashboard.Buckets;
using Walrus.Network.Support.S3;
using Walrus.Network.Support.S3.Notifications;
using Walrus.Network.Tests.Dashboard.Pages;
using Walrus.S3.Catalog;
using Walrus.Support.Servers;
using Walrus.Testing;

namespace Walrus.Network.Tests.Dashboard.Buckets;

[Collection(nameof(DashboardCollection))]
public sealed class WebhookListTests(LiveNetwork live, Networks networks) : PageContext(live)
{
    [Fact, Scenario]
    public async Task A_failing_webhook_is_listed_with_its_backlog_and_last_error()
    {
        using WebhookTarget target = new();
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, target);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Notifying.Rule());
        await bucket.PutAsync("key", [1]);
        await bucket.UntilWebhookAsync("the delivery has failed", static webhook => webhook.IsFailing);

        IRenderedComponent<WebhookList> list = await ShowAsync(network);

        Assert.Equal($"inbox {target.Url.Authority}", list.Find("tbody th").TextContent);
        Assert.Matches($@"{bucket.Name}\s*Failing\s*1\s*0\s*0\s*It refused the connection\.", list.Find("tbody tr").TextContent);
    }

    [Fact, Scenario]
    public async Task Retry_delivers_the_events_that_were_set_aside()
    {
        using WebhookTarget target = await WebhookTarget.StartAsync();
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, target);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Notifying.Rule());
        target.StatusOf = static received => (int?)received["size"] == 0 ? 422 : 200;
        await bucket.PutAsync("key", []);
        await bucket.PutAsync("key", [1]);
        await bucket.UntilWebhookAsync("one event is set aside", static webhook => webhook is { SetAside: 1, Waiting: 0 });
        IRenderedComponent<WebhookList> list = await ShowAsync(network);
        target.StatusOf = static _ => 200;

        await list.InvokeAsync(() => list.Find("button[aria-label='Retry inbox']").ClickAsync(new()));

        Assert.Equal("Queued 1 event for inbox again.", list.Find("[role=status]").TextContent.Trim());
        await Until("both events have arrived", () => target.Accepted.Describe().Length == 2);
    }

    [Fact, Scenario]
    public async Task A_webhook_is_incomplete_after_a_restore_even_if_no_lost_events_were_counted()
    {
        using WebhookTarget target = new();
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, target);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Notifying.Rule());
        await bucket.Service<CatalogDatabase>().WriteAsync(static db => db.RecordRestoreAsync(), CancellationToken.None);

        IRenderedComponent<WebhookList> list = await ShowAsync(network);

        Assert.Matches(@"Incomplete\s*0\s*0\s*0", list.Find("tbody tr").TextContent);
    }

    private async Task<IRenderedComponent<WebhookList>> ShowAsync(WalrusNetwork network)
    {
        Services.AddSingleton(new DashboardOptions(GatewayPort: null) { S3 = new((await network.ListenAsync()).S3) });
        await Services.GetRequiredService<S3Session>().SignInAsync(network.S3.AccessKey, network.S3.SecretKey, CancellationToken.None);
        return await ShowAsync<WebhookList>(until: "tbody tr");
    }
}
