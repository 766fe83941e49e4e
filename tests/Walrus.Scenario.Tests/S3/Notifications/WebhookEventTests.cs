using System.Net;
using System.Text.Json.Nodes;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.S3.Util;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.Network.Support.S3.Notifications;
using Walrus.S3;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Notifications;
using Walrus.Scenario.Tests.Cli.S3;
using Walrus.Scenario.Tests.S3.Maintenance;
using Walrus.Support.Servers;
using Walrus.Testing;
using static Walrus.Network.Support.S3.Notifications.Notifying;

namespace Walrus.Scenario.Tests.S3.Notifications;

/// <summary>Tests which changes cause events, and what a webhook receives for them.</summary>
public sealed class WebhookEventTests(Networks networks)
{
    private const string Created = "<Event>s3:ObjectCreated:*</Event>", Inbox = "<Queue>arn:walrus:sqs::inbox:webhook</Queue>";

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Each_kind_of_change_sends_its_event_in_order(Database database)
    {
        using WebhookTarget target = await WebhookTarget.StartAsync();
        TestBucket bucket = await networks.CreateBucketAsync(database);
        await bucket.PutAsync("source", [1]);
        await bucket.NotifyAsync(Rule(bucket.AddWebhook(target)));

        await bucket.PutAsync("key", [1, 2, 3]);
        await bucket.PutAsync("key", [], $"x-amz-copy-source: {bucket.Name}/source");
        (await bucket.PostFormAsync(new() { ["key"] = "key" }, [4])).Is("204");
        string upload = await bucket.StartUploadAsync("key");
        Reply part = await bucket.PutAsync($"key?uploadId={upload}&partNumber=1", [5, 6]);
        for (int attempt = 0; attempt < 2; attempt++)
            (await bucket.CompleteAsync("key", upload, [(1, part.Headers["ETag"])])).Is("200");
        await bucket.DeleteAsync("key");
        await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        string version = (await bucket.PutAsync("key", [7])).Headers["x-amz-version-id"];
        await bucket.DeleteAsync("key");
        await bucket.DeleteAsync($"key?versionId={version}");
        await bucket.UntilDeliveredAsync(bucket.Name);

        ReceivedEvent[] events = [.. target.Accepted.DistinctBy(static one => one.Sequencer)];
        Assert.Equal(
            [
                "ObjectCreated:Put", "ObjectCreated:Copy", "ObjectCreated:Post", "ObjectCreated:CompleteMultipartUpload",
                "ObjectRemoved:Delete", "ObjectCreated:Put", "ObjectRemoved:DeleteMarkerCreated", "ObjectRemoved:Delete",
            ],
            events.Select(static one => one.Name));
        Assert.Equal([3, 1, 1, 2, null, 1, null, null], events.Select(static one => (int?)one["size"]));
        Assert.Equal((null, version), ((string?)events[0]["versionId"], (string?)events[^1]["versionId"]));
        Assert.Equal(events.OrderBy(static one => one.Sequencer, StringComparer.Ordinal), events);
    }

    [Theory]
    [InlineData("dir/a b+c.txt", "dir/a+b%2Bc.txt")]
    [InlineData("crème brûlée/100%2F\"<&>", "cr%C3%A8me+br%C3%BBl%C3%A9e/100%252F%22%3C%26%3E")]
    public async Task The_AWS_SDK_parses_an_event_and_its_key_decodes(string key, string encoded)
    {
        using WebhookTarget target = await WebhookTarget.StartAsync();
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.NotifyAsync(Rule(bucket.AddWebhook(target), $"<Id>thumbnails</Id>{Created}"));

        Reply stored = await bucket.PutAsync(key, [1, 2]);

        var record = Assert.Single(S3EventNotification.ParseJson((await target.WaitForAsync(1))[0].Json).Records);
        Assert.Equal((encoded, key), (record.S3.Object.Key, WebUtility.UrlDecode(record.S3.Object.Key)));
        Assert.Equal((2, stored.Headers["ETag"].Trim('"')), (record.S3.Object.Size, record.S3.Object.ETag));
        Assert.Equal(("aws:s3", "us-east-1", "thumbnails"), (record.EventSource, record.AwsRegion, record.S3.ConfigurationId));
        Assert.Equal(($"arn:aws:s3:::{bucket.Name}", "admin"), (record.S3.Bucket.Arn, record.UserIdentity.PrincipalId));
        Assert.Equal(stored.Headers["x-amz-request-id"], record.ResponseElements.XAmzRequestId);
    }

