using Walrus.Core.Identifiers;
using Walrus.Storage.Azure.Slivers.Bundles;
using Walrus.Storage.Slivers;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.System.Tests.StorageServers.Slivers;

/// <summary>Checks that an incorrect index never causes live data to be deleted. Each test begins with one bundle of a live blob.</summary>
[Needs(Tool.Azurite)]
public sealed class GarbageCheckTests(AzuriteServer server) : IAsyncLifetime
{
    private static readonly BlobId Blob = Bytes.Blob(1);
    private static readonly SliverKey[] Keys = Bytes.Keys(1, 6);

    private BundleBench _bench = null!;
    private AzureBundleStore _store = null!;

    public async ValueTask InitializeAsync()
    {
        _bench = await BundleBench.CreateAsync(server);
        _bench.Ledger.LiveBlobs.Add(Blob);
        _store = await _bench.OpenAsync();
        await _store.PutTogetherAsync(Keys, Bytes.For);
    }

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData(0u)]
    [InlineData(3u)]
    public async Task Entries_that_the_index_has_lost_are_recovered_instead_of_deleted(uint keptSlots)
    {
        await ChangeIndexAsync(index => index.Remove(Blob, record => record.Without(slot => slot >= keptSlots)));

        await AssertKeepsAsync(Keys);
    }

    [Fact]
    public async Task Wrong_checksums_in_the_index_do_not_cause_data_loss()
    {
        await ChangeIndexAsync(static index =>
        {
            Bundle bundle = index.Find(Blob).Bundles[0];
            index.Recover(bundle with { Parts = Array.ConvertAll(bundle.Parts, static part => part with { Checksum = 0 }) });
        });
        Assert.All(await _store.ReadTogetherAsync(Keys), Assert.Null);

        await AssertKeepsAsync(Keys);
    }

    [Fact]
    public async Task A_bundle_is_kept_if_the_copy_listed_in_the_index_does_not_exist()
    {
        await ChangeIndexAsync(static index =>
        {
            Bundle bundle = index.Find(Blob).Bundles[0];
            index.Add([bundle with { Name = bundle.Name with { Number = 99 } }]);
            index.Update(header => header with { Newest = bundle.Name });
            index.SetGarbage("store", true);
        });

        await AssertKeepsAsync(Keys);
    }

    [Fact]
    public async Task One_failed_read_is_retried_and_repeated_failures_delete_nothing()
    {
        int reads = 0;
        _bench.Traffic.Fault = _ => Interlocked.Increment(ref reads) == 1 ? AzureFault.NotFound : AzureFault.None;
        Assert.Equal(Keys.Select(Bytes.For), await _store.ReadTogetherAsync(Keys));
        Assert.Equal(0, _store.GetStatistics().DamagedRecords);

        _bench.Traffic.Fault = static _ => AzureFault.NotFound;
        await _store.ReadTogetherAsync(Keys);
        _bench.Traffic.Fault = static _ => AzureFault.None;

        await AssertKeepsAsync(Keys);
    }

    [Fact]
    public async Task Space_is_freed_for_released_shards_and_for_rejected_or_damaged_slivers()
    {
        _bench.Ledger.ReleasedShards.Add(new ShardIndex(0));
        await _store.DeleteShardAsync(new ShardIndex(0));
        await _store.DeleteSliverAsync(Keys[2]);
        await AssertKeepsAsync(Keys[3..]);

        await _store.RotAsync(rate: 1, seed: 1);
        await _store.ReadTogetherAsync(Keys);
        await _bench.CleanAsync(_store);
        Assert.Empty(await _bench.ListAsync());
    }

    [Fact]
    public async Task Nothing_is_deleted_while_the_ledger_is_behind()
    {
        _bench.Ledger.LiveBlobs.Clear();
        _bench.Ledger.IsBehind = true;
        await _store.DeleteBlobAsync(Blob);
        Assert.False(await _store.MaintainAsync(_bench.Ledger, CancellationToken.None));
        Assert.Single(await _bench.ListAsync());

        _bench.Ledger.IsBehind = false;
        await _bench.CleanAsync(_store);
        Assert.Empty(await _bench.ListAsync());
    }

    private async Task ChangeIndexAsync(Action<BundleIndex> change)
    {
        await _store.DisposeAsync();
        using (BundleIndex index = new(_bench.IndexOf(BundleBench.Home)))
        {
            Assert.True(index.TryOpen());
            change(index);
        }

        _store = await _bench.OpenAsync();
        Assert.Equal(0, _store.GetStatistics().IndexRebuilds);
    }

    /// <summary>Runs maintenance, and asserts that the store has exactly these slivers and that Azure holds no other data.</summary>
    private async Task AssertKeepsAsync(SliverKey[] keys)
    {
        // A recovered bundle is rewritten in a later step, and its original is deleted in the step after that.
        for (int step = 0; step < 3; step++)
            await _store.MaintainAsync(_bench.Ledger, CancellationToken.None);
        await _bench.CleanAsync(_store);
        Assert.Equal(keys, _store.ListSlivers(Blob));
        Assert.Equal(keys.Select(Bytes.For), await _store.ReadTogetherAsync(keys));
    }
}
