using System.Buffers;
using Walrus.Client.Buffers;
using Walrus.Client.StorageNodes;
using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Node.Healing;
using Walrus.Node.Recovery;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Services;

/// <summary>
/// Reads from the node's store. A damaged entry is queued for repair and treated as missing. Responses in flight share a memory budget.
/// </summary>
internal sealed class HeldSlivers(LocalNode node, NodeHealer healer, IGrainFactory grains, TimeProvider time) : ISliverSource
{
    private static readonly TimeSpan AnswerWait = TimeSpan.FromSeconds(10);

    private readonly MemoryBudget _answers = new(MemoryPlan.Current.NodeBufferBytes, time);

    /// <inheritdoc/>
    public bool Contains(SliverKey key) => node.Store.ContainsSliver(key);

    public bool ContainsMetadata(BlobId blob) => node.Store.ContainsMetadata(blob);

    /// <summary>Lists the slivers of a blob that the node holds, ordered by shard and axis.</summary>
    public IReadOnlyList<SliverKey> Of(BlobId blob) => node.Store.ListSlivers(blob);

    /// <inheritdoc/>
    public async ValueTask<IMemoryOwner<byte>?> ReadAsync(SliverKey key, CancellationToken cancellationToken)
    {
        try
        {
            return await node.Store.ReadSliverAsync(key, cancellationToken);
        }
        catch (SliverCorruptedException)
        {
            await QueueAsync(key.Blob, key.Shard);
            return null;
        }
    }

    /// <summary>
    /// Reads the same byte range from several slivers, and returns whether each read succeeded. If a read fails, falls back to reading that
    /// whole sliver. The fallback either supplies the range or detects that the sliver is damaged.
    /// </summary>
    public async ValueTask<bool[]> ReadPartsAsync(
        IPartialReads store, SliverKey[] keys, int offset, Memory<byte>[] targets, CancellationToken cancellationToken)
    {
        bool[] isRead = await store.ReadPartsAsync(keys, offset, targets, cancellationToken);
        for (int i = 0; i < keys.Length; i++)
        {
            if (isRead[i] || !(node.Store.FindSliverLength(keys[i]) >= offset + targets[i].Length))
                continue;

            // Ignore cancellation, so that this read can detect a damaged sliver. A failing disk is so slow that callers would cancel the
            // read before it finishes.
            using IMemoryOwner<byte>? whole = await ReadAsync(keys[i], CancellationToken.None);
            whole?.Memory.Slice(offset, targets[i].Length).CopyTo(targets[i]);
            isRead[i] = whole is not null;
            cancellationToken.ThrowIfCancellationRequested();
        }

        return isRead;
    }

    /// <summary>Works like <see cref="ReadAsync"/>, but the result counts against the response budget until it is disposed.</summary>
    /// <exception cref="StorageNodeRefusalException">Unavailable: too many responses are in flight.</exception>
    public async ValueTask<IMemoryOwner<byte>?> ReadForAnswerAsync(SliverKey key, CancellationToken cancellationToken)
    {
        healer.RecordRead();
        if (node.Store.FindSliverLength(key) is not { } length)
            return null;
        MemoryLease lease = await LeaseAsync(length, cancellationToken);
        IMemoryOwner<byte>? bytes = null;
        try
        {
            bytes = await ReadAsync(key, cancellationToken);
            return bytes is null ? null : new LeasedBytes(bytes.Memory, bytes, lease);
        }
        finally
        {
            if (bytes is null)
                lease.Dispose();
        }
    }

    /// <summary>
    /// Returns the held slivers for a <see cref="SliverBundle"/>, or null. They count against the budget until they are disposed. All keys
    /// have the same blob and axis, so their slivers have the same length.
    /// </summary>
    /// <exception cref="StorageNodeRefusalException">SliverCountExceedsLimit; Unavailable: too many responses are in flight.</exception>
    public async ValueTask<LentSlivers?> ReadBundleAsync(BlobId blob, SliverKey[] keys, CancellationToken cancellationToken)
    {
        SliverKey[] held = [.. keys.Intersect(Of(blob))];
        int sliverLength = held.Select(node.Store.FindSliverLength).OfType<int>().FirstOrDefault();
        long length = (long)held.Length * (SliverBundle.TagLength + sliverLength);
        if (length > SliverBundle.MaxBytes)
            throw new StorageNodeRefusalException(
                StorageNodeReason.SliverCountExceedsLimit,
                $"these slivers take {length} bytes; a bundle has at most {SliverBundle.MaxBytes}");
        // The store's buffers and the connection's are in memory at the same time.
        MemoryLease lease = await LeaseAsync(2 * length, cancellationToken);
        LentSlivers? lent = null;
        try
        {
            lent = await LendAsync(held, cancellationToken);
            return lent.Slivers is [] ? null : lent with { Buffers = new LeasedBytes(Memory<byte>.Empty, lent.Buffers, lease) };
        }
        finally
        {
            if (lent is not { Slivers: [_, ..] })
            {
                lent?.Dispose();
                lease.Dispose();
            }
        }
    }

