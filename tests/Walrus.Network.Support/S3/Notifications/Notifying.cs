using Walrus.Client.S3;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Notifications;
using Walrus.Support.Servers;
using Walrus.Testing;

namespace Walrus.Network.Support.S3.Notifications;

/// <summary>Shared helpers for the tests of event notifications.</summary>
internal static class Notifying
{
    public const string AllEvents =
        "<Event>s3:ObjectCreated:*</Event><Event>s3:ObjectRemoved:*</Event><Event>s3:LifecycleExpiration:*</Event>";

    /// <summary>Starts a network with the webhook "inbox", whose retries are 50 times as fast as usual.</summary>
    public static async Task<WalrusNetwork> StartAsync(
        this Networks networks, Database database, WebhookTarget inbox, Func<NotificationLimits, NotificationLimits>? change = null)
    {
        NotificationLimits limits = new() { FirstRetry = TimeSpan.FromMilliseconds(5) };
        return await WalrusNetwork.StartAsync(new()
        {
            Nodes = 4,
            Shards = 10,
            Epoch = TimeSpan.FromDays(30),
            S3Settings = new() { Webhooks = [new Webhook("inbox", inbox.Url, "token=")], Notifications = change?.Invoke(limits) ?? limits },
            S3Connection = database == Database.Postgres ? await networks.Postgres.CreateDatabaseAsync(networks.NewName()) : null,
        });
    }

    public static string Rule(string target = "inbox", string content = AllEvents) =>
        $"<QueueConfiguration><Queue>{NotificationRule.ArnOf(target)}</Queue>{content}</QueueConfiguration>";

    public static async Task<TestBucket> NotifyAsync(this TestBucket bucket, params string[] rules)
    {
        await bucket.SetAsync("?notification", "NotificationConfiguration", string.Concat(rules));
        return bucket;
    }

    /// <summary>Adds a webhook with the bucket's name to a shared network, and returns that name.</summary>
    public static string AddWebhook(this TestBucket bucket, WebhookTarget target)
    {
        bucket.Service<WebhookClient>().Add(new Webhook(bucket.Name, target.Url));
        return bucket.Name;
    }

    public static async Task<S3WebhookBody> GetWebhookAsync(this TestBucket bucket, string name = "inbox") =>
        (await bucket.GetAsync("/_walrus/status")).Json(S3Json.Default.S3StatusBody).Webhooks!.Single(webhook => webhook.Name == name);

    public static async Task<S3WebhookBody> UntilWebhookAsync(
        this TestBucket bucket, string reason, Func<S3WebhookBody, bool> holds, string name = "inbox")
    {
        S3WebhookBody? webhook = null;
        await Until(reason, async () => holds(webhook = await bucket.GetWebhookAsync(name)), () => $"{webhook}");
        return webhook!;
    }

    /// <summary>Waits until no event is waiting, so that a test can also assert which events did not arrive.</summary>
    public static Task<S3WebhookBody> UntilDeliveredAsync(this TestBucket bucket, string name = "inbox") =>
        bucket.UntilWebhookAsync("no event is waiting", static webhook => webhook.Waiting == 0, name);

    /// <summary>Deletes an object in the same way as a lifecycle rule.</summary>
    public static Task ExpireAsync(this TestBucket bucket, string key) => bucket.Service<CatalogDatabase>().WriteAsync(
        async db =>
        {
            KeyState state = await db.FindKeyAsync(await db.GetBucketAsync(bucket.Name), key);
            await db.DeleteKeyAsync(state, db.Now, EventOrigin.Lifecycle);
        },
        CancellationToken.None);

    /// <summary>Returns the distinct events. A request that is slow on a busy machine may be repeated.</summary>
    public static string[] Describe(this IEnumerable<ReceivedEvent> events) =>
        [.. events.DistinctBy(static one => one.Sequencer).Select(static one => $"{one}")];

    public static Task<long> CountRowsAsync(this TestBucket bucket, string table) =>
        bucket.Service<CatalogDatabase>().QueryAsync(db => db.NumberAsync($"SELECT count(*) FROM {table}"));
}
