using System.Collections.Concurrent;
using System.Diagnostics;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Upgrades;

/// <summary>A failed request, with the index of its gateway and the time at which it started.</summary>
internal sealed record FailedAttempt(string What, int Gateway, TimeSpan At, Exception Failure)
{
    /// <summary>Whether the connection was refused, or was closed before a response arrived.</summary>
    public bool WasNotAnswered => ConnectionFailure.IsBroken(Failure);

    public override string ToString() => $"{At.TotalSeconds:F1} s: {What} at gateway {Gateway}: {Failure.Message}";
}

/// <summary>
/// Simulates clients that continuously store and read blobs, rotating among the gateways. A failed request is retried at the next gateway
/// until every gateway has been tried.
/// </summary>
internal sealed class ClientLoad(ServerCluster cluster, int writers, int readers, int seed)
{
    private const int LargestBlob = 200_000;
    private const uint Lifetime = 50;

    // The load is paced to leave CPU time for the processes that start in the meantime.
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<int, BlobId> _stored = new();
    private readonly ConcurrentQueue<FailedAttempt> _failed = new();
    private readonly long _started = Stopwatch.GetTimestamp();
    private int _next = -1;
    private int _reads;
    private volatile bool _isOver;

    /// <summary>The number of blobs that were acknowledged.</summary>
    public int Writes => _stored.Count;

    /// <summary>The number of reads that returned the correct bytes.</summary>
    public int Reads => _reads;

    public IReadOnlyCollection<FailedAttempt> Failed => _failed;

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_started);

    /// <summary>Runs the load until it is stopped. Throws if a request fails at every gateway.</summary>
    public async Task RunAsync()
    {
        await WriteAsync();
        await Task.WhenAll(Enumerable.Range(0, writers).Select(_ => RepeatAsync(WriteAsync))
            .Concat(Enumerable.Range(1, readers).Select(reader => new Random(seed + reader))
                .Select(dice => RepeatAsync(() => ReadAsync(dice)))));
    }

    /// <summary>Stops the load after each client has finished its current request.</summary>
    public void End() => _isOver = true;

    /// <summary>Stores a blob at each gateway and reads it at the next, so that every mix of releases handles both operations.</summary>
    public Task UseEveryGatewayAsync() => Task.WhenAll(Enumerable.Range(0, cluster.Gateways).Select(async gateway =>
    {
        int blob = Interlocked.Increment(ref _next);
        _stored[blob] = (await new WalrusTestClient(cluster.Gateway(gateway)).StoreAsync(BytesOf(blob), Lifetime)).BlobId;
        await ReadOnceCaughtUpAsync(blob, (gateway + 1) % cluster.Gateways);
    }));

    /// <summary>Reads every acknowledged blob at a gateway.</summary>
    public async Task ReadAllAsync(int gateway)
    {
        foreach (int blob in _stored.Keys)
            await ReadOnceCaughtUpAsync(blob, gateway);
    }

    /// <summary>
    /// Reads a blob, and retries while a busy gateway reports that its replica is behind. Any other error fails the test.
    /// </summary>
    private Task ReadOnceCaughtUpAsync(int blob, int gateway) => Until($"gateway {gateway} has caught up", async () =>
    {
        try
        {
            Check(blob, await new WalrusTestClient(cluster.Gateway(gateway)).ReadAsync(_stored[blob]));
            return true;
        }
        catch (WalrusRequestException ex) when (ex.Body.Contains("REPLICA_BEHIND", StringComparison.Ordinal))
        {
            return false;
        }
    });

    private async Task RepeatAsync(Func<Task> request)
    {
        using PeriodicTimer pace = new(Pace);
        while (!_isOver && await pace.WaitForNextTickAsync())
            await request();
    }

    private async Task WriteAsync()
    {
        int blob = Interlocked.Increment(ref _next);
        byte[] bytes = BytesOf(blob);
        _stored[blob] = (await TryAsync($"store blob {blob}", blob, client => client.StoreAsync(bytes, Lifetime))).BlobId;
    }

    private async Task ReadAsync(Random dice)
    {
        (int blob, BlobId id) = _stored.ElementAt(dice.Next(_stored.Count));
        Check(blob, await TryAsync($"read blob {blob}", dice.Next(cluster.Gateways), client => client.ReadAsync(id)));
        Interlocked.Increment(ref _reads);
    }

    private async Task<T> TryAsync<T>(string what, int turn, Func<WalrusTestClient, Task<T>> request)
    {
        for (int attempt = 1; ; attempt++)
        {
            int gateway = (turn + attempt) % cluster.Gateways;
            TimeSpan begun = Elapsed;
            try
            {
                return await request(new WalrusTestClient(cluster.Gateway(gateway)));
            }
            catch (Exception ex)
                when (ConnectionFailure.IsBroken(ex) || ex is WalrusRequestException or TaskCanceledException)
            {
                _failed.Enqueue(new FailedAttempt(what, gateway, begun, ex));
                if (attempt == cluster.Gateways)
                    throw;
            }
        }
    }

    private void Check(int blob, byte[] read) =>
        Assert.True(BytesOf(blob).AsSpan().SequenceEqual(read), $"blob {blob} of seed {seed} reads back differently");

    private byte[] BytesOf(int blob)
    {
        Random random = new(seed * 1000 + blob);
        byte[] bytes = new byte[random.Next(1, LargestBlob)];
        random.NextBytes(bytes);
        return bytes;
    }
}