    [Fact]
    public async Task An_event_has_the_fields_that_handlers_for_MinIO_read()
    {
        using WebhookTarget target = await WebhookTarget.StartAsync();
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.NotifyAsync(Rule(bucket.AddWebhook(target)));

        await bucket.PutAsync("in/a b", [1], "Content-Type: image/png|x-amz-meta-taken-by: \"Ann\"");

        ReceivedEvent created = (await target.WaitForAsync(1))[0];
        JsonNode body = JsonNode.Parse(created.Json)!;
        Assert.Equal(("s3:ObjectCreated:Put", $"{bucket.Name}/in/a b"), ((string?)body["EventName"], (string?)body["Key"]));
        Assert.Equal(("ObjectCreated:Put in/a+b", "image/png"), ($"{created}", (string?)created["contentType"]));
        Assert.Equal(
            ["X-Amz-Meta-Taken-By=\"Ann\"", "content-type=image/png"],
            created["userMetadata"]!.AsObject().Select(static header => $"{header.Key}={header.Value}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_metadata_of_an_object_with_a_customers_key_is_not_sent()
    {
        using WebhookTarget target = await WebhookTarget.StartAsync();
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.NotifyAsync(Rule(bucket.AddWebhook(target)));
        const string Customer = "x-amz-server-side-encryption-customer";

        await bucket.PutAsync(
            "key", [1], $"x-amz-meta-owner: ann|{Customer}-algorithm: AES256|{Customer}-key: {Convert.ToBase64String(new byte[32])}"
                + $"|{Customer}-key-md5: cLyPS3KoaSFGi/joRB3OUQ==");

        Assert.Null((await target.WaitForAsync(1))[0]["userMetadata"]);
    }

    [Fact]
    public async Task Only_a_webhook_in_the_format_of_MinIO_gets_its_names_and_hears_of_an_expiry_as_a_removal()
    {
        using WebhookTarget minio = await WebhookTarget.StartAsync(), amazon = await WebhookTarget.StartAsync();
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new()
        {
            Nodes = 4,
            Shards = 10,
            S3Settings = new() { Webhooks = [new("minio", minio.Url) { Format = WebhookFormat.Minio }, new("inbox", amazon.Url)] },
        });
        const string Changes = $"{Created}<Event>s3:ObjectRemoved:*</Event>";
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Rule("minio", Changes), Rule("inbox", Changes));

        await bucket.PutAsync("in/a b", [1]);
        await bucket.ExpireAsync("in/a b");

        await Task.WhenAll(bucket.UntilDeliveredAsync("minio"), bucket.UntilDeliveredAsync());
        Assert.Equal(["s3:ObjectCreated:Put in%2Fa+b", "s3:ObjectRemoved:Delete in%2Fa+b"], minio.Accepted.Describe());
        Assert.Equal("minio:s3", (string?)minio.Accepted[0].Record["eventSource"]);
        Assert.Equal(["ObjectCreated:Put in/a+b"], amazon.Accepted.Describe());
    }

    [Fact]
    public async Task Filters_that_were_written_for_Amazon_or_MinIO_match()
    {
        using WebhookTarget target = await WebhookTarget.StartAsync();
        TestBucket bucket = await networks.CreateBucketAsync();
        string name = bucket.AddWebhook(target);
        await bucket.NotifyAsync(Rule(name, Created + Filter(("prefix", "my+photos/year%3D2026/"), ("suffix", "*.jpg"))));

        await bucket.PutAsync("my photos/year=2026/a.jpg", [1]);
        await bucket.PutAsync("my photos/year=2026/a.png", [1]);

        await bucket.UntilDeliveredAsync(name);
        Assert.Equal(["ObjectCreated:Put my+photos/year%3D2026/a.jpg"], target.Accepted.Describe());
    }

    [Fact]
    public async Task The_status_names_the_selected_types_that_are_never_sent()
    {
        using WebhookTarget target = new();
        TestBucket bucket = await networks.CreateBucketAsync();

        await bucket.NotifyAsync(Rule(bucket.AddWebhook(target), $"{Created}<Event>s3:ObjectAccessed:*</Event>"));

        Assert.Matches($@"{bucket.Name} .*; never sent: s3:ObjectAccessed:\*", await bucket.Network.RunS3Async("status"));
    }

    [Fact]
    public async Task Rules_filter_by_type_prefix_and_suffix_and_a_target_gets_each_event_once()
    {
        using WebhookTarget target = await WebhookTarget.StartAsync();
        TestBucket bucket = await networks.CreateBucketAsync();
        string name = bucket.AddWebhook(target), pictures = Created + Filter(("Prefix", "in/"), ("suffix", ".jpg"));
        string deletions = "<Event>s3:ObjectRemoved:Delete</Event>" + Filter(("prefix", "out/"));
        await bucket.NotifyAsync(Rule(name, pictures), Rule(name, $"<Id>again</Id>{pictures}"), Rule(name, deletions));

        foreach (string key in (string[])["in/a.jpg", "in/a.png", "IN/a.jpg", "out/a.jpg"])
        {
            await bucket.PutAsync(key, [1]);
            await bucket.DeleteAsync(key);
        }

        await bucket.UntilDeliveredAsync(name);
        Assert.Equal(["ObjectCreated:Put in/a.jpg", "ObjectRemoved:Delete out/a.jpg"], target.Accepted.Describe().Order());
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Rejected_and_rolled_back_writes_send_no_event(Database database)
    {
        using WebhookTarget target = await WebhookTarget.StartAsync();
        TestBucket bucket = await networks.CreateBucketAsync(database);
        await bucket.NotifyAsync(Rule(bucket.AddWebhook(target)));

        Reply[] racers = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => bucket.SendAsync("PUT key", [1], "If-None-Match: *")));
        await bucket.DeleteAsync("missing");
        await Assert.ThrowsAsync<S3Exception>(() => bucket.Service<CatalogDatabase>().WriteAsync(DeleteAndFailAsync, default));

        await bucket.UntilDeliveredAsync(bucket.Name);
        Assert.Single(racers, static reply => reply.Status == 200);
        Assert.Equal(["ObjectCreated:Put key"], target.Accepted.Describe());

        async Task DeleteAndFailAsync(SqlSession db)
        {
            KeyState state = await db.FindKeyAsync(await db.GetBucketAsync(bucket.Name), "key");
            await db.DeleteKeyAsync(state, db.Now, EventOrigin.Lifecycle);
            throw S3Exception.InvalidRequest("The write fails after its change.");
        }
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Lifecycle_rules_send_events_but_packing_does_not(Database database)
    {
        using WebhookTarget target = await WebhookTarget.StartAsync();
        await using WalrusNetwork network = await networks.StartAsync(database, target);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        foreach (string key in (string[])["logs/a", "logs/a", "kept"])
            await bucket.PutAsync(key, [1]);
        await bucket.NotifyAsync(Rule());
        await ObjectMaintenanceTests.AgeAsync(bucket, days: 3);

        await bucket.SetAsync("?lifecycle", "LifecycleConfiguration", """
            <Rule><Status>Enabled</Status><Filter><Prefix>logs/</Prefix></Filter><Expiration><Days>1</Days></Expiration>
                <NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule>
            """);
        await bucket.WaitAsync(minutes: 10);

        await bucket.UntilDeliveredAsync();
        Assert.False((await bucket.LocateAsync("kept")).IsWaiting);
        Assert.Equal(
            ["LifecycleExpiration:Delete logs/a", "LifecycleExpiration:DeleteMarkerCreated logs/a"], target.Accepted.Describe().Order());
        Assert.Equal("s3.amazonaws.com", (string?)target.Accepted[0].Record["userIdentity"]!["principalId"]);
        Assert.Equal("Bearer token=", target.Accepted[0].Headers["Authorization"]);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_restore_keeps_the_rules_drops_the_backlog_and_continues_with_higher_sequencers(Database database)
    {
        using WebhookTarget target = await WebhookTarget.StartAsync();
        await using WalrusNetwork network = await networks.StartAsync(database, target);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Rule());
        target.StatusOf = static received => received.Key == "old" ? 503 : 200;
        await bucket.PutAsync("key", [1]);
        await bucket.PutAsync("old", [1]);
        (await bucket.SendAsync("POST /_walrus/snapshot")).Is("200");
        await bucket.PutAsync("key", [1, 2]);
        await bucket.UntilWebhookAsync("only the old event waits", static webhook => webhook.Waiting == 1);

        await SnapshotTests.LoseDatabaseAsync(bucket);
        await Until("the catalog is restored", async () => (await bucket.SendAsync("POST /_walrus/restore")).Status == 200);
        await bucket.PutAsync("key", [1, 2, 3]);

        await bucket.UntilDeliveredAsync();
        Assert.Contains("events from before a restore may be missing", await network.RunS3Async("status"), StringComparison.Ordinal);
        IEnumerable<ReceivedEvent> events = target.Accepted.OrderBy(static one => one.Sequencer, StringComparer.Ordinal);
        Assert.Equal([1, 2, 3], events.DistinctBy(static one => one.Sequencer).Select(static one => (int)one["size"]!));

        await Until("the health check reports the loss", () => bucket.Problems().Contains("s3_events_undelivered"));
        await network.RunS3Async("webhook", "clear", "inbox");
        await Until("the report ends", () => !bucket.Problems().Contains("s3_events_undelivered"));
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Restoring_over_an_existing_database_counts_its_backlog_as_lost(Database database)
    {
        using WebhookTarget target = new();
        await using WalrusNetwork network = await networks.StartAsync(database, target);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).NotifyAsync(Rule());
        await bucket.PutAsync("key", [1]);
        Assert.Equal(1, (await bucket.GetWebhookAsync()).Waiting);

        await RestoreOverExistingDatabaseAsync(bucket);

        S3WebhookBody restored = await bucket.GetWebhookAsync();
        Assert.Equal((0, 1, 0), (restored.Waiting, restored.Lost, await bucket.CountRowsAsync("webhook_event")));
        Assert.True(restored.WasRestored);
        (await bucket.SendAsync("POST /_walrus/webhooks/inbox/clear")).Is("200");
        Assert.True(await bucket.GetWebhookAsync() is { Lost: 0, WasRestored: false });
    }

    [Fact]
    public async Task A_bucket_without_rules_or_listeners_writes_no_event_rows()
    {
        using WebhookTarget target = new();
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, target);
        TestBucket plain = await TestBucket.CreateAsync(network, "plain"), other = await TestBucket.CreateAsync(network, "other");
        await other.NotifyAsync(Rule());
        await using WalrusBucketWatcher watcher = await network.S3.WatchAsync("other");
        Subscription ofStranger = new(plain.Service<AccessKeys>().Root with { User = "stranger", IsRoot = false }, null, EventFilter.All);
        using EventListener listener = await plain.Service<EventFeed>().ListenAsync(ofStranger, default);

        await plain.PutAsync("key", [1]);
        await plain.DeleteAsync("key");

        Assert.Equal(0, await plain.CountRowsAsync("webhook_event") + await plain.CountRowsAsync("event_feed"));
        Assert.Equal(0, await plain.Service<CatalogDatabase>().QueryAsync(EventFeedTable.ReadLastSequenceAsync));
    }

