using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using Walrus.Client.S3;
using Walrus.Support.Servers;
using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Faults;

/// <summary>Tests webhooks with real processes and the production limits.</summary>
[Suite(Suite.S3Faults)]
public sealed class WebhookFaultTests : IDisposable
{
    private const int Writers = 16, KeysPerWriter = 25;

    private readonly WebhookTarget _target = new();

    public void Dispose() => _target.Dispose();

    [Fact]
    [Needs(Tool.Nginx, Tool.Postgres)]
    public async Task Ten_thousand_changes_arrive_in_order_while_gateways_are_killed_and_the_target_fails()
    {
        await using TwoGateways place = new() { Nodes = 4 };
        using Connection s3 = await StartAsync(place, "events+versioning+notify=inbox");
        ConcurrentBag<string> acknowledged = [];
        TargetMode[] modes =
        [
            TargetMode.Responding, TargetMode.Silent, TargetMode.Responding, TargetMode.Refusing, TargetMode.Responding,
            TargetMode.Resetting, TargetMode.Responding, TargetMode.Responding,
        ];
        foreach ((int round, TargetMode mode) in modes.Index())
        {
            await _target.SetModeAsync(mode);
            int goal = 1250 * (round + 1);
            Task writing = Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => WriteAsync(s3, writer, acknowledged, goal)));
            await Until("half of the round is written", () => acknowledged.Count >= goal - 625 || writing.IsCompleted);
            await place.KillAsync($"gateway-{round % 2}");
            await place.StartAsync($"gateway-{round % 2}");
            await writing;
        }

        await Until(
            "the backlog is empty", async () => (await s3.GetWebhookAsync()).Waiting == 0, () => place.Log, TimeSpan.FromMinutes(5));

        // Every change created a version, so the versions are exactly the writes that were committed.
        HashSet<string> committed = await s3.ListVersionsAsync("events");
        ReceivedEvent[] events = _target.Accepted;
        Report($"{acknowledged.Count} acknowledged, {committed.Count} committed, {events.Length} received");
        Assert.Subset(committed, acknowledged.ToHashSet());
        Assert.Equal(committed.Order(), events.Select(static one => (string)one["versionId"]!).Distinct().Order());
        Assert.Equal("0 waiting, 0 set aside, 0 lost", (await s3.GetWebhookAsync()).DescribeBacklog());
        foreach (IGrouping<string, ReceivedEvent> key in events.GroupBy(static one => one.Key))
        {
            // Version ids grow with each commit.
            Assert.Equal(key.OrderBy(static one => (string)one["versionId"]!, StringComparer.Ordinal), key);
            Assert.Equal(key.OrderBy(static one => one.Sequencer, StringComparer.Ordinal), key);
        }
    }

    [Fact]
    public async Task A_million_waiting_events_take_no_memory_and_slow_down_puts_little()
    {
        await using OneServer place = new() { Nodes = 4 };
        using Connection s3 = await StartAsync(place, "backlog+versioning+notify=inbox,notifying+notify=inbox,plain");

        await AddEventsAsync(s3, firstThousand: 0, thousands: 200);
        long before = place.PeakMemory;
        await AddEventsAsync(s3, firstThousand: 200, thousands: 800);

        Report($"Peak memory: {before >> 20} MiB with 200,000 events, and {place.PeakMemory >> 20} MiB with a million");
        Assert.Equal((1_000_000, true), await s3.GetWebhookAsync() is var webhook ? (webhook.Waiting, webhook.IsFailing) : default);
        Assert.InRange(place.PeakMemory - before, 0, 64 << 20);
        await ComparePutsAsync(s3, writers: 1, puts: 400);
        await ComparePutsAsync(s3, writers: 32, puts: 3200);
        await Until("/health reports the backlog", async () => await place.Gateway.GetStringAsync("/health") is var health
            && health.Contains("s3_webhook_failing", StringComparison.Ordinal) && health.Contains("running_out", StringComparison.Ordinal));

        await _target.SetModeAsync(TargetMode.Responding);
        await _target.WaitForAsync(1);
        TimeSpan draining = await Until("20,000 events have arrived", () => _target.Requests >= 20_000);
        Report($"The backlog drains at {20_000 / draining.TotalSeconds:0} events a second");
    }

    private static void Report(string line) => TestContext.Current.TestOutputHelper!.WriteLine(line);

    /// <summary>Stores and deletes a writer's own keys. Every tenth write has a condition that fails for an existing key.</summary>
    private static async Task WriteAsync(Connection s3, int writer, ConcurrentBag<string> acknowledged, int goal)
    {
        for (int turn = 0; acknowledged.Count < goal; turn++)
        {
            S3Call call = new(turn % 7 == 6 ? HttpMethod.Delete : HttpMethod.Put, "events", $"{writer}/é {turn % KeysPerWriter}+");
            if (call.Method == HttpMethod.Put)
                call = call with { Body = new byte[turn % 100], Headers = turn % 10 == 9 ? new() { ["If-None-Match"] = "*" } : [] };
            if (await s3.TryCallAsync(call) is { } answer)
                acknowledged.Add(answer.Headers["x-amz-version-id"]);
        }
    }

    /// <summary>Creates delete markers, which are the cheapest changes that cause events.</summary>
    private static async Task AddEventsAsync(Connection s3, int firstThousand, int thousands)
    {
        foreach (int thousand in Enumerable.Range(firstThousand, thousands))
        {
            string keys = string.Concat(Enumerable.Range(0, 1000).Select(key => $"<Object><Key>{thousand:D4}/{key:D3}</Key></Object>"));
            byte[] body = Encoding.UTF8.GetBytes($"<Delete><Quiet>true</Quiet>{keys}</Delete>");
            await s3.Client.CallAsync(new(HttpMethod.Post, "backlog") { Query = new() { ["delete"] = "" }, Body = body }, default);
        }
    }

    private static async Task ComparePutsAsync(Connection s3, int writers, int puts)
    {
        List<double> ratios = [];
        for (int round = 0; round < 7; round++)
            ratios.Add(await TimeAsync("notifying", round) / await TimeAsync("plain", round));
        Timing.Report($"puts of 1 KB, {writers} at a time, with a million waiting events", ratios.Order().ElementAt(3), target: 1.2);

        async Task<TimeSpan> TimeAsync(string bucket, int round)
        {
            long started = Stopwatch.GetTimestamp();
            await Parallel.ForAsync(0, puts, new ParallelOptions { MaxDegreeOfParallelism = writers }, async (key, stop) =>
                await s3.Client.CallAsync(new(HttpMethod.Put, bucket, $"{writers}/{round}/{key}") { Body = new byte[1000] }, stop));
            return Stopwatch.GetElapsedTime(started);
        }
    }

    private async Task<Connection> StartAsync(Place place, string buckets)
    {
        (place.Environment["Walrus__S3Webhooks"], place.Environment["Walrus__S3Buckets"]) = ($"inbox={_target.Url}", buckets);
        await place.InitializeAsync();
        Connection s3 = new(place);
        await Until("the buckets exist", async () => await s3.TryCallAsync(new(HttpMethod.Get, buckets.Split('+')[0])) is not null);
        return s3;
    }

    /// <summary>An S3 client without retries.</summary>
    private sealed class Connection : HttpMessageHandler
    {
        private readonly Place _place;
        private readonly HttpClient _http;

        public Connection(Place place)
        {
            (_place, _http) = (place, place.CreateHttpClient());
            Client = new S3Client(this, new Uri(place.Endpoint), Place.AccessKey, place.SecretKey, TimeProvider.System);
        }

        public S3Client Client { get; }

        /// <summary>Returns null if the call fails, in which case its change may or may not have been committed.</summary>
        public async Task<S3Answer?> TryCallAsync(S3Call call)
        {
            try
            {
                return await Client.CallAsync(call, default);
            }
            catch (S3ClientException ex) when (ex.Code is not "InternalError")
            {
                return null;
            }
        }

        public async Task<S3WebhookBody> GetWebhookAsync() => Assert.Single((await Client.GetStatusAsync(default)).Webhooks!);

        public async Task<HashSet<string>> ListVersionsAsync(string bucket)
        {
            using var sdk = _place.CreateSdk();
            HashSet<string> versions = [];
            await foreach (var version in sdk.Paginators.ListVersions(new() { BucketName = bucket }).Versions)
                versions.Add(version.VersionId);
            return versions;
        }

        // An HttpClient sends only requests that no other client has sent, so the request is copied.
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            HttpRequestMessage copy = new(request.Method, request.RequestUri) { Content = request.Content };
            foreach (var header in request.Headers.NonValidated)
                copy.Headers.TryAddWithoutValidation(header.Key, header.Value);
            return _http.SendAsync(copy, cancellationToken);
        }

        protected override void Dispose(bool disposing)
        {
            _http.Dispose();
            base.Dispose(disposing);
        }
    }
}
