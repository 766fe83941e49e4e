using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Walrus.Client.S3;

namespace Walrus.Scenario.Tests.Server.Limits;

/// <summary>
/// Loads a production server that has a memory limit and default budgets. The limit is a cgroup where the test may create one. Otherwise
/// the server gets the heap limit of such a container. In both cases, its peak resident memory must stay within the limit.
/// </summary>
[Suite(Suite.Scale)]
[LinuxOnly]
public sealed class MemoryLimitTests(ITestOutputHelper output) : IAsyncDisposable
{
    private const int PieceBytes = 256 << 10, SlowPieces = 20;

    private static readonly TimeSpan PieceInterval = TimeSpan.FromSeconds(1);

    private readonly TemporaryFolder _data = new();
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromMinutes(10) };
    private MemoryGroup? _group;
    private ServerProcessHandle? _server;
    private S3Signer? _s3;

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        if (_server is not null)
            await _server.DisposeAsync();
        _group?.Dispose();
        _data.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Eight_uploads_of_200_MB_stay_within_512_MiB(bool overS3)
    {
        const long Limit = 512 << 20;
        await StartAsync(Limit, overS3);
        byte[][] contents = [.. Enumerable.Range(0, 8).Select(static _ => RandomNumberGenerator.GetBytes(200_000_000))];

        long start = Stopwatch.GetTimestamp();
        string[] paths = await Task.WhenAll(contents.Select(UploadAsync));
        output.WriteLine($"The uploads took {Stopwatch.GetElapsedTime(start).TotalSeconds:F0} s.");

        foreach ((string path, byte[] content) in paths.Zip(contents))
            Assert.True(await TryDownloadAsync(path, content, slowPieces: 0));
        AssertWithin(Limit);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Two_hundred_slow_downloads_stay_within_1_GiB(bool overS3)
    {
        const long Limit = 1 << 30;
        await StartAsync(Limit, overS3);
        byte[] content = RandomNumberGenerator.GetBytes(40_000_000);
        string path = await UploadAsync(content);

        bool[] served = await Task.WhenAll(Enumerable.Range(0, 200).Select(_ => TryDownloadAsync(path, content, SlowPieces)));
        int refused = served.Count(static wasServed => !wasServed);
        output.WriteLine($"{refused} downloads were told to retry.");

        Assert.InRange(refused, 0, 175);
        for (int retry = 0; retry < refused; retry++)
            Assert.True(await TryDownloadAsync(path, content, slowPieces: 0));
        AssertWithin(Limit);
    }

    private async Task StartAsync(long limit, bool overS3)
    {
        _group = MemoryGroup.TryCreate(limit);
        Dictionary<string, string> environment = _group is null ? new() { ["DOTNET_GCHeapHardLimit"] = $"{limit / 4 * 3:x}" } : [];
        ServerPorts ports = ServerPorts.Find();
        IEnumerable<string> arguments =
            ServerProcessHandle.Arguments(ports, _data.Path, "--dev", "false", "--s3-port", $"{FreePorts.Take()}", "--s3-buckets", "files");
        _server = await ServerProcessHandle.StartAsync(arguments, environment, ports.Gateway, shellSetup: _group?.JoinCommand);
        _http.BaseAddress = _server.Gateway.BaseAddress;
        if (!overS3)
            return;
        Dictionary<string, string> s3 = new S3Probe(_data.Path).Variables;
        _s3 = new S3Signer(new Uri(s3["AWS_ENDPOINT_URL"]), s3["AWS_ACCESS_KEY_ID"], s3["AWS_SECRET_ACCESS_KEY"], TimeProvider.System);
    }

    /// <summary>Stores the content, and returns the path from which it can be read.</summary>
    private async Task<string> UploadAsync(byte[] content)
    {
        await Task.Yield();
        string path = _s3 is null ? "/v1/blobs" : $"/files/{Guid.NewGuid()}";
        using HttpRequestMessage request = CreateRequest(HttpMethod.Put, path, content);
        using HttpResponseMessage response = await _http.SendAsync(request);
        string body = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, body);
        return _s3 is null ? $"{path}/{JsonNode.Parse(body)!["newlyCreated"]!["blobObject"]!["blobId"]}" : path;
    }

    /// <summary>Downloads and compares the content, the first pieces at a limited rate. Returns false if told to retry.</summary>
    private async Task<bool> TryDownloadAsync(string path, byte[] expected, int slowPieces)
    {
        using HttpRequestMessage request = CreateRequest(HttpMethod.Get, path, body: null);
        using HttpResponseMessage response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        if (response.StatusCode is HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable)
            return false;

        await using Stream body = await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync();
        using PeriodicTimer pace = new(PieceInterval);
        byte[] piece = new byte[PieceBytes];
        for (int offset = 0; offset < expected.Length; offset += PieceBytes)
        {
            int count = Math.Min(PieceBytes, expected.Length - offset);
            await body.ReadExactlyAsync(piece.AsMemory(0, count));
            Assert.True(piece.AsSpan(0, count).SequenceEqual(expected.AsSpan(offset, count)), $"The bytes at {offset} differ.");
            if (offset / PieceBytes < slowPieces)
                await pace.WaitForNextTickAsync();
        }

        return true;
    }

    private HttpRequestMessage CreateRequest(HttpMethod method, string path, byte[]? body) =>
        _s3?.CreateRequest(method, path, null, null, body)
        ?? new HttpRequestMessage(method, path) { Content = body is null ? null : new ByteArrayContent(body) };

    private void AssertWithin(long limit)
    {
        using Process server = Process.GetProcessById(_server!.Id);
        output.WriteLine($"Peak: {server.PeakWorkingSet64 >> 20} of {limit >> 20} MiB, {(_group is null ? "without" : "in")} a cgroup.");
        Assert.InRange(server.PeakWorkingSet64, 1, limit);
    }
}