    [Fact]
    public async Task The_AWS_SDK_sets_reads_and_removes_a_configuration_with_a_MinIO_ARN()
    {
        using WebhookTarget target = new();
        TestBucket bucket = await networks.CreateBucketAsync();
        using AmazonS3Client sdk = bucket.CreateSdk();
        QueueConfiguration sent = new()
        {
            Queue = $"arn:minio:sqs:eu-north-1:{bucket.AddWebhook(target)}:webhook",
            Events = [EventType.ObjectCreatedAll, new EventType("s3:ObjectAccessed:*")],
            Filter = new() { S3KeyFilter = new() { FilterRules = [new("Suffix", ".jpg")] } },
        };

        await sdk.PutBucketNotificationAsync(new() { BucketName = bucket.Name, QueueConfigurations = [sent, sent] });

        QueueConfiguration read = Assert.Single((await sdk.GetBucketNotificationAsync(bucket.Name)).QueueConfigurations);
        Assert.Equal((sent.Queue, ".jpg"), (read.Queue, Assert.Single(read.Filter.S3KeyFilter.FilterRules).Value));
        Assert.Equal(sent.Events, read.Events);
        Assert.NotEmpty(read.Id);
        await sdk.PutBucketNotificationAsync(new() { BucketName = bucket.Name });
        Assert.Empty((await bucket.GetAsync("?notification")).All("Queue"));
    }

