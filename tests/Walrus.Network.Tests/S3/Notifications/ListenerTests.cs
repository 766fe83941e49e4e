using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.Network.Support.S3.Notifications;
using Walrus.Runtime.Operations.Time;
using Walrus.S3;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Notifications;
using Walrus.S3.Protocol.Requests;
using Walrus.Support.Servers;
using Walrus.Testing;

namespace Walrus.Network.Tests.S3.Notifications;

/// <summary>Tests MinIO's listening call, and the watcher of the test network.</summary>
public sealed class ListenerTests(Networks networks)
{
    private const string Changes = "events=s3:ObjectRemoved:*&events=s3:ObjectCreated:*&events=s3:BucketCreated:*&ping=1";
    private const string McUserAgent = "MinIO (linux; amd64) minio-go/v7.0.90 mc/RELEASE";

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_listener_gets_later_changes_that_match_in_the_format_of_MinIO(Database database)
    {
        TestBucket bucket = await networks.CreateBucketAsync(database), other = await networks.CreateBucketAsync(database);
        await bucket.PutAsync("in/before.txt", [1]);
        using EventStream listener = await ListenAsync(bucket, $"{Changes}&prefix=in/&suffix=.txt");

        foreach (string key in (string[])["out/a.txt", "in/a.jpg", "in/é a+b.txt"])
            await bucket.PutAsync(key, [1], "User-Agent: mc-mirror:target");
        await other.PutAsync("in/other.txt", [1]);
        await bucket.DeleteAsync("in/before.txt");

        ReceivedEvent created = (await listener.NextAsync())!;
        Assert.Equal("s3:ObjectCreated:Put in/é a+b.txt", $"{created}");
        Assert.Equal("mc-mirror:target", (string?)created.Record["source"]!["userAgent"]);
        Assert.Equal("s3:ObjectRemoved:Delete in/before.txt", $"{await listener.NextAsync()}");
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Repeated_parameters_may_be_signed_in_either_order_but_not_changed(bool sortsValues)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        using HttpRequestMessage changed = Sign(bucket, $"/{bucket.Name}", Changes, sortsValues);
        changed.RequestUri = new Uri($"{changed.RequestUri}&events=s3:LifecycleExpiration:*");

        using EventStream listener = await EventStream.OpenAsync(bucket, Sign(bucket, $"/{bucket.Name}", Changes, sortsValues));

        (await bucket.SendAsync(changed)).Is("403 SignatureDoesNotMatch");
    }

    [Fact]
    public async Task Anonymous_callers_links_strangers_and_unknown_events_are_refused()
    {
        TestBucket open = await networks.CreateBucketAsync(isPublic: true), closed = await networks.CreateBucketAsync();
        TestBucket stranger = await closed.WithNewKeyAsync("user=stranger");
        S3Signer signer = new(new Uri(open.Network.S3.Url), open.Key!.AccessKey, open.Key.SecretKey, TimeProvider.System);
        Uri link = signer.Presign(HttpMethod.Get, $"/{open.Name}", TimeSpan.FromHours(1), new() { ["events"] = "s3:ObjectCreated:*" });

        (await (open with { Key = null }).SendAsync("GET ?events=s3:ObjectCreated:*")).Is("403 AccessDenied");
        (await (open with { Key = null }).SendAsync("GET /?events=s3:ObjectCreated:*")).Is("403 AccessDenied");
        (await open.SendAsync(new HttpRequestMessage(HttpMethod.Get, link))).Is("403 AccessDenied");
        (await stranger.SendAsync("GET ?events=s3:ObjectCreated:*")).Is("403 AccessDenied");
        (await open.SendAsync("GET ?events=put")).Is("400 InvalidArgument");
        (await open.SendAsync("GET ?events=s3:ObjectCreated:*&ping=0")).Is("400 InvalidArgument");
    }

