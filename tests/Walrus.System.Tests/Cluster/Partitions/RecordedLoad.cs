using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Walrus.Client.S3;
using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Hosts;

namespace Walrus.System.Tests.Cluster.Partitions;

internal enum RequestKind
{
    StoreBlob,
    ReadBlob,
    S3Write,
    S3Read,
}

/// <summary>A request and its result. The status is 0 if no response arrived.</summary>
internal sealed record Request(RequestKind Kind, TestHost Gateway, TimeSpan Start, TimeSpan End, HttpStatusCode Status)
{
    public bool Succeeded => (int)Status is >= 200 and < 300 or 404;

    public TimeSpan Took => End - Start;
}

/// <summary>
/// Generates a light load on every gateway: blob uploads and reads, and S3 writes, reads and deletes of a few contended keys. New requests
/// start at a fixed rate, whether or not earlier ones hang. Every operation is recorded. The bucket keeps versions, a lifecycle rule
/// deletes the old ones, and some are locked in compliance mode.
/// </summary>
internal sealed class RecordedLoad : IAsyncDisposable
{
    private const string Bucket = "/contended";
    private const int Keys = 3;

    private const string Lifecycle = """
        <LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/>
        <NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>
        <Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration></Rule></LifecycleConfiguration>
        """;

    // This exceeds the size up to which S3 stores files inline in its database.
    private const int LargeFile = 70_000;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan MaxDuration = TimeSpan.FromMinutes(20);

    private readonly HostCluster _cluster;
    private readonly Dictionary<TestHost, S3Signer> _signers;
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly CancellationTokenSource _stopping = new(MaxDuration);
    private readonly ConcurrentQueue<Request> _requests = new();
    private readonly ConcurrentDictionary<string, ConcurrentQueue<Operation>> _histories = new();
    private readonly ConcurrentQueue<string> _blobs = new();
    private Task _running = Task.CompletedTask;

    private RecordedLoad(HostCluster cluster) =>
        (_cluster, _signers) = (cluster, cluster.Gateways.ToDictionary(static gateway => gateway, HostCluster.SignerOf));

    /// <summary>The time since the load began.</summary>
    public TimeSpan Now => _clock.Elapsed;

    /// <summary>The requests that have ended.</summary>
    public IReadOnlyCollection<Request> Requests => _requests;

    /// <summary>The ids of the blobs whose upload was acknowledged.</summary>
    public IReadOnlyCollection<string> Blobs => _blobs;

    public static async Task<RecordedLoad> StartAsync(HostCluster cluster)
    {
        RecordedLoad load = new(cluster);
        S3Signer signer = load._signers[cluster.Gateways[0]];
        using HttpRequestMessage
            create = signer.CreateRequest(HttpMethod.Put, Bucket, headers: new() { ["x-amz-bucket-object-lock-enabled"] = "true" }),
            expire = signer.CreateRequest(HttpMethod.Put, Bucket, new() { ["lifecycle"] = "" }, body: Encoding.UTF8.GetBytes(Lifecycle));
        (await cluster.Http.SendAsync(create)).EnsureSuccessStatusCode();
        (await cluster.Http.SendAsync(expire)).EnsureSuccessStatusCode();
        // Warm up first. The first requests trigger a lot of JIT compilation, and under load other requests would queue behind them.
        foreach (TestHost gateway in cluster.Gateways)
        {
            await load.StoreBlobAsync(gateway);
            await load.ReadSomeBlobAsync(gateway);
            await load.WriteKeyAsync(gateway, KeyOf(0), RandomNumberGenerator.GetBytes(LargeFile), locks: true);
            await load.ReadKeyAsync(gateway, KeyOf(0));
        }

        load._running = Task.WhenAll(cluster.Gateways.SelectMany(gateway => new[]
        {
            load.RepeatAsync(TimeSpan.FromSeconds(1), () => load.StoreBlobAsync(gateway)),
            load.RepeatAsync(TimeSpan.FromSeconds(0.5), () => load.ReadSomeBlobAsync(gateway)),
            load.RepeatAsync(TimeSpan.FromSeconds(0.5), () => load.UseKeyAsync(gateway)),
        }));
        return load;
    }

    /// <summary>
    /// Returns the longest period since <paramref name="from"/> in which no request of this kind succeeded at the gateway.
    /// </summary>
    public TimeSpan LongestGap(RequestKind kind, TestHost gateway, TimeSpan from)
    {
        IEnumerable<TimeSpan> successes = _requests
            .Where(request => request.Kind == kind && request.Gateway == gateway && request.Succeeded && request.End > from)
            .Select(static request => request.End);
        TimeSpan[] times = [from, .. successes.Order(), Now];
        return times.Zip(times.Skip(1), static (earlier, later) => later - earlier).Max();
    }

    /// <summary>
    /// Stops the load, reads everything back through every gateway, and checks each key's history. Returns the number of operations.
    /// </summary>
    public async Task<int> VerifyAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        foreach (TestHost gateway in _cluster.Gateways)
        {
            foreach (string blob in _blobs)
                Assert.Equal(HttpStatusCode.OK, await ReadBlobAsync(gateway, blob));
            for (int key = 0; key < Keys; key++)
                Assert.Contains(await ReadKeyAsync(gateway, KeyOf(key)), new[] { HttpStatusCode.OK, HttpStatusCode.NotFound });
        }

        foreach ((string key, ConcurrentQueue<Operation> history) in _histories)
        {
            if (Linearizability.FindViolation(history) is { } violation)
                Assert.Fail($"The history of {key} is not linearizable at {violation}:\n{string.Join('\n', history)}");
        }

