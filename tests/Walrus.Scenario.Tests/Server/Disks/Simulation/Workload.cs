using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Walrus.Client.Json;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Disks.Simulation;

/// <summary>
/// Simulates the users of a <see cref="SimulatedSite"/>. It stores, reads and deletes objects over HTTP and S3, and records the
/// acknowledged changes. A request may fail, but it must never return wrong bytes, or "not found" for an acknowledged object.
/// </summary>
internal sealed class Workload(SimulatedSite site, int seed, bool usesAllEncodings = false) : IDisposable
{
    private const string Blobs = "/v1/blobs";
    private const string Bucket = "/bucket", SecondBucket = "/bucket-2", ThirdBucket = "/bucket-3", Archive = "/archive";

    // The length of each range request. It equals the size of S3's encryption frames, so a request reads exactly one frame and no bytes of
    // its neighbors.
    private const int RangeBytes = 64 << 10;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2), Hopeless = TimeSpan.FromMinutes(1);

    private readonly Random _random = new(seed);
    private readonly HttpClient _http = new();
    private readonly SocketsHttpHandler _connections = new();
    private readonly Dictionary<string, uint> _endEpochs = [];
    private Dictionary<string, byte[]> _acknowledged = [];
    private Dictionary<string, byte[]>? _backedUp;
    private ulong _capacityWhenFilled;

    private enum Request
    {
        StoreBlob, StoreExpiringBlob, PutLargeObject, PutSmallObject, Delete, Read, StoreCompactBlob, PutInSecondBucket, PutInThirdBucket,
    }

    public bool UsesAllEncodings => usesAllEncodings;

    public bool HasFilled => _capacityWhenFilled > 0;

    // Users keep their settings, even when the data folder is gone.
    private Dictionary<string, string> S3Variables => field ??= new S3Probe(site.Data).Variables;

    /// <summary>The acknowledged objects, and the acknowledged blobs that have not expired.</summary>
    private string[] LivePaths => [.. _acknowledged.Keys.Where(path => site.Epoch < _endEpochs.GetValueOrDefault(path, uint.MaxValue))];

    public async Task CreateBucketAsync()
    {
        await Connect().CreateBucketAsync(Bucket[1..], isPublic: false, CancellationToken.None);
        await Connect().CreateBucketAsync(Archive[1..], isPublic: false, CancellationToken.None, usesAllEncodings ? "compact" : "full");
        if (!usesAllEncodings)
            return;
        await Connect().CreateBucketAsync(SecondBucket[1..], isPublic: false, CancellationToken.None, "compact");
        await Connect().CreateBucketAsync(ThirdBucket[1..], isPublic: false, CancellationToken.None, "balanced");
    }

    /// <summary>
    /// Starts converting each bucket to the next encoding, without waiting for the result. Skips the archive bucket, which is too large to
    /// convert.
    /// </summary>
    public async Task RotateEncodingsAsync()
    {
        foreach (S3BucketBody bucket in (await ListBucketsAsync()).Where(static bucket => bucket.Name != Archive[1..]))
            await Connect().SetEncodingAsync(bucket.Name, Encodings.After(bucket.Encoding!), CancellationToken.None);
    }

    public async Task WaitForConversionsAsync()
    {
        S3BucketBody[] buckets = [];
        await Until(
            "every blob has its bucket's encoding",
            async () => (buckets = await ListBucketsAsync()).All(IsConverted),
            () => string.Join<S3BucketBody>('\n', buckets));

        static bool IsConverted(S3BucketBody bucket) => bucket.Space is { ConvertingBytes: 0 };
    }

    /// <summary>Adds large objects to the archive bucket until the given percentage of the network's capacity is used.</summary>
    public async Task FillAsync(int percent)
    {
        _capacityWhenFilled = (ulong)(await site.GetStatusAsync()).Capacity.TotalBytes;

        // With the full encoding, a blob takes about four times its size.
        for (long missing; (missing = await MeasureMissingAsync()) > 1 << 20;)
            await ArchiveAsync((int)Math.Min(missing / 4, 8 << 20));

        async Task<long> MeasureMissingAsync()
        {
            CapacityBody capacity = (await site.GetStatusAsync()).Capacity;
            return (long)(ulong)capacity.TotalBytes * percent / 100 - (long)(ulong)capacity.UsedBytes;
        }
    }

    /// <summary>Stores a large object to be read in ranges. Does nothing if <c>FillAsync</c> has already stored large objects.</summary>
    public Task PutVideoAsync() => HasFilled ? Task.CompletedTask : ArchiveAsync(length: 48 * RangeBytes);

    /// <summary>Stores an object that gets a blob at once.</summary>
    public Task PutLargeAsync() => RequireAsync(Request.PutLargeObject);

    /// <summary>Stores an object that stays in S3's database for now, so that the ledger does not change.</summary>
    public Task PutSmallAsync() => RequireAsync(Request.PutSmallObject);

    /// <summary>Stores the largest object that stays in S3's database. The commit log keeps it in a segment.</summary>
    public async Task PutLargestInlineAsync()
    {
        int number = _random.Next();
        Response response = await PutObjectAsync($"{Bucket}/{number}", Bytes.Random(number, 64 << 10), Hopeless);
        Assert.True(response.IsSuccess || await IsSoldOutAsync(response), $"A put has failed although enough disks work: {response}");
    }

    public async Task TakeSnapshotAsync()
    {
        Response response = await SendAsync(HttpMethod.Post, "/_walrus/snapshot", body: null, Hopeless);
        Assert.True(response.IsSuccess, $"The snapshot has failed: {response}");
    }

    /// <summary>Sends each kind of request once, in random order. Each must succeed, unless the network is out of capacity.</summary>
    /// <param name="isDiskDead">True to skip storing a compact blob over HTTP, because that requires every node.</param>
    public async Task RunAsync(bool isDiskDead = false)
    {
        foreach (Request request in Draw().Where(request => !isDiskDead || request != Request.StoreCompactBlob))
            await RequireAsync(request);
    }

    /// <summary>Sends each kind of request once, in a random order, and injects a failure during one of them.</summary>
    public async Task RunThroughAsync(Func<Task> accident)
    {
        Request[] requests = Draw();
        int victim = _random.Next(requests.Length / 2);
        foreach ((int index, Request request) in requests.Index())
        {
            Task sending = SendAsync(request, Patience);
            await (index == victim ? Task.WhenAll(sending, accident()) : sending);
        }
    }

    /// <summary>Reads all objects concurrently, and returns a message for each object that could not be read.</summary>
    public async Task<string[]> FindUnreadableAsync(bool isPatient = true)
    {
        string[] paths = LivePaths;
        Response[] responses = await Task.WhenAll(paths.Select(path => ReadAsync(path, isPatient ? Hopeless : Patience)));
        return [.. from read in paths.Zip(responses) where !read.Second.IsSuccess select $"{read.First}: {read.Second}"];
    }

    /// <summary>Reads all objects in ranges, as media players and download managers do. Every read must succeed.</summary>
    public Task ReadInRangesAsync() => Parallel.ForEachAsync(LivePaths, async (path, _) =>
    {
        foreach ((int index, byte[] expected) in _acknowledged[path].Chunk(RangeBytes).Index())
        {
            RangeHeaderValue range = new(index * RangeBytes, index * RangeBytes + expected.Length - 1);
            Response response = await SendAsync(HttpMethod.Get, path, body: null, Hopeless, range);
            if (!response.IsSuccess)
                Assert.Fail($"The read of {range} of {path} has failed: {response}");
            Assert.True(response.Body.SequenceEqual(expected), $"{path} has wrong {range}.");
        }
    });

    /// <summary>Suspends deletes until the backup is restored, because a backup does not protect objects that are deleted later.</summary>
    public void RecordBackup() => _backedUp = new(_acknowledged);

    /// <summary>Discards the recorded writes since the backup, because the restore has undone them.</summary>
    public void RecordRestore() => (_acknowledged, _backedUp) = (_backedUp!, null);

    public void Dispose()
    {
        _http.Dispose();
        _connections.Dispose();
    }

    private S3Client Connect()
    {
        Dictionary<string, string> s3 = S3Variables;
        return new(_connections, new(s3["AWS_ENDPOINT_URL"]), s3["AWS_ACCESS_KEY_ID"], s3["AWS_SECRET_ACCESS_KEY"], site.Clock);
    }

    private async Task<S3BucketBody[]> ListBucketsAsync() => (await Connect().GetStatusAsync(CancellationToken.None)).Buckets;

    private Request[] Draw()
    {
        Request[] requests = [.. Enum.GetValues<Request>().Where(request => usesAllEncodings || request < Request.StoreCompactBlob)];
        _random.Shuffle(requests);
        return requests;
    }

    private async Task RequireAsync(Request request)
    {
        Response response = await SendAsync(request, Hopeless);
        bool isExpected = response.IsSuccess || await IsSoldOutAsync(response);
        Assert.True(isExpected, $"{request} has failed although enough disks work: {response}");
    }

    private async Task<Response> SendAsync(Request request, TimeSpan timeout)
    {
        int number = _random.Next();
        string[] objects = [.. _acknowledged.Keys.Where(static path => path.StartsWith(Bucket, StringComparison.Ordinal))];
        switch (request)
        {
            case Request.Read when LivePaths is [_, ..] paths:
                return await ReadAsync(paths[number % paths.Length], timeout);
            case Request.Delete when objects.Length > 4 && _backedUp is null:
                _acknowledged.Remove(objects[number % objects.Length]);
                return await SendAsync(HttpMethod.Delete, objects[number % objects.Length], body: null, timeout);
            case Request.StoreExpiringBlob when _backedUp is null:
                return await SendAsync(HttpMethod.Put, $"{Blobs}?epochs=2", Bytes.Random(number, 20_000), timeout);
            case Request.PutLargeObject:
                return await PutObjectAsync($"{Bucket}/{number}", Bytes.Random(number, 100_000), timeout);
            case Request.PutSmallObject:
                return await PutObjectAsync($"{Bucket}/{number}", Bytes.Random(number, 1000), timeout);
            case Request.PutInSecondBucket:
                return await PutObjectAsync($"{SecondBucket}/{number}", Bytes.Random(number, 100_000), timeout);
            case Request.PutInThirdBucket:
                return await PutObjectAsync($"{ThirdBucket}/{number}", Bytes.Random(number, 100_000), timeout);
            case Request.StoreCompactBlob:
                return await StoreBlobAsync(Bytes.Random(number, 1 + number % 50_000), timeout, "&encoding_type=compact");
            default:
                return await StoreBlobAsync(Bytes.Random(number, 1 + number % 50_000), timeout);
        }
    }

    private async Task<Response> StoreBlobAsync(byte[] content, TimeSpan timeout, string options = "")
    {
        Response response = await SendAsync(HttpMethod.Put, $"{Blobs}?epochs=50{options}", content, timeout);
        if (!response.IsSuccess)
            return response;
        using JsonDocument json = JsonDocument.Parse(response.Body);
        JsonElement blob = json.RootElement.GetProperty("newlyCreated").GetProperty("blobObject");
        string path = $"{Blobs}/{blob.GetProperty("blobId").GetString()}";
        (_acknowledged[path], _endEpochs[path]) = (content, blob.GetProperty("storage").GetProperty("endEpoch").GetUInt32());
        return response;
    }

    /// <summary>Returns whether an upload failed only because <c>FillAsync</c> has deliberately filled the network.</summary>
    private async Task<bool> IsSoldOutAsync(Response response)
    {
        string refusal = $"{response}";
        if (!HasFilled || !(refusal.Contains("QuotaExceeded") || refusal.Contains("EStorageExceeded")))
            return false;
        CapacityBody capacity = (await site.GetStatusAsync()).Capacity;

        // A refusal is acceptable only if uploads have nearly filled the network. A drop in capacity would be a bug.
        return (ulong)capacity.TotalBytes >= _capacityWhenFilled * 0.97 && (ulong)capacity.UsedBytes >= (ulong)capacity.TotalBytes * 0.9;
    }

    private async Task ArchiveAsync(int length)
    {
        int number = _random.Next();
        Response response = await PutObjectAsync($"{Archive}/{number}", Bytes.Random(number, length), Hopeless);
        Assert.True(response.IsSuccess, $"A put of {length} bytes has failed although nothing is wrong: {response}");
    }

    private async Task<Response> PutObjectAsync(string path, byte[] content, TimeSpan timeout)
    {
        Response response = await SendAsync(HttpMethod.Put, path, content, timeout);
        if (response.IsSuccess)
            _acknowledged[path] = content;
        return response;
    }

    private async Task<Response> ReadAsync(string path, TimeSpan timeout)
    {
        Response response = await SendAsync(HttpMethod.Get, path, body: null, timeout);
        if (response.Status == HttpStatusCode.NotFound)
            Assert.Fail($"{path} was acknowledged, but is said not to exist: {response}");
        Assert.True(!response.IsSuccess || response.Body.SequenceEqual(_acknowledged[path]), $"{path} has wrong bytes.");
        return response;
    }

    private async Task<Response> SendAsync(HttpMethod method, string path, byte[]? body, TimeSpan timeout, RangeHeaderValue? range = null)
    {
        using HttpRequestMessage request = CreateRequest(method, path, body);
        request.Headers.Range = range;
        using CancellationTokenSource limit = new(timeout);
        try
        {
            using HttpResponseMessage response = await _http.SendAsync(request, limit.Token);
            return new Response(response.StatusCode, await response.Content.ReadAsByteArrayAsync(limit.Token));
        }
        catch (Exception ex) when (ex is HttpRequestException or OperationCanceledException)
        {
            return new Response(Status: null, Encoding.UTF8.GetBytes(ex.Message));
        }
    }

    private HttpRequestMessage CreateRequest(HttpMethod method, string path, byte[]? body)
    {
        if (path.StartsWith(Blobs, StringComparison.Ordinal))
            return new(method, new Uri(site.Gateway.BaseAddress!, path)) { Content = body is null ? null : new ByteArrayContent(body) };
        Dictionary<string, string> s3 = S3Variables;
        S3Signer signer = new(new Uri(s3["AWS_ENDPOINT_URL"]), s3["AWS_ACCESS_KEY_ID"], s3["AWS_SECRET_ACCESS_KEY"], site.Clock);
        return signer.CreateRequest(method, path, body: body);
    }

    /// <summary>An HTTP response or, if there is no status code, the error that made the request fail.</summary>
    private sealed record Response(HttpStatusCode? Status, byte[] Body)
    {
        public bool IsSuccess => Status is >= HttpStatusCode.OK and < HttpStatusCode.Ambiguous;

        public override string ToString() => $"{Status} {Encoding.UTF8.GetString(Body)}";
    }
}
