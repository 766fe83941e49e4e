using CsCheck;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

/// <summary>
/// Compares the store with a dictionary under random operations, restarts and kills. After a kill, the store must have its state from the
/// last flush or later.
/// </summary>
public sealed class EmbeddedStoreModelTests
{
    private static readonly EmbeddedStoreOptions Options = new() { SegmentBytes = 700 };

    private static readonly Gen<Step> Steps = Gen.Select(
        Gen.Int[0, 15], Gen.Byte[0, 3], Gen.Int[0, 2], Gen.Int[0, 1], Gen.Int[0, 200],
        (action, blob, shard, axis, length) => new Step(action, Bytes.Key(blob, shard, (Axis)axis), length));

    [Fact, Scenario]
    public async Task The_store_behaves_like_a_dictionary() =>
        await Steps.Array[1, 60].ForAllAsync(RunAsync, iter: 150);

    private static async Task RunAsync(Step[] steps)
    {
        using TemporaryFolder folder = TemporaryFolder.InMemory();
        int lives = 0;
        string Life() => Path.Combine(folder.Path, $"{lives}");
        EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(Life(), Options);
        var model = new Model();
        foreach (Step step in steps)
        {
            if (step.Action == 14)
            {
                // Simulate a kill by continuing from a copy of the files. Unflushed writes were complete, so they survive.
                string killed = Life();
                lives++;
                TemporaryFolder.Copy(killed, Life());
                await store.DisposeAsync();
                store = await EmbeddedSliverStore.OpenAsync(Life(), Options);
            }
            else if (step.Action == 13)
            {
                await store.DisposeAsync();
                store = await EmbeddedSliverStore.OpenAsync(Life(), Options);
            }
            await ApplyAsync(store, step, model);
        }
        await CheckAsync(store, model);
        await store.DisposeAsync();
        store = await EmbeddedSliverStore.OpenAsync(Life(), Options);
        await CheckAsync(store, model);
        await store.DisposeAsync();
        // Check again with an index that is rebuilt from the segments.
        Directory.Delete(Path.Combine(Life(), "index"), recursive: true);
        store = await EmbeddedSliverStore.OpenAsync(Life(), Options);
        await CheckAsync(store, model);
        await store.DisposeAsync();
    }

    private static async Task ApplyAsync(EmbeddedSliverStore store, Step step, Model model)
    {
        (Dictionary<SliverKey, byte[]> slivers, Dictionary<BlobId, byte[]> metadata) = (model.Slivers, model.Metadata);
        byte[] payload = Bytes.Random(step.Length, step.Length);
        switch (step.Action)
        {
            case <= 1:
                SliverKey[] keys =
                    [step.Key, .. Bytes.Keys(step.Key.Blob.Bytes.ToArray()[0], 6).Where((_, i) => (step.Length >> i & 1) == 1)];
                bool addsMetadata = step.Action == 1 && metadata.TryAdd(step.Key.Blob, [1]);
                int added = keys.Count(key => slivers.TryAdd(key, payload)) + (addsMetadata ? 1 : 0);
                Assert.Equal(added, await store.PutTogetherAsync(keys, _ => payload, step.Action == 1 ? [1] : null));
                break;
            case 15:
                await store.FlushAsync();
                await store.RewriteAsync(CancellationToken.None);
                break;
            case <= 4:
                Assert.Equal(slivers.TryAdd(step.Key, payload), await store.PutSliverAsync(step.Key, payload));
                break;
            case 5:
                Assert.Equal(metadata.TryAdd(step.Key.Blob, payload), await store.PutMetadataAsync(step.Key.Blob, payload));
                break;
            case 6:
                Assert.Equal(slivers.Remove(step.Key), await store.DeleteSliverAsync(step.Key));
                break;
            case 7:
                Assert.Equal(model.RemoveBlob(step.Key.Blob), await store.DeleteBlobAsync(step.Key.Blob));
                break;
            case 8:
                Assert.Equal(model.RemoveSlivers(key => key.Shard == step.Key.Shard), await store.DeleteShardAsync(step.Key.Shard));
                break;
            case 9:
                await store.FlushAsync();
                break;
            case 10:
                Assert.Equal(slivers.GetValueOrDefault(step.Key), await Bytes.TakeAsync(store.ReadSliverAsync(step.Key)));
                break;
            case 11:
                model.Ends[step.Key.Blob] = EpochOf(step);
                await store.SetEndAsync(step.Key.Blob, EpochOf(step));
                break;
            case 12:
                Assert.Equal(model.RemoveExpired(EpochOf(step)), await store.DeleteExpiredAsync(EpochOf(step)));
                break;
        }
    }