    /// <summary>
    /// Returns the requested slivers that the node holds, in the store's own buffers. The caller accounts for the memory.
    /// </summary>
    public async ValueTask<LentSlivers> LendAsync(IReadOnlyList<SliverKey> keys, CancellationToken cancellationToken)
    {
        healer.RecordRead();
        StoredSlivers stored = await node.Store.ReadSliversAsync(keys, cancellationToken);
        try
        {
            LentSlivers lent = new(stored, new(keys.Count));
            for (int i = 0; i < keys.Count; i++)
            {
                if (stored.TryGet(i, out ReadOnlyMemory<byte> sliver))
                    lent.Slivers.Add(sliver);
                else if (stored.Damaged.Count > 0)
                    await QueueAsync(keys[i].Blob, keys[i].Shard);
            }

            return lent;
        }
        catch
        {
            stored.Dispose();
            throw;
        }
    }

    /// <summary>Builds a response of at most the given size, which counts against the budget until the response is disposed.</summary>
    /// <exception cref="StorageNodeRefusalException">Unavailable: too many responses are in flight.</exception>
    public async ValueTask<IMemoryOwner<byte>> AnswerAsync(
        long bytesMax, Func<ValueTask<byte[]>> build, CancellationToken cancellationToken)
    {
        MemoryLease lease = await LeaseAsync(bytesMax, cancellationToken);
        byte[]? bytes = null;
        try
        {
            bytes = await build();
            return new LeasedBytes(bytes, null, lease);
        }
        finally
        {
            if (bytes is null)
                lease.Dispose();
        }
    }

    /// <summary>Builds a response in a pooled buffer, which counts against the budget until the response is disposed.</summary>
    public async ValueTask<IMemoryOwner<byte>> AnswerAsync(
        long bytesMax, Func<ValueTask<PooledBytes>> build, CancellationToken cancellationToken)
    {
        healer.RecordRead();
        MemoryLease lease = await LeaseAsync(bytesMax, cancellationToken);
        try
        {
            PooledBytes bytes = await build();
            return new LeasedBytes(bytes.Memory, bytes, lease);
        }
        catch
        {
            lease.Dispose();
            throw;
        }
    }

    /// <summary>Reads the blob's metadata. Returns null if it is missing or damaged.</summary>
    public async ValueTask<IMemoryOwner<byte>?> ReadMetadataAsync(BlobId blob, CancellationToken cancellationToken)
    {
        try
        {
            return await node.Store.ReadMetadataAsync(blob, cancellationToken);
        }
        catch (SliverCorruptedException)
        {
            healer.Add(blob);
            return null;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DropAsync(SliverKey key)
    {
        await node.Store.DeleteSliverAsync(key);
        await QueueAsync(key.Blob, key.Shard);
    }

    private async ValueTask QueueAsync(BlobId blob, ShardIndex shard)
    {
        await grains.GetGrain<ISliverGrain>(SliverGrainKey.Of(node.Name, shard)).RecheckAsync(blob);
    }

    private async ValueTask<MemoryLease> LeaseAsync(long bytes, CancellationToken cancellationToken)
    {
        try
        {
            // A response that exceeds the whole budget is sent alone.
            return await _answers.TakeAsync(Math.Min(bytes, _answers.TotalBytes), AnswerWait, cancellationToken);
        }
        catch (MemoryBudgetException exception)
        {
            throw new StorageNodeRefusalException(StorageNodeReason.Unavailable, exception.Message);
        }
    }

    private sealed class LeasedBytes(Memory<byte> memory, IDisposable? owner, MemoryLease lease) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory => memory;

        public void Dispose()
        {
            owner?.Dispose();
            lease.Dispose();
        }
    }
}
