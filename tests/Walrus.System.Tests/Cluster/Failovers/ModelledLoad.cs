using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using Walrus.Client.S3;
using Walrus.System.Tests.Cluster.Clusters;
using Walrus.System.Tests.Cluster.Partitions;

namespace Walrus.System.Tests.Cluster.Failovers;

/// <summary>A request and its result. The status is 0 if no response arrived.</summary>
internal sealed record Attempt(RequestKind Kind, int Gateway, TimeSpan Start, TimeSpan End, HttpStatusCode Status)
{
    public bool Succeeded => (int)Status is >= 200 and < 300 or 404;
}

/// <summary>
/// Stores and reads blobs, and puts, replaces, deletes and reads objects, through every gateway. Requests start at a fixed rate, whether or
/// not earlier ones hang. Most keys are written only a few times, so that a later write cannot hide a lost one.
/// </summary>
internal sealed class ModelledLoad(S3Cluster cluster, int gateways) : IAsyncDisposable
{
    private const string Bucket = "/failover";

    // This exceeds the size up to which S3 stores files inline in its database.
    private const int LargeFile = 300_000;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly S3Signer[] _signers = [.. Enumerable.Range(0, gateways).Select(cluster.SignerOf)];
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ConcurrentQueue<Attempt> _attempts = new();
    private readonly ConcurrentDictionary<string, ConcurrentQueue<Operation>> _histories = new();
    private readonly ConcurrentQueue<string> _blobs = new();
    private Task _running = Task.CompletedTask;
    private volatile bool _isOver;
    private int _keys;

    /// <summary>The time since the load began.</summary>
    public TimeSpan Now => _clock.Elapsed;

    /// <summary>The requests that have ended.</summary>
    public IReadOnlyCollection<Attempt> Attempts => _attempts;

    public async Task StartAsync()
    {
        using HttpRequestMessage create = _signers[0].CreateRequest(HttpMethod.Put, Bucket);
        (await _http.SendAsync(create)).EnsureSuccessStatusCode();
        // The first requests trigger a lot of JIT compilation, and under load other requests would queue behind them.
        for (int gateway = 0; gateway < gateways; gateway++)
        {
            await StoreBlobAsync(gateway);
            await WriteKeyAsync(gateway, NewKey(), RandomNumberGenerator.GetBytes(LargeFile));
        }

        _running = Task.WhenAll(Enumerable.Range(0, gateways).SelectMany(gateway => new[]
        {
            RepeatAsync(TimeSpan.FromSeconds(1), () => StoreBlobAsync(gateway)),
            RepeatAsync(TimeSpan.FromSeconds(1), () => ReadBlobAsync(gateway, _blobs.Last())),
            RepeatAsync(TimeSpan.FromSeconds(0.2), () => ChangeKeyAsync(gateway)),
            RepeatAsync(TimeSpan.FromSeconds(0.5), () => ReadKeyAsync(gateway, RecentKey())),
        }));
    }

    /// <summary>Returns when every gateway had served each kind of request that began after a time, or null if one has not yet.</summary>
    public TimeSpan? FindServedAfter(TimeSpan time)
    {
        TimeSpan[] firsts =
        [
            .. from attempt in _attempts
               where attempt.Succeeded && attempt.Start > time
               group attempt.End by (attempt.Kind, attempt.Gateway) into ends
               select ends.Min(),
        ];
        return firsts.Length == gateways * Enum.GetValues<RequestKind>().Length ? firsts.Max() : null;
    }

    /// <summary>Stops the load, reads everything back through every gateway, and checks the history of each key and blob.</summary>
    public async Task<string> VerifyAsync()
    {
        _isOver = true;
        await _running;
        for (int gateway = 0; gateway < gateways; gateway++)
        {
            foreach (string blob in _blobs)
                Assert.Equal(HttpStatusCode.OK, (await ReadBlobAsync(gateway, blob)).Status);
            for (int key = 1; key <= _keys; key++)
                Assert.True((await ReadKeyAsync(gateway, KeyOf(key))).Succeeded, $"Gateway {gateway} cannot read key {key}.");
        }

        foreach ((string key, ConcurrentQueue<Operation> history) in _histories)
        {
            if (Linearizability.FindViolation(history) is { } violation)
                Assert.Fail($"The history of {key} is not linearizable at {violation}:\n{string.Join('\n', history)}");
        }

        Operation[] writes = [.. _histories.Values.SelectMany(static history => history).Where(static operation => operation.IsWrite)];
        int deletes = writes.Count(static write => write is { Value: null, End: not null });
        int acknowledged = writes.Count(static write => write.End is not null);
        Assert.NotEqual(0, deletes);
        return $"{acknowledged} acknowledged writes, with {_blobs.Count} blobs and {deletes} deletes";
    }

