using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Dashboard.Buckets;
using Walrus.Dashboard.Tests.Pages;
using Walrus.S3.Tests;
using Walrus.S3.Tests.Notifications;
using Walrus.Support.Servers;
using Walrus.Testing;

namespace Walrus.Dashboard.Tests.Buckets;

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
        Services.AddSingleton(new DashboardOptions(GatewayPort: null) { S3 = new((await network.ListenAsync()).S3) });
        await Services.GetRequiredService<S3Session>().SignInAsync(network.S3.AccessKey, network.S3.SecretKey, CancellationToken.None);

        IRenderedComponent<WebhookList> list = await ShowAsync<WebhookList>(until: "tbody tr");

        Assert.Matches(@"inbox\s*Failing\s*1\s*0\s*0\s*It refused the connection\.", list.Find("tbody tr").TextContent);
    }
}
