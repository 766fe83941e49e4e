using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Health;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.Network.Support.S3.Notifications;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Notifications;
using Walrus.Scenario.Tests.Cli.S3;
using Walrus.Support.Servers;
using Walrus.Testing;
using static Walrus.Network.Support.S3.Notifications.Notifying;

namespace Walrus.Scenario.Tests.S3.Notifications;

/// <summary>Tests the delivery to webhooks that fail in different ways.</summary>
public sealed class WebhookDeliveryTests(Networks networks)
{
    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Events_outlast_a_refusing_silent_and_resetting_target_and_a_crash_and_arrive_in_order(Database database)
    {
        using WebhookTarget target = new();
        await using WalrusNetwork network = await networks.StartAsync(
            database, target, static limits => limits with { RequestTimeout = TimeSpan.FromSeconds(1) });
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Rule());
        (TargetMode Mode, string Error)[] outages =
            [(TargetMode.Refusing, "refused"), (TargetMode.Silent, "did not respond"), (TargetMode.Resetting, "connection failed")];
        foreach ((int index, (TargetMode mode, string error)) in outages.Index())
        {
            await target.SetModeAsync(mode);
            await Task.WhenAll(Enumerable.Range(0, 20).Select(key => bucket.PutAsync($"{key}", new byte[index])));
            S3WebhookBody failing = await bucket.UntilWebhookAsync(
                $"the target is {mode}", webhook => webhook.LastError?.Contains(error, StringComparison.Ordinal) == true);
            Assert.Equal((20 * (index + 1), 0, true), (failing.Waiting, failing.SetAside, failing.IsFailing));
        }

        await network.KillSiloAsync(0);
        await target.SetModeAsync(TargetMode.Responding);
        await network.RestartSiloAsync(0);

