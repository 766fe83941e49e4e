using System.Collections.Concurrent;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Continuously stores new blobs and reads earlier ones. Requests may fail only while the server restarts.</summary>
internal sealed class SteadyLoad : IAsyncDisposable
{
    public const int BlobBytes = 100_000;

    private readonly ConcurrentQueue<(BlobId Id, int Seed)> _acknowledged = [];
    private readonly PeriodicTimer _pace = new(TimeSpan.FromMilliseconds(100));
    private readonly WalrusTestClient _client;
    private readonly Task _running;

    // Incremented at every start and stop, so the value is odd while the server is down.
    private int _phase = 1;

    public SteadyLoad(HttpClient gateway)
    {
        _client = new WalrusTestClient(gateway);
        _running = Task.Run(RunAsync);
    }

    public BlobId[] Acknowledged => [.. _acknowledged.Select(static blob => blob.Id)];

    public void RecordStartOrStop() => Interlocked.Increment(ref _phase);

    public async Task WaitForStoresAsync(int count)
    {
        int goal = _acknowledged.Count + count;
        await Until("more stores are acknowledged", () => _running.IsCompleted || _acknowledged.Count >= goal);
        if (_running.IsCompleted)
            await _running;
    }

    public Task ReadAllAsync() => Parallel.ForEachAsync(_acknowledged.ToArray(), (blob, _) => ReadAsync(blob));

    public async ValueTask DisposeAsync()
    {
        _pace.Dispose();
        await _running;
    }

    private async Task RunAsync()
    {
        for (int seed = 0; await _pace.WaitForNextTickAsync(); seed++)
        {
            int phase = Volatile.Read(ref _phase);
            if (phase % 2 == 1)
                continue;
            try
            {
                _acknowledged.Enqueue(((await _client.StoreAsync(Bytes.Random(seed, BlobBytes), epochs: 20)).BlobId, seed));
                await ReadAsync(_acknowledged.ElementAt(new Random(seed).Next(_acknowledged.Count)));
            }
            catch (Exception ex) when (ConnectionFailure.IsBroken(ex) || ex is WalrusRequestException)
            {
                Assert.True(phase != Volatile.Read(ref _phase), $"A request failed while the server ran: {ex}");
            }
        }
    }

    private async ValueTask ReadAsync((BlobId Id, int Seed) blob)
    {
        byte[] read = await _client.ReadAsync(blob.Id);
        Assert.True(read.AsSpan().SequenceEqual(Bytes.Random(blob.Seed, BlobBytes)), $"{blob.Id} has changed.");
    }
}
