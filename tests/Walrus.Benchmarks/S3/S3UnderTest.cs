using System.Diagnostics;
using Walrus.Benchmarks.Network;
using Walrus.Client.Buffers;
using Walrus.Client.S3;

namespace Walrus.Benchmarks.S3;

/// <summary>Runs a Walrus server or cluster with a bucket named <c>bench</c>, and acts as its S3 client.</summary>
internal sealed class S3UnderTest : ThinS3Client, IAsyncDisposable
{
    private S3UnderTest(ServerUnderTest server, S3BenchmarkOptions options, Dictionary<string, string> variables) : base(variables) =>
        (Server, Options, Variables) = (server, options, variables);

    public ServerUnderTest Server { get; }

    /// <summary>The cluster whose gateway <see cref="Server"/> is, or null for a single server.</summary>
    public ClusterUnderTest? Cluster { get; private init; }

    public CpuMeter Meter => Cluster?.Meter ?? new CpuMeter(("server", [Server.ProcessId]));

    public S3BenchmarkOptions Options { get; }

    public Dictionary<string, string> Variables { get; }

    public static async Task<S3UnderTest> StartAsync(string program, string folder, int port, S3BenchmarkOptions options)
    {
        string[] serve = options.Disks is null ? [] : [ServerUnderTest.Serve, .. ListDisks(options, folder).Select(CreateFolder)];
        ClusterUnderTest? cluster = options.Postgres is null ? null : new(options.Postgres);
        ServerUnderTest? server = null;
        try
        {
            if (cluster is not null)
                await cluster.StartAsync(program, folder, port, options);
            server = cluster?.Gateway ?? await ServerUnderTest.StartAsync(program, folder, options.Nodes, options.Shards, port, serve);
            S3UnderTest s3 = new(server, options, ReadVariables(folder)) { Cluster = cluster };
            await s3.CreateBucketAsync("bench", options.Encoding);

            // Take the first catalog snapshot now, so that it does not run during the measurement.
            (await s3.SendAsync(HttpMethod.Post, "/_walrus/snapshot")).Dispose();
            return s3;
        }
        catch
        {
            if (((IAsyncDisposable?)cluster ?? server) is { } started)
                await started.DisposeAsync();
            throw;
        }

        static string CreateFolder(string path) => Directory.CreateDirectory(path).FullName;
    }

    public static Dictionary<string, string> ReadVariables(string folder) => File.ReadLines(Path.Combine(folder, "s3.env"))
        .Select(static line => line.Split('=', 2))
        .ToDictionary(static pair => pair[0], static pair => pair[1]);

    /// <summary>Starts a second server or cluster of the same form, with the release that <c>--baseline</c> specifies.</summary>
    public Task<S3UnderTest> StartBaselineAsync() => StartAsync(
        Options.Baseline!, Path.Combine(Server.Folder, "baseline"), Options.Port + (Cluster is null ? 15 : 100), Options);

    /// <summary>Throws if any put has fallen back to a full blob, because the figures would then be wrong.</summary>
    public async Task RequireNoFallbackAsync(string bucket)
    {
        S3StatusBody status = await GetStatusAsync();
        if (status.Buckets.Single(found => found.Name == bucket).Space is not { FullBytes: 0 })
            throw new InvalidOperationException($"The bucket '{bucket}' has full blobs. {status.Fallback ?? status.BalancedFallback}");
    }

