using System.Buffers.Binary;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;

namespace Walrus.Benchmarks.Network;

/// <summary>Writes directly to a node's sliver store, with its checksums, log and index, and flushes after each blob.</summary>
internal sealed class LoneStore : INodeWriter
{
    private readonly EmbeddedSliverStore _store;

    private LoneStore(EmbeddedSliverStore store) => _store = store;

    public static async Task<INodeWriter> OpenAsync(string folder) => new LoneStore(await EmbeddedSliverStore.OpenAsync(folder));

    public async Task WriteAsync(int blob, IEnumerable<(int Shard, Axis Axis, byte[] Bytes)> slivers)
    {
        byte[] id = new byte[Bytes32.Length];
        BinaryPrimitives.WriteInt32BigEndian(id, blob);
        await _store.PutSliversAsync(
            new BlobId(id), default,
            [.. slivers.Select(static sliver => new SliverPayload(new ShardIndex(sliver.Shard), sliver.Axis, sliver.Bytes))]);
        await _store.FlushAsync();
    }

    public ValueTask DisposeAsync() => _store.DisposeAsync();
}
