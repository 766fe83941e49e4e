using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Cryptography;
using Walrus.Core.Identifiers;

namespace Walrus.System.Tests.Cluster.Operators;

/// <summary>Stores blobs through operators that may be down, and records every blob that was acknowledged.</summary>
internal sealed class BlobLoad(OperatorNetwork network)
{
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(4), SlowStore = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<BlobId, byte[]> _acknowledged = new();
    private int _failures;

    public int Failures => _failures;

    /// <summary>The end time (as a stopwatch timestamp) and the duration of each acknowledged store request.</summary>
    public ConcurrentQueue<(long Ended, TimeSpan Took)> Times { get; } = new();

    public override string ToString() => $"{_acknowledged.Count} stores were acknowledged, and {_failures} failed";

    /// <summary>Stores a blob every few seconds at each of these operators.</summary>
    public Task RunAsync(IEnumerable<OperatorHost> operators, CancellationToken ending) => Task.WhenAll(operators.Select(async at =>
    {
        using PeriodicTimer pace = new(Pace);
        while (!ending.IsCancellationRequested && await pace.WaitForNextTickAsync(TestContext.Current.CancellationToken))
            await TryStoreAsync(at);
    }));

    /// <summary>Stores a new blob. Returns the exception if the request failed, or null if it succeeded.</summary>
    public async Task<Exception?> TryStoreAsync(OperatorHost at)
    {
        byte[] bytes = RandomNumberGenerator.GetBytes(RandomNumberGenerator.GetInt32(100, 20_000));
        long started = Stopwatch.GetTimestamp();
        try
        {
            _acknowledged[(await at.Blobs.StoreAsync(bytes, epochs: 50)).BlobId] = bytes;
            TimeSpan took = Stopwatch.GetElapsedTime(started);
            Times.Enqueue((Stopwatch.GetTimestamp(), took));
            if (took > SlowStore)
                network.Note($"A store at {at.Name} took {took.TotalSeconds:F1} s.");
            return null;
        }
        catch (Exception ex) when (ex is WalrusRequestException or HttpRequestException or OperationCanceledException)
        {
            Interlocked.Increment(ref _failures);
            if (ex is not HttpRequestException)
                network.Note($"A store at {at.Name} failed. {ex.Message}");
            return ex;
        }
    }

    /// <summary>Reads every acknowledged blob, and compares its bytes.</summary>
    public async Task ReadAllAsync(OperatorHost at)
    {
        KeyValuePair<BlobId, byte[]>[] blobs = _acknowledged.ToArray();
        Assert.NotEmpty(blobs);
        await Parallel.ForEachAsync(blobs, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (blob, _) =>
            Assert.Equal(blob.Value, await at.Blobs.ReadAsync(blob.Key)));
        network.Note($"{at.Name} read all {blobs.Length} blobs.");
    }
}
