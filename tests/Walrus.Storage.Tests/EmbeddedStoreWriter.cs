using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests;

/// <summary>The workload of the second process. Its writes depend only on the round number.</summary>
internal static class EmbeddedStoreWriter
{
    public static readonly EmbeddedStoreOptions Options = new() { SegmentBytes = 64 << 10 };

    /// <summary>Runs until the process is killed. Each round puts a blob, sometimes deletes one, flushes, and prints its number.</summary>
    public static async Task RunAsync(string folder, int first)
    {
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(folder, Options);
        for (int round = first; ; round++)
        {
            Console.WriteLine($"begin {round}");
            // Depending on the round, slivers are written as single records, as a bundle, or both.
            await Task.WhenAll(Keys(round).Take(round % 5).Select(key => store.PutSliverAsync(key, PayloadOf(key)).AsTask()));
            await store.PutTogetherAsync([.. Keys(round)], PayloadOf, MetadataOf(round));
            if (DeletedBy(round) is { } old)
                await store.DeleteBlobAsync(BlobOf(old));
            await store.FlushAsync();
            Console.WriteLine($"done {round}");
        }
    }

    public static BlobId BlobOf(int round)
    {
        byte[] bytes = new byte[Bytes32.Length];
        BitConverter.TryWriteBytes(bytes, round);
        return new BlobId(bytes);
    }

    public static IEnumerable<SliverKey> Keys(int round) =>
        Enumerable.Range(0, 4).Select(i => new SliverKey(BlobOf(round), new ShardIndex(i / 2), (Axis)(i % 2)));

    /// <summary>Returns the round whose blob the given round deletes, if any.</summary>
    public static int? DeletedBy(int round) => round % 3 == 2 ? round - 2 : null;

    public static byte[] PayloadOf(SliverKey key) =>
        Bytes.Random(
            BitConverter.ToInt32(key.Blob.Bytes.ToArray()) * 4 + key.Shard.Value * 2 + (int)key.Axis, 200 + key.Shard.Value * 3000);

    public static byte[] MetadataOf(int round) => Bytes.Random(-round, 500);
}