    [Theory]
    [InlineData("Queue", $"<Queue>arn:walrus:sqs::unknown:webhook</Queue>{Created}", "400 InvalidArgument", "webhook named 'unknown'")]
    [InlineData("Queue", $"<Queue>http://127.0.0.1:9/hook</Queue>{Created}", "400 InvalidArgument", "the ARN of a webhook")]
    [InlineData("Queue", $"<Queue>arn:aws:sqs:us-east-1:123456789012:jobs</Queue>{Created}", "400 InvalidArgument", "ARN of a webhook")]
    [InlineData("Queue", $"{Inbox}<Event>s3:ObjectTagging:*</Event>", "400 InvalidArgument", "s3:ObjectTagging:*")]
    [InlineData("Queue", $"{Inbox}<Event></Event>", "400 InvalidArgument", "s3:ObjectCreated:*")]
    [InlineData("Queue", Inbox, "400 MalformedXML", "needs an Event")]
    [InlineData("Queue", $"{Inbox}{Created}<Filter><Prefix>a</Prefix></Filter>", "400 MalformedXML", "unknown element Prefix")]
    [InlineData("Topic", "", "501 NotImplemented", "topic")]
    [InlineData("CloudFunction", "", "501 NotImplemented", "function")]
    [InlineData("EventBridge", "", "501 NotImplemented", "EventBridge")]
    public async Task An_invalid_configuration_is_rejected_by_name(string kind, string rule, string outcome, string words)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        string document = $"<NotificationConfiguration><{kind}Configuration>{rule}</{kind}Configuration></NotificationConfiguration>";