    /// <summary>Waits until no file is left in the database. Without the development clock, that takes five minutes.</summary>
    public async Task PackAsync()
    {
        using PeriodicTimer poll = new(TimeSpan.FromSeconds(1));
        for (int step = 0; (await GetStatusAsync()).Buckets.Any(static bucket => bucket.WaitingFiles > 0); step++)
        {
            if (step == 600)
                throw new InvalidOperationException("Some files are not packed after ten minutes.");
            if (Options is { Disks: null, Postgres: null })
                (await Server.Gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { seconds = 60 })).EnsureSuccessStatusCode().Dispose();
            else
                await poll.WaitForNextTickAsync();
        }
    }

    /// <summary>Stores 1 KB objects under new keys, or under the specified key. Returns the duration of each request.</summary>
    public async Task<TimeSpan[]> StoreSmallAsync(int count, int inFlight, string? key = null)
    {
        var times = new TimeSpan[count];
        await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = inFlight }, async (index, _) =>
            times[index] =
                await TimeAsync(() => PutAsync($"/bench/{key ?? Guid.NewGuid().ToString()}", new ByteArrayContent(new byte[1000]))));
        return times;
    }

    public static async Task<TimeSpan> TimeAsync(Func<Task> work)
    {
        long start = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(start);
    }

    public async ValueTask DisposeAsync()
    {
        Dispose();
        await ((IAsyncDisposable?)Cluster ?? Server).DisposeAsync();
        foreach (string disk in ListDisks(Options, Server.Folder))
            Directory.Delete(disk, recursive: true);
    }

    /// <summary>Lists a folder on each disk that has the name of the data folder.</summary>
    private static IEnumerable<string> ListDisks(S3BenchmarkOptions options, string data) =>
        options.Disks is null ? [] : Directory.GetDirectories(options.Disks).Select(disk => Path.Combine(disk, Path.GetFileName(data)));
}

/// <summary>Signs requests for any S3 server. It does not hash bodies, since the client of <c>/v1/blobs</c> does not either.</summary>
internal class ThinS3Client(Uri endpoint, string keyId, string secret) : IDisposable
{
    private readonly HttpClient _http = new() { Timeout = Timeout.InfiniteTimeSpan };
    private readonly S3Signer _signer = new(endpoint, keyId, secret, TimeProvider.System);

    public ThinS3Client(Dictionary<string, string> variables)
        : this(new Uri(variables["AWS_ENDPOINT_URL"]), variables["AWS_ACCESS_KEY_ID"], variables["AWS_SECRET_ACCESS_KEY"]) { }

    /// <summary>Sends a request and returns as soon as the response headers arrive. Throws if the status is not successful.</summary>
    public async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, HttpContent? body = null, Dictionary<string, string>? query = null, Range? part = null,
        Dictionary<string, string>? headers = null)
    {
        headers = new(headers ?? []) { ["x-amz-content-sha256"] = SignatureV4.UnsignedPayload };
        if (part is { } range)
            headers["range"] = $"bytes={range.Start.Value}-{range.End.Value - 1}";
        using HttpRequestMessage request = _signer.CreateRequest(method, path, query, headers);
        request.Content = body;
        HttpResponseMessage answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return answer.IsSuccessStatusCode
            ? answer
            : throw new InvalidOperationException($"{method} {path}: {await answer.Content.ReadAsStringAsync()}");
    }

    public async Task PutAsync(string path, HttpContent? body = null) => (await SendAsync(HttpMethod.Put, path, body)).Dispose();

    public async Task CreateBucketAsync(string name, string encoding) =>
        (await SendAsync(HttpMethod.Put, $"/{name}", headers: new() { ["x-walrus-encoding"] = encoding })).Dispose();

    public async Task ReadAsync(string path, byte[] content, Range? part = null)
    {
        ReadOnlyMemory<byte> expected = content.AsMemory(part ?? ..);
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Get, path, part: part);
        await using Stream body = await answer.Content.ReadAsStreamAsync();
        using PooledBytes buffer = PooledBytes.Rent(256 << 10);
        int position = 0;
        while (await body.ReadAsync(buffer.Memory) is > 0 and var read && expected.Span[position..].StartsWith(buffer.Memory.Span[..read]))
            position += read;
        if (position != expected.Length)
            throw new InvalidOperationException("A read returned other bytes than were stored.");
    }

    public async Task<S3StatusBody> GetStatusAsync()
    {
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Get, "/_walrus/status");
        return (await answer.Content.ReadFromJsonAsync(S3Json.Default.S3StatusBody))!;
    }

    public void Dispose() => _http.Dispose();
}
