using System.Net;
using System.Text;
using System.Text.Json;
using Walrus.Client.S3;
using Walrus.Support.Stores;

namespace Walrus.Server.Tests.Disks.Simulation;

/// <summary>
/// Simulates the users of a <see cref="SimulatedSite"/>. It stores, reads and deletes objects over HTTP and S3, and records the
/// acknowledged changes. A request may fail, but it must never return wrong bytes, or "not found" for an acknowledged object.
/// </summary>
internal sealed class Workload(SimulatedSite site, int seed, bool usesBothEncodings = false) : IDisposable
{
    private const string Blobs = "/v1/blobs", Bucket = "/bucket", SecondBucket = "/bucket-2";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2), Hopeless = TimeSpan.FromMinutes(1);

    private readonly Random _random = new(seed);
    private readonly HttpClient _http = new();
    private readonly SocketsHttpHandler _connections = new();
    private Dictionary<string, byte[]> _acknowledged = [];
    private Dictionary<string, byte[]>? _backedUp;

    private enum Request { StoreBlob, StoreExpiringBlob, PutLargeObject, PutSmallObject, Delete, Read, StoreCompactBlob, PutInSecondBucket }

    public int Count => _acknowledged.Count;

    public async Task CreateBucketAsync()
    {
        await Connect().CreateBucketAsync(Bucket[1..], isPublic: false, CancellationToken.None);
        if (usesBothEncodings)
            await Connect().CreateBucketAsync(SecondBucket[1..], isPublic: false, CancellationToken.None, "compact");
    }

    /// <summary>Starts a conversion in each direction, and does not wait for them.</summary>
    public async Task SwapEncodingsAsync()
    {
        foreach (S3BucketBody bucket in await ListBucketsAsync())
            await Connect().SetEncodingAsync(bucket.Name, bucket.Encoding == "full" ? "compact" : "full", CancellationToken.None);
    }

    public async Task WaitForConversionsAsync()
    {
        S3BucketBody[] buckets = [];
        await Until(
            "every blob has its bucket's encoding",
            async () => (buckets = await ListBucketsAsync()).All(IsConverted),
            () => string.Join<S3BucketBody>('\n', buckets));

        static bool IsConverted(S3BucketBody bucket) =>
            bucket is { Encoding: "full", Space.CompactBytes: 0 } or { Encoding: "compact", Space.FullBytes: 0 };
    }

    /// <summary>Sends each kind of request once, in a random order. All must succeed.</summary>
    public async Task RunAsync()
    {
        foreach (Request request in Draw())
        {
            Response response = await SendAsync(request, Hopeless);
            Assert.True(response.IsSuccess, $"{request} has failed although nothing is wrong: {response}");
        }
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
        string[] paths = [.. _acknowledged.Keys];
        Response[] responses = await Task.WhenAll(paths.Select(path => ReadAsync(path, isPatient ? Hopeless : Patience)));
        return [.. from read in paths.Zip(responses) where !read.Second.IsSuccess select $"{read.First}: {read.Second}"];
    }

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
        Dictionary<string, string> s3 = new S3Probe(site.Data).Variables;
        return new(_connections, new(s3["AWS_ENDPOINT_URL"]), s3["AWS_ACCESS_KEY_ID"], s3["AWS_SECRET_ACCESS_KEY"], TimeProvider.System);
    }

    private async Task<S3BucketBody[]> ListBucketsAsync() => (await Connect().GetStatusAsync(CancellationToken.None)).Buckets;

    private Request[] Draw()
    {
        Request[] requests = [.. Enum.GetValues<Request>().Where(request => usesBothEncodings || request < Request.StoreCompactBlob)];
        _random.Shuffle(requests);
        return requests;
    }

    private async Task<Response> SendAsync(Request request, TimeSpan timeout)
    {
        int number = _random.Next();
        string[] objects = [.. _acknowledged.Keys.Where(static path => path.StartsWith(Bucket, StringComparison.Ordinal))];
        switch (request)
        {
            case Request.Read when Count > 0:
                return await ReadAsync(_acknowledged.Keys.ElementAt(number % Count), timeout);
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
        string? id = json.RootElement.GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString();
        _acknowledged[$"{Blobs}/{id}"] = content;
        return response;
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
        Assert.False(response.Status == HttpStatusCode.NotFound, $"{path} was acknowledged, but is said not to exist: {response}");
        Assert.True(!response.IsSuccess || response.Body.SequenceEqual(_acknowledged[path]), $"{path} has wrong bytes.");
        return response;
    }

    private async Task<Response> SendAsync(HttpMethod method, string path, byte[]? body, TimeSpan timeout)
    {
        using HttpRequestMessage request = CreateRequest(method, path, body);
        using CancellationTokenSource limit = new(timeout);
        try
        {
            using HttpResponseMessage response = await _http.SendAsync(request, limit.Token);
            return new Response(response.StatusCode, await response.Content.ReadAsByteArrayAsync(limit.Token));
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            return new Response(Status: null, Encoding.UTF8.GetBytes(failure.Message));
        }
    }

    private HttpRequestMessage CreateRequest(HttpMethod method, string path, byte[]? body)
    {
        if (path.StartsWith(Blobs, StringComparison.Ordinal))
            return new(method, new Uri(site.Gateway.BaseAddress!, path)) { Content = body is null ? null : new ByteArrayContent(body) };
        Dictionary<string, string> s3 = new S3Probe(site.Data).Variables;
        S3Signer signer = new(new Uri(s3["AWS_ENDPOINT_URL"]), s3["AWS_ACCESS_KEY_ID"], s3["AWS_SECRET_ACCESS_KEY"], TimeProvider.System);
        return signer.CreateRequest(method, path, body: body);
    }

    /// <summary>An HTTP response or, if there is no status code, the error that made the request fail.</summary>
    private sealed record Response(HttpStatusCode? Status, byte[] Body)
    {
        public bool IsSuccess => Status is >= HttpStatusCode.OK and < HttpStatusCode.Ambiguous;

        public override string ToString() => $"{Status} {Encoding.UTF8.GetString(Body)}";
    }
}
