using System.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Network.Support.Node.Support;

/// <summary>Wraps a node's store, and runs a callback before payload reads and writes so that a test can fail or delay them.</summary>
internal class WatchedStore(ISliverStore inner) : ISliverStore
{
    /// <summary>Runs before each read and write of a sliver or of metadata.</summary>
    public Func<CancellationToken, Task> Before { get; set; } = static _ => Task.CompletedTask;

    /// <summary>Runs before each flush.</summary>
    public Func<Task> BeforeFlush { get; set; } = static () => Task.CompletedTask;

    /// <summary>Runs before each deletion of a blob.</summary>
    public Func<Task> BeforeDelete { get; set; } = static () => Task.CompletedTask;

    public Guid StoreId => inner.StoreId;

    public bool ContainsMetadata(BlobId blob) => inner.ContainsMetadata(blob);

    public bool ContainsSliver(SliverKey key) => inner.ContainsSliver(key);

    public async ValueTask<bool> PutMetadataAsync(BlobId blob, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken = default)
    {
        await Before(cancellationToken);
        return await inner.PutMetadataAsync(blob, bcs, cancellationToken);
    }

    public async ValueTask<bool> PutSliverAsync(SliverKey key, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken = default)
    {
        await Before(cancellationToken);
        return await inner.PutSliverAsync(key, bcs, cancellationToken);
    }

    public async ValueTask<IMemoryOwner<byte>?> ReadMetadataAsync(BlobId blob, CancellationToken cancellationToken = default)
    {
        await Before(cancellationToken);
        return await inner.ReadMetadataAsync(blob, cancellationToken);
    }

    public async ValueTask<IMemoryOwner<byte>?> ReadSliverAsync(SliverKey key, CancellationToken cancellationToken = default)
    {
        await Before(cancellationToken);
        return await inner.ReadSliverAsync(key, cancellationToken);
    }

    public async ValueTask<int> PutSliversAsync(
        BlobId blob, ReadOnlyMemory<byte> metadata, IReadOnlyList<SliverPayload> slivers, CancellationToken cancellationToken = default)
    {
        await Before(cancellationToken);
        return await inner.PutSliversAsync(blob, metadata, slivers, cancellationToken);
    }

    public async ValueTask<StoredSlivers> ReadSliversAsync(IReadOnlyList<SliverKey> keys, CancellationToken cancellationToken = default)
    {
        await Before(cancellationToken);
        return await inner.ReadSliversAsync(keys, cancellationToken);
    }

    public async ValueTask FlushAsync(CancellationToken cancellationToken = default)
    {
        await BeforeFlush();
        await inner.FlushAsync(cancellationToken);
    }

    public async ValueTask<bool> DeleteBlobAsync(BlobId blob, CancellationToken cancellationToken = default)
    {
        await BeforeDelete();
        return await inner.DeleteBlobAsync(blob, cancellationToken);
    }

    public ValueTask<bool> DeleteSliverAsync(SliverKey key, CancellationToken cancellationToken = default) =>
        inner.DeleteSliverAsync(key, cancellationToken);

    public ValueTask<int> DeleteShardAsync(ShardIndex shard, CancellationToken cancellationToken = default) =>
        inner.DeleteShardAsync(shard, cancellationToken);

    public ValueTask SetEndAsync(BlobId blob, Epoch end, CancellationToken cancellationToken = default) =>
        inner.SetEndAsync(blob, end, cancellationToken);

    public Epoch? FindEnd(BlobId blob) => inner.FindEnd(blob);

    public ValueTask DropAllAsync(CancellationToken cancellationToken = default) => inner.DropAllAsync(cancellationToken);

    public IReadOnlyList<BlobId> ListBlobs(BlobId? after, int limit) => inner.ListBlobs(after, limit);

    public IReadOnlyList<SliverKey> ListSlivers(BlobId blob) => inner.ListSlivers(blob);

    public IReadOnlyList<SliverKey> ListSlivers(ShardIndex shard, Axis axis, BlobId? after, int limit) =>
        inner.ListSlivers(shard, axis, after, limit);

    public int? FindSliverLength(SliverKey key) => inner.FindSliverLength(key);

    public SliverStoreStatistics GetStatistics() => inner.GetStatistics();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