    [Fact]
    public async Task A_listener_sees_only_what_a_listing_would_show_it()
    {
        TestBucket bucket = await networks.CreateBucketAsync(), alice = await bucket.WithNewKeyAsync("user=alice");
        await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        string version = (await bucket.PutAsync("alice/hidden", [1])).Headers["x-amz-version-id"];
        await bucket.DeleteAsync("alice/hidden");
        await bucket.SetPolicyAsync(
            AllowListing("""{"StringLike": {"s3:prefix": "alice/*"}}"""), AllowListing("""{"StringEquals": {"s3:delimiter": "/"}}"""));

        // Alice may list the top level with a delimiter, which must not let her see the keys below it.
        await alice.GetAsync("?delimiter=/");
        (await alice.SendAsync("GET ?events=s3:ObjectCreated:*&delimiter=/")).Is("403 AccessDenied");
        using EventStream listener = await ListenAsync(alice, $"{Changes}&prefix=alice/");
        await bucket.PutAsync("bob/a", [1]);
        await bucket.DeleteAsync($"alice/hidden?versionId={version}");
        await bucket.DeleteAsync("alice/hidden");
        await bucket.PutAsync("alice/a", [1]);

        ReceivedEvent seen = (await listener.NextAsync())!;
        Assert.Equal(("alice/a", ""), (seen.Key, (string?)seen.Record["userIdentity"]!["principalId"]));
        (await bucket.SendAsync("DELETE ?policy")).Is("204");
        await bucket.PutAsync("alice/b", [1]);
        Assert.Null(await listener.NextAsync());
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_listener_on_the_whole_server_sees_its_own_buckets_until_its_key_is_deleted(Database database)
    {
        TestBucket foreign = await networks.CreateBucketAsync(database, isPublic: true);
        TestBucket own = await foreign.WithNewKeyAsync($"user={foreign.Name}") with { Name = networks.NewName() };
        using EventStream listener = await EventStream.OpenAsync(own, Sign(own, "/", Changes));

        await own.PutAsync("", []);
        await foreign.PutAsync("foreign", [1]);
        await own.PutAsync("own", [1]);
        Assert.Equal("own", (await listener.NextAsync())!.Key);

        (await foreign.SendAsync($"DELETE /_walrus/keys/{own.Key!.AccessKey}")).Is("204");
        await (own with { Key = foreign.Key }).PutAsync("secret", [1]);
        Assert.Null(await listener.NextAsync());
    }

    [Fact]
    public async Task A_listener_follows_the_current_policy_of_its_key()
    {
        TestBucket root = await networks.CreateBucketAsync();
        TestBucket holder = await root.WithPolicyKeyAsync(Keys.Statement("Allow", "*", "*"));
        using EventStream listener = await ListenAsync(holder, Changes);

        await root.ChangeKeyAsync(holder, new(Policy: Keys.Policy(Keys.Statement("Allow", "ListBucket", "*"))));
        await root.PutAsync("listed", [1], "x-amz-meta-note: unreadable");
        ReceivedEvent seen = (await listener.NextAsync())!;
        Assert.Equal("listed", seen.Key);
        Assert.DoesNotContain("unreadable", seen.Record.ToJsonString(), StringComparison.Ordinal);

        await root.ChangeKeyAsync(holder, new(Policy: Keys.Policy(Keys.Statement("Allow", "PutObject", "*"))));
        await root.PutAsync("secret", [1]);
        Assert.Null(await listener.NextAsync());
    }

    [Fact, Scenario]
    public async Task A_listener_follows_the_current_end_of_its_key()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, LikeProduction = true });
        TestBucket root = await TestBucket.CreateAsync(network);
        DateTimeOffset soon = network.Clock.Read().Now.AddMinutes(10);
        TestBucket extended = await root.WithKeyAsync(new(Expires: soon)), shortened = await root.WithKeyAsync(new());
        using EventStream lasting = await ListenAsync(extended, Changes), ending = await ListenAsync(shortened, Changes);

        await root.ChangeKeyAsync(extended, new(NeverExpires: true));
        await root.ChangeKeyAsync(shortened, new(Expires: soon));
        await network.Clock.AdvanceAsync(TimeSpan.FromMinutes(11));
        await root.PutAsync("later", [1]);

        Assert.Null(await ending.NextAsync());
        Assert.Equal("later", (await lasting.NextAsync())?.Key);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_mirror_hears_only_what_happens_to_the_current_object(Database database)
    {
        TestBucket bucket = await networks.CreateBucketAsync(database);
        List<string> versions = await PutThreeVersionsAsync(bucket);
        using EventStream mirror = await ListenAsync(bucket, Changes, McUserAgent);
        using EventStream other = await ListenAsync(bucket, Changes);

        await bucket.DeleteAsync($"key?versionId={versions[0]}");
        await bucket.DeleteAsync($"key?versionId={versions[2]}");
        Assert.Equal(["Copy 2"], await mirror.DescribeAsync(1));
        string marker = (await bucket.SendAsync("DELETE key")).Headers["x-amz-version-id"];
        Assert.Equal(["DeleteMarkerCreated "], await mirror.DescribeAsync(1));
        await bucket.DeleteAsync($"key?versionId={marker}");
        Assert.Equal(["Copy 2"], await mirror.DescribeAsync(1));
        await bucket.DeleteAsync($"key?versionId={versions[1]}");
        Assert.Equal(["Delete "], await mirror.DescribeAsync(1));

        Assert.Equal(["Delete ", "Delete ", "DeleteMarkerCreated ", "Delete ", "Delete "], await other.DescribeAsync(5));
    }

    [Fact]
    public async Task A_mirror_does_not_hear_of_a_version_that_is_already_gone()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        List<string> versions = await PutThreeVersionsAsync(bucket);
        using EventStream mirror = await ListenAsync(bucket, Changes, McUserAgent);

        Reply deleted = await bucket.SendAsync("POST ?delete", $"""
            <Delete><Object><Key>key</Key><VersionId>{versions[2]}</VersionId></Object>
                <Object><Key>key</Key><VersionId>{versions[1]}</VersionId></Object></Delete>
            """.ToUtf8());

        deleted.Is("200");
        Assert.Equal(["Copy 1"], await mirror.DescribeAsync(1));
    }

    [Theory]
    [InlineData("s3:ObjectRemoved:*", "s3:ObjectRemoved:Delete")]
    [InlineData("s3:ObjectRemoved:*&events=s3:LifecycleExpiration:*", "s3:LifecycleExpiration:Delete")]
    public async Task An_expiry_is_a_removal_unless_the_listener_asks_for_lifecycle_events(string types, string name)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("old", [1]);
        await bucket.PutAsync("later", [1]);
        using EventStream listener = await ListenAsync(bucket, $"events={types}&ping=1");

        await bucket.ExpireAsync("old");
        await bucket.DeleteAsync("later");

        Assert.Equal($"{name} old", $"{await listener.NextAsync()}");
    }

    [Fact]
    public async Task Only_a_listener_that_may_read_an_object_gets_more_metadata_than_the_marker_of_mc()
    {
        TestBucket bucket = await networks.CreateBucketAsync(), alice = await bucket.WithNewKeyAsync("user=alice");
        await bucket.SetPolicyAsync(AllowListing("""{"StringLike": {"s3:prefix": "*"}}"""), """
            {"Effect": "Allow", "Principal": {"AWS": "alice"}, "Action": "s3:GetObject", "Resource": "ARN/*",
                "Condition": {"StringEquals": {"s3:ExistingObjectTag/shared": "yes"}}}
            """);
        using EventStream listener = await ListenAsync(alice, Changes);

        foreach (string shared in (string[])["yes", "no"])
            await bucket.PutAsync("key", [1], $"x-amz-tagging: shared={shared}|x-amz-meta-owner: ann|x-amz-meta-mm-source-mtime: noon");

        ReceivedEvent readable = (await listener.NextAsync())!, hidden = (await listener.NextAsync())!;
        Assert.Equal("ann", (string?)readable["userMetadata"]?["X-Amz-Meta-Owner"]);
        Assert.Equal("""{"X-Amz-Meta-Mm-Source-Mtime":"noon"}""", hidden["userMetadata"]!.ToJsonString());
        Assert.Null(hidden["contentType"]);
    }

    [Fact]
    public async Task A_wildcard_in_the_prefix_does_not_evade_a_policy()
    {
        TestBucket bucket = await networks.CreateBucketAsync(), alice = await bucket.WithNewKeyAsync("user=alice");
        await bucket.SetPolicyAsync(AllowListing("""{"StringLike": {"s3:prefix": "?/*"}}"""));

        using HttpMessageInvoker http = new(bucket.Network.S3.CreateHandler());
        using HttpResponseMessage refusal = await http.SendAsync(Sign(alice, $"/{bucket.Name}", $"{Changes}&prefix=*/"), default);

        Assert.Equal(HttpStatusCode.Forbidden, refusal.StatusCode);
    }

    [Fact]
    public async Task A_new_denial_that_tests_a_header_ends_a_running_listener()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        using EventStream listener = await ListenAsync(bucket, Changes, userAgent: "crawler");

        await bucket.SetPolicyAsync("""
            {"Effect": "Deny", "Principal": "*", "Action": "s3:ListBucket", "Resource": "ARN",
                "Condition": {"StringEquals": {"aws:UserAgent": "crawler"}}}
            """);
        await bucket.PutAsync("key", [1]);

        Assert.Null(await listener.NextAsync());
    }

    [Fact]
    public async Task A_listener_without_pings_gets_spaces_instead_of_empty_records()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        using HttpMessageInvoker http = new(bucket.Network.S3.CreateHandler());
        using HttpResponseMessage response = await http.SendAsync(Sign(bucket, $"/{bucket.Name}", "events=s3:ObjectCreated:*"), default);
        using StreamReader lines = new(await response.Content.ReadAsStreamAsync());

        await bucket.PutAsync("key", [1]);

        string line = (await lines.ReadLineAsync())!;
        Assert.Equal((' ', "key"), (line[0], new ReceivedEvent(line).Key));
    }

    [Fact]
    public async Task Minio_js_gets_pings_without_asking_because_it_needs_one_to_stop()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        using HttpMessageInvoker http = new(bucket.Network.S3.CreateHandler());
        using HttpRequestMessage request = Sign(bucket, $"/{bucket.Name}", "events=s3:ObjectCreated:*");
        request.Headers.UserAgent.ParseAdd("MinIO (linux; x64) minio-js/8.0.7");
        using HttpResponseMessage response = await http.SendAsync(request, default);
        using StreamReader lines = new(await response.Content.ReadAsStreamAsync());

        await bucket.PutAsync("key", [1]);

        Assert.Equal("""{"Records":[]}""", await lines.ReadLineAsync());
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_listener_on_the_whole_server_gets_the_last_events_of_a_deleted_bucket_unless_it_was_denied(bool isDenied)
    {
        TestBucket root = await networks.CreateBucketAsync();
        TestBucket own = await root.WithNewKeyAsync($"user={root.Name}") with { Name = networks.NewName() };
        await own.PutAsync("", []);
        await own.PutAsync("last", [1]);
        if (isDenied)
            await own.SetPolicyAsync("""{"Effect": "Deny", "Principal": "*", "Action": "s3:ListBucket", "Resource": "ARN"}""");
        S3KeyBody key = root.Service<AccessKeys>().Root with { User = root.Name, IsRoot = false };
        using EventListener listener = await root.Service<EventFeed>().ListenAsync(new(key, Bucket: null, EventFilter.All), default);

        await own.DeleteAsync("last");
        await own.DeleteAsync("");
        await own.PutAsync("", []);
        await own.PutAsync("next", [1]);

        Assert.Equal(isDenied ? "next" : "last", (await listener.ReadAsync(TimeSpan.FromMinutes(1), default))![0].Event.Key);
    }

    [Theory, Scenario, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Listeners_share_one_read_of_the_feed_and_one_that_lags_misses_nothing(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        Subscription subscription = new(bucket.Service<AccessKeys>().Root, Bucket: null, EventFilter.All);
        using EventListener first = await bucket.Service<EventFeed>().ListenAsync(subscription, default);
        using EventListener second = await bucket.Service<EventFeed>().ListenAsync(subscription, default);

        await bucket.PutAsync("shared", [1]);
        Assert.Same((await ReadAsync(first, 1))[0].Event, (await ReadAsync(second, 1))[0].Event);

        // The first listener reads each change as a separate page. This evicts older pages from the shared cache before the second listener
        // has read them.
        List<StoredEvent> events = [];
        for (int key = 0; key < 12; key++)
        {
            await bucket.DeleteAsync($"{key}");
            events.AddRange(await ReadAsync(first, 1));
        }

        string keys = string.Concat(Enumerable.Range(0, 600).Select(static key => $"<Object><Key>{key}</Key></Object>"));
        (await bucket.SendAsync("POST ?delete", $"<Delete><Quiet>true</Quiet>{keys}</Delete>".ToUtf8())).Is("200");
        events.AddRange(await ReadAsync(first, 600));
        Assert.Equal(events, await ReadAsync(second, 612));

        static async Task<List<StoredEvent>> ReadAsync(EventListener listener, int count)
        {
            List<StoredEvent> read = [];
            while (read.Count < count && await listener.ReadAsync(TimeSpan.FromMinutes(1), default) is [_, ..] page)
                read.AddRange(page);
            return read;
        }
    }

    [Fact, Scenario]
    public async Task Two_users_cannot_take_the_places_of_other_users_or_of_the_root_key()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        S3KeyBody root = bucket.Service<AccessKeys>().Root, user = root with { IsRoot = false };

        await Task.WhenAll(ListenAsync(user, 100), ListenAsync(user with { User = "bob" }, 100));
        await ListenAsync(user with { User = "carol" }, 10);
        await ListenAsync(root, 100);

        await Assert.ThrowsAsync<S3Exception>(() => ListenAsync(user with { User = "carol" }, 1));

        Task ListenAsync(S3KeyBody key, int count) => Task.WhenAll(
            Enumerable.Range(0, count).Select(_ => bucket.Service<EventFeed>().ListenAsync(new(key, null, EventFilter.All), default)));
    }

    [Fact, Scenario]
    public async Task A_watcher_returns_each_change_and_ends_with_its_bucket()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await using WalrusBucketWatcher watcher = await bucket.Network.S3.WatchAsync(bucket.Name, suffix: ".jpg");

        await bucket.PutAsync("a.txt", [1]);
        Reply stored = await bucket.PutAsync("a.jpg", [1, 2]);
        await bucket.DeleteAsync("a.txt");
        await bucket.DeleteAsync("a.jpg");
        await bucket.DeleteAsync("");

        WalrusBucketEvent created = await watcher.NextAsync();
        Assert.Equal(("s3:ObjectCreated:Put", "a.jpg", 2), (created.Name, created.Key, created.Size));
        Assert.Equal((stored.Headers["ETag"].Trim('"'), null), (created.ETag, created.VersionId));
        Assert.Equal("s3:ObjectRemoved:Delete a.jpg", $"{await watcher.NextAsync()}");
        await Assert.ThrowsAsync<InvalidOperationException>(() => watcher.NextAsync());
        await Assert.ThrowsAsync<ArgumentException>("bucket", () => bucket.Network.S3.WatchAsync(bucket.Name));
    }

    [Theory, Scenario, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Old_events_leave_the_feed_and_a_listener_that_could_miss_them_ends(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        FakeTimeProvider time = new(DateTimeOffset.UtcNow);
        EventFeed feed = ActivatorUtilities.CreateInstance<EventFeed>(network.Services(0), new NetworkClock(time));
        using EventListener listener = await feed.ListenAsync(new(bucket.Service<AccessKeys>().Root, null, EventFilter.All), default);
        await bucket.PutAsync("old", [1]);
        await feed.StepAsync(default);
        await bucket.PutAsync("new", [1]);

        time.Advance(TimeSpan.FromMinutes(4));
        while ((await feed.StepAsync(default)).HasMore)
            Assert.Null(await listener.ReadAsync(TimeSpan.Zero, default));
        await bucket.PutAsync("unheard", [1]);

        Assert.Equal((1, 0), (await bucket.CountRowsAsync("event_feed"), await bucket.CountRowsAsync("listened_bucket")));
    }

    [Fact, Scenario]
    public async Task Listeners_are_limited_and_one_that_does_not_read_loses_its_place()
    {
        using WebhookTarget unused = new();
        await using WalrusNetwork network = await networks.StartAsync(
            Database.Sqlite, unused, static limits => limits with { RequestTimeout = TimeSpan.FromMilliseconds(500) });
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        Subscription subscription = new(bucket.Service<AccessKeys>().Root, Bucket: null, EventFilter.All);
        EventFeed feed = bucket.Service<EventFeed>();
        await Task.WhenAll(Enumerable.Range(1, EventFeed.MaxListenersPerUser - 1).Select(_ => feed.ListenAsync(subscription, default)));
        using Socket stalled = await ListenWithoutReadingAsync(bucket);
        (await bucket.SendAsync("GET ?events=s3:ObjectCreated:*")).Is("503 SlowDown");

        // Each round adds about 1.6 MB of events, until they have filled the buffers of the connection.
        string keys = string.Concat(Enumerable.Range(0, 1000).Select(static key => $"<Object><Key>{key:D1000}</Key></Object>"));
        await Until("the listener is disconnected", async () =>
        {
            (await bucket.SendAsync("POST ?delete", $"<Delete><Quiet>true</Quiet>{keys}</Delete>".ToUtf8())).Is("200");
            return await Record.ExceptionAsync(() => feed.ListenAsync(subscription, default)) is null;
        });
    }

    private static string AllowListing(string condition) =>
        $$"""
        {"Effect": "Allow", "Principal": {"AWS": "alice"}, "Action": "s3:ListBucket", "Resource": "ARN", "Condition": {{condition}}}
        """;

    private static Task<EventStream> ListenAsync(TestBucket bucket, string query, string userAgent = "test")
    {
        HttpRequestMessage request = Sign(bucket, $"/{bucket.Name}", query);
        request.Headers.TryAddWithoutValidation("User-Agent", userAgent);
        return EventStream.OpenAsync(bucket, request);
    }

    private static async Task<Socket> ListenWithoutReadingAsync(TestBucket bucket)
    {
        using HttpRequestMessage request = Sign(bucket, $"/{bucket.Name}", Changes);
        IEnumerable<string> headers = request.Headers.NonValidated.Select(static header => $"{header.Key}: {header.Value}\r\n");
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4096 };
        await socket.ConnectAsync(IPAddress.Loopback, (await bucket.Network.ListenAsync()).S3.Port);
        await socket.SendAsync($"GET {request.RequestUri!.PathAndQuery} HTTP/1.1\r\n{string.Concat(headers)}\r\n".ToUtf8());
        byte[] status = new byte[12];
        await new NetworkStream(socket).ReadExactlyAsync(status);
        Assert.Equal("HTTP/1.1 200".ToUtf8(), status);
        return socket;
    }

    /// <summary>Signs a query with repeated parameters, which <see cref="S3Signer"/> does not support.</summary>
    private static HttpRequestMessage Sign(TestBucket bucket, string path, string query, bool sortsValues = true)
    {
        SignatureV4 signer = new(bucket.Key!.SecretKey, DateTimeOffset.UtcNow);
        KeyValuePair<string, string>[] headers =
            [new("host", "localhost"), new(RequestBody.PayloadHeader, SignatureV4.UnsignedPayload), new("x-amz-date", signer.Time)];
        var parameters = query.Split('&').Select(static pair => S3Request.ParseQuery(pair).Single());
        string signature = signer.SignRequest("GET", path, parameters, headers, SignatureV4.UnsignedPayload, sortsValues);
        string authorization = $"{SignatureV4.Algorithm} Credential={bucket.Key.AccessKey}/{signer.Scope}, "
            + $"SignedHeaders={string.Join(';', headers.Select(static header => header.Key))}, Signature={signature}";
        HttpRequestMessage request = new(HttpMethod.Get, $"{bucket.Network.S3.Url}{path}?{query}");
        foreach ((string name, string value) in headers.Append(new("Authorization", authorization)))
            request.Headers.TryAddWithoutValidation(name, value);
        return request;
    }

    private static async Task<List<string>> PutThreeVersionsAsync(TestBucket bucket)
    {
        await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        List<string> versions = [];
        for (int size = 1; size <= 3; size++)
            versions.Add((await bucket.PutAsync("key", new byte[size])).Headers["x-amz-version-id"]);
        return versions;
    }

    /// <summary>The response to a listening call.</summary>
    private sealed class EventStream(HttpResponseMessage response, StreamReader lines) : IDisposable
    {
        private const string KeepAlive = """{"Records":[]}""";

        public static async Task<EventStream> OpenAsync(TestBucket bucket, HttpRequestMessage request)
        {
            using HttpMessageInvoker http = new(bucket.Network.S3.CreateHandler());
            HttpResponseMessage response = await http.SendAsync(request, default);
            StreamReader lines = new(await response.Content.ReadAsStreamAsync());
            Assert.Equal(KeepAlive, await lines.ReadLineAsync());
            return new EventStream(response, lines);
        }

        /// <summary>Returns the next event, or null if the server has ended the response.</summary>
        public async Task<ReceivedEvent?> NextAsync()
        {
            using CancellationTokenSource limit = new(TimeSpan.FromMinutes(2));
            string? line;
            do
                line = await lines.ReadLineAsync(limit.Token);
            while (line == KeepAlive);
            return line is null ? null : new ReceivedEvent(line);
        }

        /// <summary>Reads the next events. For each one, returns the last part of the event's name and the object's size.</summary>
        public async Task<List<string>> DescribeAsync(int count)
        {
            List<string> events = [];
            while (events.Count < count && await NextAsync() is { } received)
                events.Add($"{received.Name.Split(':')[^1]} {received["size"]}");
            return events;
        }

        public void Dispose()
        {
            lines.Dispose();
            response.Dispose();
        }
    }
}