    private static Epoch EpochOf(Step step) => new(1 + (uint)step.Length % 10);

    private static async Task CheckAsync(EmbeddedSliverStore store, Model model)
    {
        (Dictionary<SliverKey, byte[]> slivers, Dictionary<BlobId, byte[]> metadata) = (model.Slivers, model.Metadata);
        BlobId[] blobs = [.. slivers.Keys.Select(key => key.Blob).Union(metadata.Keys).Order()];
        Assert.Equal(blobs, store.ListBlobs(null, 100));
        foreach (BlobId blob in blobs)
        {
            Assert.Equal(slivers.Keys.Where(key => key.Blob == blob).Order(), store.ListSlivers(blob));
            Assert.Equal(metadata.GetValueOrDefault(blob), await Bytes.TakeAsync(store.ReadMetadataAsync(blob)));
        }
        foreach ((SliverKey key, byte[] sliver) in slivers)
            Assert.Equal(sliver, await Bytes.TakeAsync(store.ReadSliverAsync(key)));
        Assert.Equal(slivers.Values, await store.ReadTogetherAsync([.. slivers.Keys]));
        foreach ((_, ShardIndex shard, Axis axis) in Bytes.Keys(0, 6))
        {
            SliverKey[] held = [.. slivers.Keys.Where(key => key.Shard == shard && key.Axis == axis).Order()];
            for (int skipped = 0; skipped <= held.Length; skipped++)
                Assert.Equal(held.Skip(skipped).Take(2), store.ListSlivers(shard, axis, skipped == 0 ? null : held[skipped - 1].Blob, 2));
        }
        foreach (byte number in (byte[])[0, 1, 2, 3])
            Assert.Equal(model.Ends.TryGetValue(Bytes.Blob(number), out Epoch end) ? end : null, store.FindEnd(Bytes.Blob(number)));
        SliverStoreStatistics statistics = store.GetStatistics();
        long bytes = slivers.Values.Concat(metadata.Values).Sum(payload => (long)payload.Length);
        Assert.Equal((blobs.Length, slivers.Count, bytes), (statistics.Blobs, statistics.Slivers, statistics.LiveBytes));
        Assert.Equal((0, 0), (statistics.DamagedRecords, statistics.CutBytes));
        Assert.Equal(0, statistics.IndexRebuilds);
    }

    private sealed class Model
    {
        public Dictionary<SliverKey, byte[]> Slivers { get; } = [];

        public Dictionary<BlobId, byte[]> Metadata { get; } = [];

        public Dictionary<BlobId, Epoch> Ends { get; } = [];

        public int RemoveSlivers(Func<SliverKey, bool> which) => Slivers.Keys.Where(which).ToList().Count(Slivers.Remove);

        public bool RemoveBlob(BlobId blob)
        {
            Ends.Remove(blob);
            return Metadata.Remove(blob) | RemoveSlivers(key => key.Blob == blob) > 0;
        }

        public int RemoveExpired(Epoch now)
        {
            List<BlobId> expired = [.. Ends.Where(pair => pair.Value <= now).Select(pair => pair.Key)];
            expired.ForEach(blob => RemoveBlob(blob));
            return expired.Count;
        }
    }

    private sealed record Step(int Action, SliverKey Key, int Length);
}
