using System.Diagnostics;
using System.Net.Http.Json;
using Walrus.Benchmarks.Network;
using Walrus.Client.S3;

namespace Walrus.Benchmarks.S3;

/// <summary>A thin S3 client of a server. It does not hash bodies, since the client of <c>/v1/blobs</c> does not either.</summary>
internal sealed class S3UnderTest : IDisposable
{
    private readonly HttpClient _http = new() { Timeout = Timeout.InfiniteTimeSpan };
    private readonly S3Signer _signer;

    public S3UnderTest(ServerUnderTest server, S3BenchmarkOptions options)
    {
        (Server, Options) = (server, options);
        Variables = File.ReadLines(Path.Combine(server.Folder, "s3.env")).Select(static line => line.Split('=', 2)).ToDictionary(static pair => pair[0], static pair => pair[1]);
        _signer = new S3Signer(new Uri(Variables["AWS_ENDPOINT_URL"]), Variables["AWS_ACCESS_KEY_ID"], Variables["AWS_SECRET_ACCESS_KEY"], TimeProvider.System);
    }

    public ServerUnderTest Server { get; }

    public S3BenchmarkOptions Options { get; }

    public Dictionary<string, string> Variables { get; }

    /// <summary>Returns when the headers of a successful answer are here.</summary>
    public async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, HttpContent? body = null, Dictionary<string, string>? query = null)
    {
        using HttpRequestMessage request = _signer.CreateRequest(method, path, query, new() { ["x-amz-content-sha256"] = SignatureV4.UnsignedPayload });
        request.Content = body;
        HttpResponseMessage answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return answer.IsSuccessStatusCode ? answer : throw new InvalidOperationException($"{method} {path}: {await answer.Content.ReadAsStringAsync()}");
    }

    public async Task PutAsync(string path, HttpContent? body = null) => (await SendAsync(HttpMethod.Put, path, body)).Dispose();

    /// <summary>Stores 1 KB under new keys, or under the one that is given. Returns how long each store took.</summary>
    public async Task<TimeSpan[]> StoreSmallAsync(int count, int inFlight, string? key = null)
    {
        var times = new TimeSpan[count];
        await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = inFlight }, async (index, _) =>
            times[index] = await TimeAsync(() => PutAsync($"/bench/{key ?? Guid.NewGuid().ToString()}", new ByteArrayContent(new byte[1000]))));
        return times;
    }

    public async Task ReadAsync(string path, byte[] expected)
    {
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Get, path);
        await using Stream body = await answer.Content.ReadAsStreamAsync();
        (byte[] buffer, int position) = (new byte[256 << 10], 0);
        while (await body.ReadAsync(buffer) is > 0 and var read && expected.AsSpan(position).StartsWith(buffer.AsSpan(0, read)))
            position += read;
        if (position != expected.Length)
            throw new InvalidOperationException("A read returned other bytes than were stored.");
    }

    public async Task<S3StatusBody> GetStatusAsync()
    {
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Get, "/_walrus/status");
        return (await answer.Content.ReadFromJsonAsync(S3Json.Default.S3StatusBody))!;
    }

    public static async Task<TimeSpan> TimeAsync(Func<Task> work)
    {
        long start = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(start);
    }

    public void Dispose() => _http.Dispose();
}
