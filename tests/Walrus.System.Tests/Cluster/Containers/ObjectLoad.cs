using System.Collections.Concurrent;
using System.Diagnostics;
using Amazon.S3;
using Amazon.S3.Model;
using Walrus.Support.Stores;

namespace Walrus.System.Tests.Cluster.Containers;

/// <summary>Clients that keep storing and reading objects. They retry only as the SDK does, and record every request that fails.</summary>
internal sealed class ObjectLoad : IAsyncDisposable
{
    public const string Bucket = "photos";

    private const int Clients = 3;

    // The smallest objects wait in the database, and the others go to the storage nodes at once.
    private static readonly int[] Sizes = [1_000, 100_000, 20_000, 400_000];

    private readonly IAmazonS3 _s3;
    private readonly ConcurrentDictionary<int, int> _acknowledged = new();
    private readonly ConcurrentQueue<string> _failures = new();
    private readonly Task _clients;
    private readonly Lock _lock = new();
    private TimeSpan _slowest;
    private int _next, _requests;
    private volatile bool _isOver;

    public ObjectLoad(IAmazonS3 s3)
    {
        _s3 = s3;
        _clients = Task.WhenAll(Enumerable.Range(0, Clients).Select(RunAsync));
    }

    /// <summary>Runs a step, and checks that no request fails during it or among the first ones after it.</summary>
    public async Task AssertSurvivesAsync(string name, Func<Task> step)
    {
        long start = Stopwatch.GetTimestamp();
        int before = _requests;
        await step();
        int stored = _acknowledged.Count;
        await Until("more objects are stored", () => _acknowledged.Count >= stored + (4 * Clients) || !_failures.IsEmpty);
        lock (_lock)
        {
            TestContext.Current.TestOutputHelper!.WriteLine(
                $"Timing: {name}: {Stopwatch.GetElapsedTime(start).TotalSeconds:0} s, {_requests - before} requests, "
                + $"the slowest {_slowest.TotalSeconds:0.0} s");
            _slowest = default;
        }

        Assert.True(_failures.IsEmpty, $"Requests failed when {name}:\n{string.Join('\n', _failures)}");
    }

    /// <summary>Stops the clients, and reads every object that was acknowledged.</summary>
    public async Task AssertNothingIsLostAsync()
    {
        await DisposeAsync();
        await Parallel.ForEachAsync(_acknowledged.Values, async (number, _) => await ReadAsync(number));
        Assert.Empty(_failures);
        TestContext.Current.TestOutputHelper!.WriteLine($"Timing: {_acknowledged.Count} objects were acknowledged, and all are there");
    }

    public async ValueTask DisposeAsync()
    {
        _isOver = true;
        await _clients;
    }

    private static byte[] ContentOf(int number) => Bytes.Random(number, Sizes[number % Sizes.Length]);

    private async Task RunAsync(int seed)
    {
        Random random = new(seed);
        // The pace leaves CPU time for the pods that start in the meantime.
        using PeriodicTimer pace = new(TimeSpan.FromSeconds(1));
        while (!_isOver && await pace.WaitForNextTickAsync())
        {
            await StoreAsync(Interlocked.Increment(ref _next));
            if (_acknowledged.TryGetValue(random.Next(_acknowledged.Count), out int number))
                await ReadAsync(number);
        }
    }

    private Task StoreAsync(int number) => RecordAsync($"put {number}", async () =>
    {
        await _s3.PutObjectAsync(new() { BucketName = Bucket, Key = $"{number}", InputStream = new MemoryStream(ContentOf(number)) });
        lock (_lock)
            _acknowledged[_acknowledged.Count] = number;
    });

    private Task ReadAsync(int number) => RecordAsync($"get {number}", async () =>
    {
        using GetObjectResponse response = await _s3.GetObjectAsync(Bucket, $"{number}");
        using MemoryStream content = new();
        await response.ResponseStream.CopyToAsync(content);
        Assert.True(content.ToArray().AsSpan().SequenceEqual(ContentOf(number)), "The content is wrong.");
    });

    private async Task RecordAsync(string name, Func<Task> request)
    {
        long start = Stopwatch.GetTimestamp();
        try
        {
            await request();
        }
        catch (Exception exception)
        {
            _failures.Enqueue(
                $"{DateTimeOffset.UtcNow:T} {name}, after {Stopwatch.GetElapsedTime(start).TotalSeconds:0.0} s: {exception.Message}");
        }

        lock (_lock)
        {
            _requests++;
            _slowest = TimeSpan.FromTicks(Math.Max(_slowest.Ticks, Stopwatch.GetElapsedTime(start).Ticks));
        }
    }
}
