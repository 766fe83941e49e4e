using System.Collections.Concurrent;
using Walrus.Network.Support.Node.Support;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Network.Tests.Gateway.Publishing;

/// <summary>Four nodes whose stores a test can delay, as in the smallest cluster. Every store needs all of them.</summary>
public sealed class OwnClusterFixture : IAsyncLifetime
{
    /// <summary>Enough for a blob whose share takes several bundles.</summary>
    public const int Shards = 32;

    public WalrusNetwork Network { get; private set; } = null!;

    public ConcurrentQueue<string> Log { get; } = [];

    public async ValueTask InitializeAsync() => Network = await WalrusNetwork.StartAsync(new()
    {
        Nodes = 4,
        Shards = Shards,
        Log = Log.Enqueue,
        CreateStore = static () => new WatchedStore(new MemorySliverStore()),
    });

    public ValueTask DisposeAsync() => Network.DisposeAsync();
}