        Reply reply = await bucket.SendAsync("PUT ?notification", document.ToUtf8());

        Assert.Contains(words, reply.Is(outcome).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_declared_webhook_is_added_and_removed_without_changing_other_rules()
    {
        using WebhookTarget target = new();
        TestBucket bucket = await networks.CreateBucketAsync();
        string name = bucket.AddWebhook(target);
        await bucket.NotifyAsync(Rule(name, $"<Id>own</Id>{Created}"));
        Bucket found = await bucket.Service<CatalogDatabase>().QueryAsync(db => db.GetBucketAsync(name));

        BucketSettings declared = DeclaredBucket.TryParseList($"{name}+notify=inbox+notify=inbox")![0].ApplyTo(found.Settings);

        Assert.Equal([name, "inbox"], declared.Notifications!.Select(static rule => rule.Target));
        Assert.Equal("own", Assert.Single(DeclaredBucket.TryParseList(name)![0].ApplyTo(declared).Notifications!).Id);
        Assert.Null(DeclaredBucket.TryParseList($"{name}+notify=http://127.0.0.1:9"));
    }

    private static string Filter(params (string Name, string Value)[] rules) => "<Filter><S3Key>"
        + string.Concat(rules.Select(static rule => $"<FilterRule><Name>{rule.Name}</Name><Value>{rule.Value}</Value></FilterRule>"))
        + "</S3Key></Filter>";

    /// <summary>Loads the catalog's own rows into it again, as a restore from a snapshot or a backup does.</summary>
    private static async Task RestoreOverExistingDatabaseAsync(TestBucket bucket)
    {
        CatalogDatabase catalog = bucket.Service<CatalogDatabase>();
        using MemoryStream rows = new();
        await catalog.ReadAsync(db => SnapshotFormat.SaveAsync(db, rows, onlyChanges: false));
        rows.Position = 0;
        await catalog.WriteAsync(db => SnapshotFormat.LoadAsync(db, rows), default);
    }
}
