using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Amazon.S3;
using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Faults;

/// <summary>
/// Measures writes to one bucket while a thousand anonymous connections send the largest request bodies and trigger the most expensive
/// policy matches.
/// </summary>
[Suite(Suite.S3Faults)]
[CollectionDefinition(nameof(FloodTests), DisableParallelization = true), Collection(nameof(FloodTests))]
public sealed class FloodTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const int Connections = 1000, MaxMemory = 1_000_000_000;

    private static readonly TimeSpan Phase = TimeSpan.FromSeconds(30);

    // This simulates a container, where the runtime limits its heap to three quarters of the memory limit.
    private readonly OneServer _place = new() { Environment = { ["DOTNET_GCHeapHardLimit"] = $"{MaxMemory / 4 * 3:x}" } };
    private readonly ConcurrentDictionary<string, int> _answers = [];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => _place.InitializeAsync();

    public ValueTask DisposeAsync() => _place.DisposeAsync();

    [Fact]
    public async Task An_anonymous_request_flood_slows_writes_by_at_most_a_factor_of_three()
    {
        using AmazonS3Client s3 = _place.CreateSdk();
        await CreateBucketsAsync(s3);
        byte[][] requests = CreateRequests();
        await CountStoresAsync(s3);
        int before = await CountStoresAsync(s3);

        using CancellationTokenSource stop = new();
        Task[] flood = [.. Enumerable.Range(0, Connections).Select(index => FloodAsync(requests[index % requests.Length], stop.Token))];
        int during = await CountStoresAsync(s3);
        await stop.CancelAsync();
        await Task.WhenAll(flood);

        output.WriteLine($"{before} stores before, {during} during; {_place.PeakMemory:N0} bytes; {string.Join(", ", _answers)}");
        Timing.Report("slowdown of stores", (double)before / during, target: 3);
        Assert.InRange(during, before / 3, int.MaxValue);
        Assert.InRange(_place.PeakMemory, 1, MaxMemory);
        Assert.DoesNotContain("500", _answers.Keys);

        // During the flood, an anonymous request may never be served, so this is checked afterward.
        await Until("a stranger's costly request is served again", async () => await SendAsync(requests[2], Test) == "200");
    }

    private static async Task CreateBucketsAsync(AmazonS3Client s3)
    {
        foreach (string bucket in new[] { "other", "closed", "costly", "open" })
            await s3.PutBucketAsync(bucket);

        // Each pattern requires a search through the whole header.
        string patterns = string.Join(',', Enumerable.Range(0, 1200).Select(static number => $"\"*aaaa{number}*\""));
        await s3.PutBucketPolicyAsync("costly", $$$"""
            {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:*", "Resource": "arn:aws:s3:::costly/*",
                "Condition": {"StringLike": {"aws:UserAgent": [{{{patterns}}}]}} }]}
            """);
        await s3.PutBucketPolicyAsync("open", """
            {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:*", "Resource": "arn:aws:s3:::open/*"}]}
            """);
    }

    private static async Task<int> CountStoresAsync(AmazonS3Client s3)
    {
        int count = 0;
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < Phase; count++)
            await s3.PutObjectAsync(new() { BucketName = "other", Key = $"{count % 100}", ContentBody = new string('x', 1000) });
        return count;
    }

    private byte[][] CreateRequests()
    {
        string escaped = $"<Object><Key>{string.Concat(Enumerable.Repeat("&#x0041;", 1024))}</Key></Object>";
        string largest = List(escaped, 1000), longest = List("<Object><Key>k</Key></Object>", 1000), widest = List("<a/>", 2_000_000);
        return
        [
            Request("POST /closed?delete", largest), Request("POST /open?delete", largest), Request("POST /open?delete", longest),
            Request("POST /open?delete", widest), Request("POST /open/key?uploadId=x", largest), Request("POST /closed", largest),
            Request("POST /costly?delete", List("<Object><Key>k</Key></Object>", 3)), Request("GET /costly/key", ""),
        ];

        static string List(string entry, int count) => $"<Delete>{string.Concat(Enumerable.Repeat(entry, count))}</Delete>";

        byte[] Request(string line, string body) => Encoding.ASCII.GetBytes(
            $"{line} HTTP/1.1\r\nHost: {new Uri(_place.Endpoint).Authority}\r\nUser-Agent: {new string('a', 30_000)}\r\n"
            + $"Connection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}");
    }

    private async Task FloodAsync(byte[] request, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
            _answers.AddOrUpdate(await SendAsync(request, stop), 1, static (_, count) => count + 1);
    }

    /// <summary>Sends a raw request, and returns the response's status code or "closed".</summary>
    private async Task<string> SendAsync(byte[] request, CancellationToken stop)
    {
        byte[] answer = new byte["HTTP/1.1 200".Length];
        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { SendBufferSize = 64 << 10 };
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, new Uri(_place.Endpoint).Port, stop);
            await using NetworkStream stream = new(socket);
            await stream.WriteAsync(request, stop);
            await stream.ReadExactlyAsync(answer, stop);
            return Encoding.ASCII.GetString(answer)[^3..];
        }
        catch (Exception ex) when (ex is IOException or SocketException or OperationCanceledException)
        {
            return "closed";
        }
    }
}
