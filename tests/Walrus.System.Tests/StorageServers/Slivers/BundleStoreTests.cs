using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Specialized;
using Walrus.Core.Identifiers;
using Walrus.Storage;
using Walrus.Storage.Azure.Slivers.Bundles;
using Walrus.Storage.Slivers;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.System.Tests.StorageServers.Slivers;

/// <summary>Tests the Azure bundle store. Each test begins with a store that has one bundle.</summary>
[Needs(Tool.Azurite)]
public sealed class BundleStoreTests(AzuriteServer server) : IAsyncLifetime
{
    private static readonly SliverKey[] First = Bytes.Keys(1, 6), Second = Bytes.Keys(2, 6);

    private BundleBench _bench = null!;
    private AzureBundleStore _store = null!;
    private BlobClient _bundle = null!;

    public async ValueTask InitializeAsync()
    {
        _bench = await BundleBench.CreateAsync(server);
        _store = await _bench.OpenAsync();
        await _store.PutTogetherAsync(First, Bytes.For);
        _bundle = _bench.Container.GetBlobClient(Assert.Single(await _bench.ListAsync()).Name);
    }

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task A_renewal_survives_a_process_kill_without_any_request_to_Azure()
    {
        Assert.Empty(await _bench.Traffic.RecordAsync(async () =>
        {
            await _store.SetEndAsync(Bytes.Blob(1), new Epoch(5));
            await _store.SetEndAsync(Bytes.Blob(1), new Epoch(9));
            await _store.FlushAsync();
        }));
        await _store.PutTogetherAsync(Second, Bytes.For);
        _bench.CopyIndexTo("killed");

        AzureBundleStore again = await _bench.OpenAsync("killed");
        Assert.Equal(StoreContinuity.Unbroken, again.CompareWith(_store.Mark));
        Assert.Equal(new Epoch(9), again.FindEnd(Bytes.Blob(1)));
        Assert.Equal([new RecordedEnd(default, Bytes.Blob(2))], again.ListEnded(new Epoch(5), null, 10));
        await AssertHoldsOnlyAsync(again, [.. First, .. Second]);
    }

    [Theory]
    [InlineData("another host")]
    [InlineData("old copy")]
    public async Task A_stale_index_is_rebuilt_without_downloading_bundles(string cause)
    {
        await _store.DisposeAsync();
        AzureBundleStore meanwhile = await _bench.OpenAsync(cause == "old copy" ? BundleBench.Home : cause);
        _bench.CopyIndexTo("stale");
        await meanwhile.PutTogetherAsync(Second, Bytes.For);
        await meanwhile.DeleteBlobAsync(Bytes.Blob(1));
        await _bench.CleanAsync(meanwhile);

        AzureRequest[] start = await _bench.Traffic.RecordAsync(async () => _store = await _bench.OpenAsync("stale"));
        Assert.DoesNotContain(start, static request => request.Names("/bundle/"));
        Assert.Equal(StoreContinuity.Doubtful, _store.CompareWith(meanwhile.Mark));
        await AssertHoldsOnlyAsync(_store, Second);
    }

