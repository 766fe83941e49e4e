using Walrus.Core.Identifiers;
using Walrus.Storage;
using Walrus.Storage.Azure.Slivers.Bundles;
using Walrus.Storage.Slivers;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.System.Tests.StorageServers.Slivers;

/// <summary>Disconnects a store at each of its writes and deletions in turn, then reopens it from its disk state at that moment.</summary>
[Suite(Suite.Crashes)]
[Needs(Tool.Azurite)]
public sealed class BundleCrashTests(AzuriteServer server)
{
    // Maps each sliver to whether it must exist after the crash. Slivers of an unfinished step are not listed.
    private readonly Dictionary<SliverKey, bool> _promised = [];

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    public async Task A_crash_at_any_request_neither_loses_slivers_nor_leaks_blobs(bool arrives, bool keepsIndex)
    {
        int point = 0;
        while (await CrashAsync(point, arrives, keepsIndex))
            point++;
        Assert.InRange(point, 12, 30);
    }

    private async Task<bool> CrashAsync(int point, bool arrives, bool keepsIndex)
    {
        await using BundleBench bench = await BundleBench.CreateAsync(server);
        await bench.Container.CreateAsync();
        _promised.Clear();
        int left = point;
        bench.Traffic.Fault = request =>
        {
            lock (_promised)
            {
                if (left < 0)
                    return AzureFault.LostRequest;
                if (request.Method == HttpMethod.Get || request.Names("restype=container") || left-- > 0)
                    return AzureFault.None;
                if (keepsIndex)
                    bench.CopyIndexTo("survivor");
                return arrives ? AzureFault.LostResponse : AzureFault.LostRequest;
            }
        };
        if (await Record.ExceptionAsync(() => WorkAsync(bench)) is not { } failure)
            return false;
        Assert.True(left < 0 && failure is StorageException, failure.ToString());

        bench.MakeUnreliable();
        AzureBundleStore store = await bench.OpenAsync("survivor");
        Assert.Equal(keepsIndex ? 0 : 1, store.GetStatistics().IndexRebuilds);
        await bench.CleanAsync(store);
        foreach ((SliverKey key, bool isHeld) in _promised.Where(promise => promise.Value || keepsIndex))
            Assert.True(isHeld == store.ContainsSliver(key), $"{key} after a crash at request {point}");
        SliverKey[] held = [.. store.ListBlobs(null, 10).SelectMany(store.ListSlivers)];
        Assert.Equal(held.Select(Bytes.For), await store.ReadTogetherAsync(held));
        return true;
    }

    private async Task WorkAsync(BundleBench bench)
    {
        AzureBundleStore store = await bench.OpenAsync();
        SliverKey[] first = Bytes.Keys(1, 6), second = Bytes.Keys(2, 6);
        await PutAsync(first);
        await PutAsync(second);
        await ChangeAsync(first, isHeld: false, async () => await store.DeleteBlobAsync(Bytes.Blob(1)));
        await PutAsync(first[..4]);
        await ChangeAsync([.. first[..2], .. second[..2]], isHeld: false, async () => await store.DeleteShardAsync(new ShardIndex(0)));
        await PutAsync(second[..2]);
        await bench.CleanAsync(store);
        await store.DisposeAsync();
        store = await bench.OpenAsync();
        await PutAsync(Bytes.Keys(3, 2));

        Task PutAsync(SliverKey[] keys) => ChangeAsync(keys, isHeld: true, async () => await store.PutTogetherAsync(keys, Bytes.For));

        async Task ChangeAsync(SliverKey[] keys, bool isHeld, Func<Task> change)
        {
            Array.ForEach(keys, key => _promised.Remove(key));
            await change();
            await store.FlushAsync();
            Array.ForEach(keys, key => _promised[key] = isHeld);
        }
    }
}