        return _histories.Values.Sum(static history => history.Count);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _stopping.Dispose();
    }

    private static string KeyOf(int index) => $"{Bucket}/key-{index}";

    private static string Fingerprint(byte[] bytes) => Convert.ToHexString(SHA256.HashData(bytes))[..16];

    private async Task RepeatAsync(TimeSpan period, Func<Task> send)
    {
        List<Task> sent = [];
        using PeriodicTimer tick = new(period);
        while (await tick.WaitForNextTickAsync() && !_stopping.IsCancellationRequested)
            sent.Add(send());
        await Task.WhenAll(sent);
    }

    private async Task StoreBlobAsync(TestHost gateway)
    {
        byte[] content = RandomNumberGenerator.GetBytes(1000);
        using HttpRequestMessage put = new(HttpMethod.Put, new Uri(_cluster.UrlOf(gateway), "/v1/blobs?epochs=20"));
        put.Content = new ByteArrayContent(content);
        (Request request, byte[] answer) = await SendAsync(RequestKind.StoreBlob, gateway, put);
        if (request.Status != HttpStatusCode.OK)
            return;
        JsonElement outcome = JsonElement.Parse(answer).EnumerateObject().Single().Value;
        JsonElement stored = outcome.TryGetProperty("blobObject", out JsonElement created) ? created : outcome;
        string blob = stored.GetProperty("blobId").GetString()!;
        Record(blob, new Operation(IsWrite: true, Fingerprint(content), request.Start, request.End));
        _blobs.Enqueue(blob);
    }

    /// <summary>Reads a blob. Half of the reads target the newest blob, which a lagging gateway would not know about.</summary>
    private async Task ReadSomeBlobAsync(TestHost gateway)
    {
        if (_blobs.ToArray() is { Length: > 0 } blobs)
            await ReadBlobAsync(gateway, Random.Shared.Next(2) == 0 ? blobs[^1] : blobs[Random.Shared.Next(blobs.Length)]);
    }

    private Task<HttpStatusCode> ReadBlobAsync(TestHost gateway, string blob) =>
        ReadAsync(RequestKind.ReadBlob, gateway, blob, new(HttpMethod.Get, new Uri(_cluster.UrlOf(gateway), $"/v1/blobs/{blob}")));

    private Task<HttpStatusCode> ReadKeyAsync(TestHost gateway, string key) =>
        ReadAsync(RequestKind.S3Read, gateway, key, _signers[gateway].CreateRequest(HttpMethod.Get, key));

    private Task UseKeyAsync(TestHost gateway)
    {
        string key = KeyOf(Random.Shared.Next(Keys));
        return Random.Shared.Next(10) switch
        {
            0 => WriteKeyAsync(gateway, key, content: null),
            1 when Random.Shared.Next(2) == 0 => WriteKeyAsync(gateway, key, RandomNumberGenerator.GetBytes(100), locks: true),
            1 => WriteKeyAsync(gateway, key, RandomNumberGenerator.GetBytes(LargeFile)),
            < 5 => WriteKeyAsync(gateway, key, RandomNumberGenerator.GetBytes(100)),
            _ => ReadKeyAsync(gateway, key),
        };
    }

    private async Task WriteKeyAsync(TestHost gateway, string key, byte[]? content, bool locks = false)
    {
        HttpMethod method = content is null ? HttpMethod.Delete : HttpMethod.Put;
        Dictionary<string, string> headers = !locks ? [] : new()
        {
            ["x-amz-object-lock-mode"] = "COMPLIANCE",
            ["x-amz-object-lock-retain-until-date"] = $"{TimeProvider.System.GetUtcNow().AddMinutes(2).UtcDateTime:s}Z",
        };
        using HttpRequestMessage write = _signers[gateway].CreateRequest(method, key, headers: headers, body: content);
        (Request request, _) = await SendAsync(RequestKind.S3Write, gateway, write);
        TimeSpan? end = request.Succeeded ? request.End : null;
        Record(key, new Operation(IsWrite: true, content is null ? null : Fingerprint(content), request.Start, end));
    }

    private async Task<HttpStatusCode> ReadAsync(RequestKind kind, TestHost gateway, string key, HttpRequestMessage read)
    {
        using (read)
        {
            (Request request, byte[] answer) = await SendAsync(kind, gateway, read);
            string? value = request.Status == HttpStatusCode.NotFound ? null : Fingerprint(answer);
            if (request.Succeeded)
                Record(key, new Operation(IsWrite: false, value, request.Start, request.End));
            return request.Status;
        }
    }

    private async Task<(Request Request, byte[] Answer)> SendAsync(RequestKind kind, TestHost gateway, HttpRequestMessage message)
    {
        TimeSpan start = Now;
        (HttpStatusCode status, byte[] answer) = await _cluster.Http.TrySendAsync(message, RequestTimeout);
        Request request = new(kind, gateway, start, Now, status);
        _requests.Enqueue(request);
        return (request, answer);
    }

    private void Record(string key, Operation operation) => _histories.GetOrAdd(key, static _ => new()).Enqueue(operation);
}

internal static class HttpAttempts
{
    /// <summary>
    /// Sends a request to a server that may be down or unreachable. The status is 0 if no complete response arrives in time.
    /// </summary>
    public static async Task<(HttpStatusCode Status, byte[] Body)> TrySendAsync(
        this HttpClient http, HttpRequestMessage request, TimeSpan limit)
    {
        using CancellationTokenSource timeout = new(limit);
        try
        {
            using HttpResponseMessage response = await http.SendAsync(request, timeout.Token);
            return (response.StatusCode, await response.Content.ReadAsByteArrayAsync());
        }
        catch (Exception ex) when (ex is HttpRequestException or OperationCanceledException)
        {
            return (0, []);
        }
    }
}