    public async ValueTask DisposeAsync()
    {
        _isOver = true;
        _http.CancelPendingRequests();
        await _running;
        _http.Dispose();
    }

    private static string KeyOf(int number) => $"{Bucket}/key-{number}";

    private static string Fingerprint(byte[] bytes) => Convert.ToHexString(SHA256.HashData(bytes))[..16];

    private string NewKey() => KeyOf(Interlocked.Increment(ref _keys));

    private string RecentKey() => KeyOf(Math.Max(1, Volatile.Read(ref _keys) - Random.Shared.Next(20)));

    private async Task RepeatAsync(TimeSpan period, Func<Task> send)
    {
        List<Task> sent = [];
        using PeriodicTimer tick = new(period);
        while (await tick.WaitForNextTickAsync() && !_isOver)
            sent.Add(send());
        await Task.WhenAll(sent);
    }

    private async Task StoreBlobAsync(int gateway)
    {
        byte[] content = RandomNumberGenerator.GetBytes(1000);
        using HttpRequestMessage put = new(HttpMethod.Put, new Uri(cluster.GatewayUrl(gateway), "/v1/blobs?epochs=2"));
        put.Content = new ByteArrayContent(content);
        (Attempt attempt, byte[] answer) = await SendAsync(RequestKind.StoreBlob, gateway, put);
        if (attempt.Status != HttpStatusCode.OK)
            return;
        JsonElement outcome = JsonElement.Parse(answer).EnumerateObject().Single().Value;
        JsonElement stored = outcome.TryGetProperty("blobObject", out JsonElement created) ? created : outcome;
        string blob = stored.GetProperty("blobId").GetString()!;
        Record(blob, new Operation(IsWrite: true, Fingerprint(content), attempt.Start, attempt.End));
        _blobs.Enqueue(blob);
    }

    private Task ChangeKeyAsync(int gateway) => Random.Shared.Next(20) switch
    {
        0 => WriteKeyAsync(gateway, NewKey(), RandomNumberGenerator.GetBytes(LargeFile)),
        < 5 => WriteKeyAsync(gateway, RecentKey(), content: null),
        < 8 => WriteKeyAsync(gateway, RecentKey(), RandomNumberGenerator.GetBytes(100)),
        _ => WriteKeyAsync(gateway, NewKey(), RandomNumberGenerator.GetBytes(100)),
    };

    private async Task WriteKeyAsync(int gateway, string key, byte[]? content)
    {
        using HttpRequestMessage write = _signers[gateway].CreateRequest(
            content is null ? HttpMethod.Delete : HttpMethod.Put, key, body: content);
        (Attempt attempt, _) = await SendAsync(RequestKind.S3Write, gateway, write);
        TimeSpan? end = attempt.Succeeded ? attempt.End : null;
        Record(key, new Operation(IsWrite: true, content is null ? null : Fingerprint(content), attempt.Start, end));
    }

    private Task<Attempt> ReadBlobAsync(int gateway, string blob) =>
        ReadAsync(RequestKind.ReadBlob, gateway, blob, new(HttpMethod.Get, new Uri(cluster.GatewayUrl(gateway), $"/v1/blobs/{blob}")));

    private Task<Attempt> ReadKeyAsync(int gateway, string key) =>
        ReadAsync(RequestKind.S3Read, gateway, key, _signers[gateway].CreateRequest(HttpMethod.Get, key));

    private async Task<Attempt> ReadAsync(RequestKind kind, int gateway, string key, HttpRequestMessage read)
    {
        using (read)
        {
            (Attempt attempt, byte[] answer) = await SendAsync(kind, gateway, read);
            string? value = attempt.Status == HttpStatusCode.NotFound ? null : Fingerprint(answer);
            if (attempt.Succeeded)
                Record(key, new Operation(IsWrite: false, value, attempt.Start, attempt.End));
            return attempt;
        }
    }

    private async Task<(Attempt Attempt, byte[] Answer)> SendAsync(RequestKind kind, int gateway, HttpRequestMessage message)
    {
        TimeSpan start = Now;
        (HttpStatusCode status, byte[] answer) = await _http.TrySendAsync(message, RequestTimeout);
        Attempt attempt = new(kind, gateway, start, Now, status);
        _attempts.Enqueue(attempt);
        return (attempt, answer);
    }

    private void Record(string key, Operation operation) => _histories.GetOrAdd(key, static _ => new()).Enqueue(operation);
}
