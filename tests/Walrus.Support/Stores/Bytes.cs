using System.Buffers;
using System.Text;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Support.Stores;

/// <summary>Helpers that create test data for stores.</summary>
internal static class Bytes
{
    public static ReadOnlyMemory<byte> Of(string text) => Encoding.UTF8.GetBytes(text);

    /// <summary>Returns pseudorandom bytes that depend only on the seed.</summary>
    public static byte[] Random(int seed, int length)
    {
        byte[] bytes = new byte[length];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }

    public static BlobId Blob(byte number)
    {
        byte[] bytes = new byte[Bytes32.Length];
        bytes[0] = number;
        return new BlobId(bytes);
    }

    public static SliverKey Key(byte blob, int shard = 0, Axis axis = Axis.Primary) => new(Blob(blob), new ShardIndex(shard), axis);

    /// <summary>Returns the keys of a blob's first slivers, alternating between primary and secondary.</summary>
    public static SliverKey[] Keys(byte blob, int count) => [.. Enumerable.Range(0, count).Select(i => Key(blob, i / 2, (Axis)(i % 2)))];

    /// <summary>Writes several slivers of one blob in a single call.</summary>
    public static ValueTask<int> PutTogetherAsync(
        this ISliverStore store, SliverKey[] keys, Func<SliverKey, byte[]> payloadOf, byte[]? metadata = null) =>
        store.PutSliversAsync(keys[0].Blob, metadata, [.. keys.Select(key => new SliverPayload(key.Shard, key.Axis, payloadOf(key)))]);

    /// <summary>Reads several slivers in a single call. Missing or damaged slivers are returned as null.</summary>
    public static async Task<byte[]?[]> ReadTogetherAsync(this ISliverStore store, SliverKey[] keys)
    {
        using StoredSlivers read = await store.ReadSliversAsync(keys);
        return [.. Enumerable.Range(0, read.Count).Select(i => read.TryGet(i, out ReadOnlyMemory<byte> bcs) ? bcs.ToArray() : null)];
    }

    /// <summary>Returns a short payload that is different for each key.</summary>
    public static byte[] For(SliverKey key) =>
        Random(key.Blob.Bytes.ToArray()[0] * 10_000 + key.Shard.Value * 2 + (int)key.Axis, key.Axis == Axis.Primary ? 70 : 35);

    /// <summary>Copies the result of a read and disposes its buffer. Returns null if nothing was found.</summary>
    public static async Task<byte[]?> TakeAsync(ValueTask<IMemoryOwner<byte>?> read)
    {
        using IMemoryOwner<byte>? owner = await read;
        return owner?.Memory.ToArray();
    }
}
