using Walrus.Storage.Azure.Slivers.Bundles;
using Walrus.Storage.Slivers;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.System.Tests.StorageServers.Slivers;

[Needs(Tool.Azurite)]
public sealed class BundleContractTests(AzuriteServer server) : BundleContract(server, isReliable: true);

[Needs(Tool.Azurite)]
public sealed class ThrottledBundleContractTests(AzuriteServer server) : BundleContract(server, isReliable: false);

/// <summary>Runs the conformance tests on the bundle store, and checks after each that a rebuilt index lists the same slivers.</summary>
public abstract class BundleContract(AzuriteServer server, bool isReliable) : SliverStoreConformance
{
    private BundleBench _bench = null!;

    public override async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await using BundleBench bench = _bench;
        await bench.CleanAsync((AzureBundleStore)Store);
        Assert.Equal(ListAll(Store), ListAll(await bench.OpenAsync("another host")));
        await base.DisposeAsync();

        static SliverKey[] ListAll(ISliverStore store) => [.. store.ListBlobs(null, 1000).SelectMany(store.ListSlivers)];
    }

    private protected override async ValueTask<ISliverStore> CreateAsync()
    {
        _bench = await BundleBench.CreateAsync(server);
        if (!isReliable)
            _bench.MakeUnreliable();
        return await _bench.OpenAsync();
    }
}
