using Walrus.Testing;

namespace Walrus.Network.Tests.Dashboard.Pages;

/// <summary>
/// An in-process network with a blob, a completed epoch and a completed storage challenge. All test classes share one instance. A class
/// that stops or wipes nodes uses it as a class fixture to get its own instance.
/// </summary>
public sealed class LiveNetwork : IAsyncLifetime
{
    public WalrusNetwork Network { get; private set; } = null!;

    public StoredBlob Blob { get; private set; } = null!;

    /// <summary>A blob that has expired.</summary>
    public StoredBlob Ended { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Seed = 21 });
        Blob = await Network.Client.StoreAsync("hello, walrus"u8.ToArray(), epochs: 20);
        Ended = await Network.Client.StoreAsync("soon gone"u8.ToArray(), epochs: 1);
        await Network.Clock.AdvanceEpochsAsync(1);
        await Network.Clock.AdvanceAsync(TimeSpan.FromMinutes(58));
        Assert.Equal(Network.Nodes.Count, Network.Ledger.Read(static machine => machine.Challenge.Answered.Count));
    }

    public ValueTask DisposeAsync() => Network.DisposeAsync();
}

/// <summary>These tests run sequentially, because they share a network and the pages show its newest blocks and blobs.</summary>
[CollectionDefinition(nameof(DashboardCollection))]
public sealed class DashboardCollection : ICollectionFixture<LiveNetwork>;