    [Fact]
    public async Task A_process_cannot_write_or_delete_after_another_takes_over_its_store()
    {
        AzureBundleStore successor = await _bench.OpenAsync("another host");
        await _store.DeleteBlobAsync(Bytes.Blob(1));
        await Assert.ThrowsAsync<StoreUnreachableException>(MaintainAsync);
        Assert.Contains("Another process", _store.GetStatistics().Unwritable, StringComparison.Ordinal);
        await Assert.ThrowsAsync<StoreUnwritableException>(async () => await _store.FlushAsync());
        await Assert.ThrowsAsync<StoreUnwritableException>(async () => await _store.PutTogetherAsync(Second, Bytes.For));
        await Assert.ThrowsAsync<StoreLockedException>(() => _bench.OpenAsync("another host"));
        await _bench.CleanAsync(successor);
        await AssertHoldsOnlyAsync(successor, First);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_container_restored_to_an_earlier_time_is_detected(bool isEarlierGeneration)
    {
        BlobClient identity = _bench.Container.GetBlobClient(BundleBench.Prefix + "store");
        BinaryData stamp = (await identity.DownloadContentAsync()).Value.Content;
        if (isEarlierGeneration)
            await ReopenAsync();
        StoreMark mark = _store.Mark;
        await identity.UploadAsync(stamp, overwrite: true);
        await _bundle.DeleteAsync();

        await ReopenAsync();
        Assert.Equal(isEarlierGeneration ? StoreContinuity.Lost : StoreContinuity.Doubtful, _store.CompareWith(mark));
        await AssertHoldsOnlyAsync(_store, []);
    }

    [Fact]
    public async Task A_damaged_index_is_rebuilt_even_from_bundles_without_metadata()
    {
        await _store.DisposeAsync();
        await _bundle.SetMetadataAsync(new Dictionary<string, string>());
        foreach (string file in Directory.GetFiles(_bench.IndexOf(BundleBench.Home), "*.sst"))
            await File.WriteAllBytesAsync(file, [.. new byte[20], .. (await File.ReadAllBytesAsync(file))[20..]]);
        await ReopenAsync();
        Assert.Equal(1, _store.GetStatistics().IndexRebuilds);
        await AssertHoldsOnlyAsync(_store, First);
    }

    [Fact]
    public async Task A_failed_index_throws_on_queries_until_it_is_rebuilt()
    {
        Directory.Move(_bench.IndexOf(BundleBench.Home), _bench.IndexOf(BundleBench.Home) + "-gone");
        await _store.DeleteSliverAsync(First[0]);
        await Assert.ThrowsAsync<StoreUnreachableException>(async () => await _store.FlushAsync());
        _bench.Traffic.Fault = static _ => AzureFault.Throttled;
        await Assert.ThrowsAsync<StoreUnreachableException>(MaintainAsync);
        Assert.Throws<StoreUnreachableException>(() => _store.ContainsSliver(First[1]));
        Assert.NotNull(_store.GetStatistics().Unwritable);

        _bench.MakeUnreliable();
        await _bench.CleanAsync(_store);
        await AssertHoldsOnlyAsync(_store, First);
    }

    [Fact]
    public async Task An_index_that_cannot_be_written_to_disk_is_kept_in_memory_with_a_warning()
    {
        await _store.DisposeAsync();
        Directory.Delete(_bench.IndexOf(BundleBench.Home), recursive: true);
        await File.WriteAllTextAsync(_bench.IndexOf(BundleBench.Home), "not a folder");
        await ReopenAsync();
        Assert.Contains("in memory", _store.Warning, StringComparison.Ordinal);
        await AssertHoldsOnlyAsync(_store, First);
    }

    [Fact]
    public async Task An_empty_storage_account_is_rejected_and_an_incomplete_copy_is_detected()
    {
        await _store.PutTogetherAsync(Second, Bytes.For);
        await _store.DisposeAsync();
        BlobContainerClient other = await server.GetContainerAsync();
        await Assert.ThrowsAsync<StorageFormatException>(() => _bench.OpenAsync(other: other));

        await other.CreateAsync();
        foreach (string name in new[] { BundleBench.Prefix + "store", (await _bench.ListAsync())[^1].Name })
            await other.UploadBlobAsync(name, (await _bench.Container.GetBlobClient(name).DownloadContentAsync()).Value.Content);
        AzureBundleStore moved = await _bench.OpenAsync(other: other);
        Assert.Equal(StoreContinuity.Doubtful, moved.CompareWith(_store.Mark));
        await AssertHoldsOnlyAsync(moved, Second);
    }

    [Fact]
    public async Task No_data_is_lost_if_the_store_is_taken_over_while_a_failed_copy_is_deleted()
    {
        await _store.DeleteSliverAsync(First[0]);
        _bench.Traffic.Fault = static request => request.IsWrite ? AzureFault.LostResponse : AzureFault.None;
        await Assert.ThrowsAsync<StoreUnwritableException>(MaintainAsync);
        _bench.Traffic.Fault = static _ => AzureFault.None;

        AzureBundleStore? successor = null;
        InterruptNext(HttpMethod.Delete, async () => successor = await _bench.OpenAsync("another host"));
        _store.IsPaused = true;
        while (successor is null)
        {
            await MaintainAsync();
            _store.IsPaused = false;
        }

        await _bench.CleanAsync(successor);
        await AssertHoldsOnlyAsync(successor, First[1..]);
    }

    [Fact]
    public async Task An_outage_loses_no_data_and_an_unacknowledged_upload_is_cleaned_up()
    {
        _bench.Traffic.Fault = static _ => AzureFault.LostResponse;
        await Assert.ThrowsAsync<StoreUnreachableException>(() => _store.ReadTogetherAsync(First));
        await Assert.ThrowsAsync<StoreUnwritableException>(async () => await _store.PutTogetherAsync(Second, Bytes.For));
        Assert.NotNull(_store.GetStatistics().Unwritable);

        _bench.MakeUnreliable();
        await _bench.CleanAsync(_store);
        Assert.Null(_store.GetStatistics().Unwritable);
        await AssertHoldsOnlyAsync(_store, First);
        await _bench.Container.DeleteAsync();
        await Assert.ThrowsAsync<StoreUnreachableException>(() => _store.ReadTogetherAsync(First));
    }

    [Fact]
    public async Task A_truncated_or_missing_bundle_is_treated_as_corruption()
    {
        byte[] bytes = (await _bundle.DownloadContentAsync()).Value.Content.ToArray();
        await _bundle.UploadAsync(BinaryData.FromBytes(bytes[..^1]), overwrite: true);
        Assert.Equal([.. First[..^1].Select(Bytes.For), null], await _store.ReadTogetherAsync(First));
        StoreMark mark = _store.Mark;
        await _bundle.DeleteAsync();
        await Assert.ThrowsAsync<SliverCorruptedException>(async () => await _store.ReadSliverAsync(First[0]));
        await ReopenAsync();
        Assert.Equal(StoreContinuity.Doubtful, _store.CompareWith(mark));
        Assert.Equal(First.Length, await _store.PutTogetherAsync(First, Bytes.For));
    }

    [Fact]
    public async Task A_bundle_is_rewritten_once_after_shard_deletions_and_stays_readable_meanwhile()
    {
        AzureRequest[] dropping = await _bench.Traffic.RecordAsync(async () =>
        {
            await _store.DeleteShardAsync(new ShardIndex(0));
            await MaintainAsync();
            await _store.DeleteShardAsync(new ShardIndex(1));
        });
        Assert.DoesNotContain(dropping, static request => request.IsWrite);
        InterruptNext(HttpMethod.Get, () => _bench.CleanAsync(_store));

        await AssertHoldsOnlyAsync(_store, First[4..]);
        Assert.False(await _bundle.ExistsAsync());
        Assert.Equal((_store.GetStatistics().LiveBytes, 0), (_store.GetStatistics().RewrittenBytes, _store.GetStatistics().DamagedRecords));
    }

    [Fact]
    public async Task A_sliver_deleted_during_a_rewrite_stays_deleted()
    {
        await _store.DeleteSliverAsync(First[0]);
        InterruptNext(HttpMethod.Put, async () => await _store.DeleteSliverAsync(First[1]));
        await _bench.CleanAsync(_store);
        await AssertHoldsOnlyAsync(await _bench.OpenAsync("another host"), First[2..]);
    }

    [Fact]
    public async Task Corruption_found_during_a_rewrite_makes_the_node_check_its_blobs()
    {
        await _store.DeleteSliverAsync(First[0]);
        await _store.RotAsync(rate: 1, seed: 1);
        StoreMark mark = _store.Mark;
        await _bench.CleanAsync(_store);
        Assert.Equal(StoreContinuity.Doubtful, _store.CompareWith(mark));
    }

    [Fact]
    public async Task A_slow_upload_that_spans_two_store_generations_survives_a_process_kill()
    {
        InterruptNext(HttpMethod.Put, async () =>
        {
            await _store.DeleteSliverAsync(First[0]);
            await _bench.CleanAsync(_store);
            await _store.DeleteBlobAsync(Bytes.Blob(1));
            await _bench.CleanAsync(_store);
        });
        await _store.PutTogetherAsync(Second, Bytes.For);
        _bench.CopyIndexTo("killed");
        await AssertHoldsOnlyAsync(await _bench.OpenAsync("killed"), Second);
    }

    [Fact]
    public async Task A_bundle_that_cannot_be_deleted_is_reported_and_does_not_block_other_deletions()
    {
        SliverKey[] many = Bytes.Keys(2, 2 * BundleFormat.MaxParts + 1);
        Assert.Equal(3, (await _bench.Traffic.RecordAsync(async () => await _store.PutTogetherAsync(many, Bytes.For))).Length);
        await AssertHoldsOnlyAsync(_store, [.. First, .. many]);
        await _bundle.GetBlobLeaseClient().AcquireAsync(BlobLeaseClient.InfiniteLeaseDuration);
        await _store.DeleteBlobAsync(Bytes.Blob(1));
        await _store.DeleteBlobAsync(Bytes.Blob(2));
        await Assert.ThrowsAsync<StoreUnreachableException>(MaintainAsync);
        Assert.Single(await _bench.ListAsync());
    }

    private static async Task AssertHoldsOnlyAsync(AzureBundleStore store, SliverKey[] keys)
    {
        Assert.Equal(keys, store.ListBlobs(null, 10).SelectMany(store.ListSlivers));
        Assert.Equal(keys.Select(Bytes.For), await store.ReadTogetherAsync(keys));
    }

    /// <summary>Runs a callback just before the next bundle request that uses the given HTTP method.</summary>
    private void InterruptNext(HttpMethod method, Func<Task> work)
    {
        int seen = 0;
        _bench.Traffic.Before = request =>
            request.Method == method && request.Names("/bundle/") && Interlocked.Increment(ref seen) == 1 ? work() : Task.CompletedTask;
    }

    private Task<bool> MaintainAsync() => _store.MaintainAsync(_bench.Ledger, CancellationToken.None);

    private async Task ReopenAsync()
    {
        await _store.DisposeAsync();
        _store = await _bench.OpenAsync();
    }
}
