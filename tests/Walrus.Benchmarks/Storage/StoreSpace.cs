using System.Security.Cryptography;
using Walrus.Benchmarks.Network;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;

namespace Walrus.Benchmarks.Storage;

/// <summary>
/// <c>space</c> measures the disk usage of one of ten nodes after ten waves of small blobs have expired. Each wave also contains one
/// long-lived blob.
/// </summary>
internal static class StoreSpace
{
    private const int Nodes = 10, Waves = 10, BlobsPerWave = 560, BlobBytes = 130_000;

    public static async Task<int> RunAsync()
    {
        Console.WriteLine("shards   stored MB   live MB   segments MB   index MB   rewritten MB");
        foreach (string line in await Task.WhenAll(MeasureAsync(100), MeasureAsync(301), MeasureAsync(1000)))
            Console.WriteLine(line);
        return 0;
    }

    private static async Task<string> MeasureAsync(int shards)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("walrus-space-");
        try
        {
            await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(folder.FullName);
            long stored = await StoreWavesAsync(store, shards);
            // Compaction starts ten seconds after a deletion.
            using var pause = new PeriodicTimer(TimeSpan.FromSeconds(15));
            await pause.WaitForNextTickAsync();
            SliverStoreStatistics now = store.GetStatistics();
            long index = folder.GetDirectories("index")[0].EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Length);
            return FormattableString.Invariant(
                $"{shards,6} {stored / 1e6,11:F0} {now.LiveBytes / 1e6,9:F2} {now.StoredBytes / 1e6,13:F2} {index / 1e6,10:F2} {now.RewrittenBytes / 1e6,14:F2}");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<long> StoreWavesAsync(EmbeddedSliverStore store, int shards)
    {
        byte[] metadata = RandomNumberGenerator.GetBytes(shards * 2 * Bytes32.Length);
        SliverPayload[] slivers = [.. new ExpandedBlob(Nodes, shards, BlobBytes).SliversOf(0)
            .Select(static sliver => new SliverPayload(new ShardIndex(sliver.Shard), sliver.Axis, sliver.Bytes))];
        for (uint wave = 1; wave <= Waves; wave++)
        {
            for (int i = 0; i < BlobsPerWave; i++)
            {
                var blob = new BlobId(RandomNumberGenerator.GetBytes(Bytes32.Length));
                await store.PutSliversAsync(blob, metadata, slivers);
                await store.SetEndAsync(blob, new Epoch(i == BlobsPerWave / 2 ? 50 : wave));
                // A real node flushes for every confirmation, and each flush writes a marker between the blobs.
                await store.FlushAsync();
            }
            await store.DeleteExpiredAsync(new Epoch(wave));
            await store.FlushAsync();
        }
        return (long)Waves * BlobsPerWave * (metadata.Length + slivers.Sum(static sliver => sliver.Bcs.Length));
    }
}