        Assert.False((await bucket.UntilDeliveredAsync()).IsFailing);
        ILookup<string, int> sizes = target.Accepted.ToLookup(static one => one.Key, static one => (int)one["size"]!);
        Assert.Equal(20, sizes.Count);
        Assert.All(sizes, static key => Assert.Equal([0, 1, 2], key.Distinct()));
        Assert.All(sizes, static key => Assert.Equal(key.Order(), key));
    }

    [Fact]
    public async Task A_server_that_may_be_a_drill_keeps_its_events_until_it_has_taken_over()
    {
        using WebhookTarget target = await WebhookTarget.StartAsync();
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, target);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Rule());
        await bucket.UntilDeliveredAsync();
        int requests = target.Requests;
        RestoreHold restore = network.Services(0).GetRequiredService<RestoreHold>();
        JobRegistry jobs = network.Services(0).GetRequiredService<JobRegistry>();
        restore.MayBeDrill = true;

        await bucket.PutAsync("file", [1]);
        await Until("the job says why it waits", () => jobs.List().Any(static job => $"{job.Failure}".Contains("may be a drill")));
        Assert.Equal(requests, target.Requests);

        restore.MayBeDrill = false;
        await bucket.UntilDeliveredAsync();
        Assert.Contains(target.Accepted, static one => one.Key == "file");
    }

    [Fact]
    public async Task A_silent_target_delays_no_other_target()
    {
        using WebhookTarget silent = await WebhookTarget.StartAsync(TargetMode.Silent), healthy = await WebhookTarget.StartAsync();
        await using WalrusNetwork network = await networks.StartAsync(
            Database.Sqlite, silent, static limits => limits with { RequestTimeout = TimeSpan.FromHours(1) });
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Rule());
        await network.S3.AddWebhookAsync(bucket.Name, healthy.Url, "own");

        await bucket.PutAsync("first", [1]);
        await Until("the silent target has been called", () => silent.Requests == 1);
        await bucket.PutAsync("second", [1]);

        Assert.Equal("Bearer own", (await healthy.WaitForAsync(2))[0].Headers["Authorization"]);
        Assert.Equal(2, (await bucket.GetWebhookAsync()).Waiting);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_rejected_event_is_set_aside_and_the_operator_can_retry_or_discard_it(Database database)
    {
        using WebhookTarget target = await WebhookTarget.StartAsync();
        await using WalrusNetwork network = await networks.StartAsync(database, target);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Rule());
        target.StatusOf = static received => (int?)received["size"] == 0 ? 422 : 200;

        await bucket.PutAsync("key", []);
        await bucket.PutAsync("key", [1]);

        Assert.Equal(1, (await bucket.UntilDeliveredAsync()).SetAside);
        Assert.Equal((RetrySchedule.MaxRejections + 1, 1), (target.Requests, target.Accepted.Length));
        await Until("the health check reports it", () => bucket.Problems() is ["s3_events_undelivered"]);
        Assert.Contains("0 waiting, 1 set aside, 0 lost; last error", await network.RunS3Async("status"), StringComparison.Ordinal);

        Assert.Matches(@"queued\W+1", await network.RunS3Async("webhook", "retry", "inbox"));
        await Until("the event is retried", () => target.Requests == 2 * RetrySchedule.MaxRejections + 1);
        await bucket.UntilDeliveredAsync();
        Assert.Matches(@"discarded\W+1", await network.RunS3Async("webhook", "clear", "inbox"));
        await Until("the problem has ended", () => bucket.Problems() is []);
        Assert.Equal(0, await bucket.CountRowsAsync("webhook_event") + await bucket.CountRowsAsync("webhook_backlog"));
    }

    [Fact]
    public async Task A_rejected_event_does_not_hide_that_a_restore_may_have_lost_others()
    {
        using WebhookTarget target = await WebhookTarget.StartAsync();
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, target);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Rule());
        await bucket.Service<CatalogDatabase>().WriteAsync(static db => db.RecordRestoreAsync(), CancellationToken.None);
        target.StatusOf = static _ => 422;

        await bucket.PutAsync("key", [1]);
        await Until("the health check reports the rejection", () => Reason().Contains("has rejected 1", StringComparison.Ordinal));
        Assert.Contains("lost in a restore", Reason(), StringComparison.Ordinal);

        target.StatusOf = static _ => 200;
        await network.RunS3Async("webhook", "retry", "inbox");
        await target.WaitForAsync(1);
        await Until("only the restore is reported", () => Reason().StartsWith("Events for the webhook 'inbox'", StringComparison.Ordinal));

        string Reason() => bucket.Service<HealthRegistry>().FindReason(Problems.S3EventsUndelivered) ?? "";
    }

    [Theory, InlineData(500), InlineData(503)]
    public async Task Events_that_keep_failing_delay_only_their_own_keys(int status)
    {
        using WebhookTarget target = await WebhookTarget.StartAsync();
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, target);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Rule());
        target.StatusOf = received => (int?)received["size"] == 0 ? status : 200;

        await Task.WhenAll(Enumerable.Range(0, 100).Select(key => bucket.PutAsync($"stuck {key}", [])));
        await bucket.PutAsync("stuck 0", [1]);
        await bucket.PutAsync("other", [1]);

        await bucket.UntilWebhookAsync("the other key is delivered", static webhook => webhook.Waiting == 101);
        Assert.Equal(["ObjectCreated:Put other"], target.Accepted.Describe());
    }

    [Fact]
    public async Task An_open_request_delays_only_its_own_key()
    {
        using WebhookTarget target = await WebhookTarget.StartAsync(TargetMode.Silent);
        await using WalrusNetwork network = await networks.StartAsync(
            Database.Sqlite, target, static limits => limits with { RequestTimeout = TimeSpan.FromHours(1) });
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Rule());
        await bucket.PutAsync("slow", [1]);
        await Until("the first request hangs", () => target.Requests == 1);
        await target.SetModeAsync(TargetMode.Responding);

        await bucket.PutAsync("slow", [2]);
        await bucket.PutAsync("other", [1]);
        await bucket.DeleteAsync("other");

        await bucket.UntilWebhookAsync("the other key is delivered", static webhook => webhook.Waiting == 2);
        Assert.Equal(["ObjectCreated:Put other", "ObjectRemoved:Delete other"], target.Accepted.Describe());
    }

    [Fact]
    public async Task A_stalled_ledger_does_not_end_the_pause_of_a_failing_target()
    {
        using WebhookTarget target = await WebhookTarget.StartAsync(TargetMode.Resetting);
        await using WalrusNetwork network = await networks.StartAsync(
            Database.Sqlite, target, static limits => limits with { FirstRetry = TimeSpan.FromHours(1) });
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Rule());
        await bucket.PutAsync("key", [1]);
        await bucket.UntilWebhookAsync("the target has failed", static webhook => webhook.IsFailing);
        int requests = target.Requests;

        for (int call = 0; call < 5; call++)
        {
            bucket.Service<LedgerReplica>().Following.Fail(new IOException("The journal is away."));
            await bucket.Service<IGrainFactory>().GetGrain<IWebhookGrain>("inbox").DeliverAsync();
        }

        Assert.Equal(requests, target.Requests);
    }

    [Fact]
    public async Task Behind_a_proxy_a_webhook_gets_its_own_scheme_and_format_and_its_error_page_counts_as_its_response()
    {
        using WebhookTarget proxy = await WebhookTarget.StartAsync();
        proxy.StatusOf = static received => received.Key == "bad" ? 400 : 200;
        using TemporaryFolder data = new();
        IEnumerable<string> arguments = ServerProcessHandle.Arguments(
            ServerPorts.Find(), data.Path, "--roles", "node,gateway,s3", "--s3-port", $"{FreePorts.Take()}", "--nodes", "4",
            "--shards", "10", "--s3-webhooks", "inbox=http://receiver.invalid/", "--s3-minio-webhooks", "inbox");
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(arguments, new Dictionary<string, string>
        {
            ["http_proxy"] = $"http://{proxy.Url.Authority}",
            ["no_proxy"] = "",
            ["Walrus__S3WebhookTokens"] = "inbox=Basic YW5uOnNlY3JldA==",
        });
        S3Probe s3 = new(data.Path);
        await s3.SendAsync(HttpMethod.Put, "/photos");
        byte[] rules = Encoding.UTF8.GetBytes($"<NotificationConfiguration>{Rule()}</NotificationConfiguration>");
        await s3.SendAsync(HttpMethod.Put, "/photos", rules, query: new() { ["notification"] = "" });

        await s3.SendAsync(HttpMethod.Put, "/photos/bad", [1]);
        await s3.SendAsync(HttpMethod.Put, "/photos/good", [1]);

        ReceivedEvent good = (await proxy.WaitForAsync(1))[0];
        Assert.Equal(("Basic YW5uOnNlY3JldA==", "s3:ObjectCreated:Put"), (good.Headers["Authorization"], good.Name));
        await Until("the status has the target's response", async () =>
            (await s3.SendAsync(HttpMethod.Get, "/_walrus/status")).Contains("It responded with 400.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_webhook_that_a_test_adds_survives_a_restart()
    {
        using WebhookTarget target = new();
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await network.S3.AddWebhookAsync(bucket.Name, target.Url);
        await bucket.PutAsync("key", [1]);

        await network.KillSiloAsync(0);
        await target.SetModeAsync(TargetMode.Responding);
        await network.RestartSiloAsync(0);

        Assert.Equal(["ObjectCreated:Put key"], (await target.WaitForAsync(1)).Describe());
    }

    [Fact]
    public async Task A_redirect_is_not_followed_and_the_status_shows_no_URL()
    {
        using WebhookTarget target = await WebhookTarget.StartAsync(), elsewhere = await WebhookTarget.StartAsync();
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, target);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Rule());
        TestBucket stranger = await bucket.WithNewKeyAsync("user=stranger");
        (target.StatusOf, target.Location) = (static _ => 307, elsewhere.Url);

        await bucket.PutAsync("key", [1]);
        await Until("the request has been repeated", () => target.Requests > 1);

        Assert.Equal(0, elsewhere.Requests);
        Assert.Contains("redirects are not followed", (await bucket.GetWebhookAsync()).LastError, StringComparison.Ordinal);
        Assert.DoesNotMatch($"swordfish|token=|:{target.Url.Port}/", (await bucket.GetAsync("/_walrus/status")).Text);
        Assert.Equal(0, (await stranger.GetWebhookAsync()).Waiting);
        (await stranger.SendAsync("POST /_walrus/webhooks/inbox/clear?waiting=true")).Is("403 AccessDenied");
        (await stranger.SendAsync("PUT ?notification", "<NotificationConfiguration/>"u8.ToArray())).Is("403 AccessDenied");
        (await bucket.SendAsync("POST /_walrus/webhooks/typo/retry")).Is("404 NoSuchWebhook");
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_full_backlog_loses_events_visibly_but_affects_neither_puts_nor_other_buckets(Database database)
    {
        using WebhookTarget target = new();
        await using WalrusNetwork network = await networks.StartAsync(database, target, static limits => limits with { MaxBacklog = 5 });
        TestBucket busy = await (await TestBucket.CreateAsync(network, "busy")).NotifyAsync(Rule());
        TestBucket quiet = await (await TestBucket.CreateAsync(network, "quiet")).NotifyAsync(Rule());

        for (int key = 0; key < 8; key++)
            await busy.PutAsync($"{key}", [1]);
        await quiet.PutAsync("key", [1]);

        S3WebhookBody full = await busy.GetWebhookAsync();
        Assert.Equal((6, 3, 5), (full.Waiting, full.Lost, full.LargestBacklog));
        await Until("the health check reports it", () => busy.Problems().Contains("s3_events_undelivered"));
        OutlookEntry entry = Assert.Single(await busy.Service<WebhookMonitor>().ReadOutlookAsync(default));
        Assert.True(entry.IsAtRisk);
        await Until("the metrics count the loss", async () => (await network.Gateway.GetStringAsync("/metrics")).Split('\n').Any(IsLoss));

        Assert.Matches(@"discarded\W+6", await network.RunS3Async("webhook", "clear", "inbox", "--waiting"));
        Assert.Equal("0 waiting, 0 set aside, 0 lost", (await busy.GetWebhookAsync()).DescribeBacklog());

        static bool IsLoss(string line) => line.StartsWith("walrus_s3_webhook_events{", StringComparison.Ordinal)
            && line.Contains("state=\"lost\"", StringComparison.Ordinal) && line.Contains("} 3", StringComparison.Ordinal);
    }
}
