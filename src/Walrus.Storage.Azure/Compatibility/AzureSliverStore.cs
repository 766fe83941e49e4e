using System.Buffers;
using System.Security.Cryptography;
using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>
/// The sliver store of release 1.1, kept for programs that were written against it. It stores one Azure blob per entry, and keeps its index
/// in memory. The server writes bundles instead, and this class rejects any store that the server has opened.
/// </summary>
public sealed class AzureSliverStore : ISliverStore, IBitRot, IEndIndex
{
    private const int DeletesAtOnce = 16;

    private readonly BlobContainerClient _container;
    private readonly string _prefix;
    private readonly Func<Guid> _newId;
    private volatile AzureHoldings _held;
    private volatile string? _refusal;
    private long _damaged;

    private AzureSliverStore(BlobContainerClient container, string prefix, Func<Guid> newId, AzureHoldings held) =>
        (_container, _prefix, _newId, _held) = (container, prefix, newId, held);

    /// <inheritdoc/>
    public Guid StoreId => _held.StoreId;

    /// <summary>Opens the store in this container, or creates one.</summary>
    /// <param name="container">The container, which is created if it does not exist.</param>
    /// <param name="prefix">The prefix of the store's blob names, which is unique to each node, such as <c>node-3/</c>.</param>
    /// <param name="newId">Generates store ids. If null, the operating system's random number generator is used.</param>
    /// <exception cref="StoreUnreachableException">The service does not respond.</exception>
    /// <exception cref="StorageFormatException">The store has an unsupported format version.</exception>
    public static async ValueTask<AzureSliverStore> OpenAsync(
        BlobContainerClient container, string prefix, Func<Guid>? newId = null, CancellationToken cancellationToken = default)
    {
        newId ??= () => new Guid(RandomNumberGenerator.GetBytes(16));
        try
        {
            await container.CreateIfNotExistsAsync(cancellationToken: cancellationToken);
            var identity = new AzureIdentity(container.GetBlobClient(AzureNames.Identity(prefix)));
            Guid storeId = await identity.FindOrCreateAsync(newId, cancellationToken);
            var held = new AzureHoldings(container, prefix, storeId);
            await held.LoadAsync(cancellationToken);
            return new AzureSliverStore(container, prefix, newId, held);
        }
        catch (Exception ex) when (AzureErrors.IsFailure(ex))
        {
            throw new StoreUnreachableException(AzureErrors.Describe(container.Uri, ex), ex);
        }
    }

    /// <inheritdoc/>
    public bool ContainsMetadata(BlobId blob) => _held.Index.Contains(EntryKey.Metadata(blob));

    /// <inheritdoc/>
    public bool ContainsSliver(SliverKey key) => _held.Index.Contains(EntryKey.Sliver(key));

    /// <summary>Does nothing, because puts and deletes are durable when they complete.</summary>
    public ValueTask FlushAsync(CancellationToken cancellationToken = default) => ValueTask.CompletedTask;

    /// <inheritdoc/>
    /// <exception cref="StoreUnreachableException">The service does not respond.</exception>
    public ValueTask<IMemoryOwner<byte>?> ReadMetadataAsync(BlobId blob, CancellationToken cancellationToken = default) =>
        ReadAsync(EntryKey.Metadata(blob), cancellationToken);

    /// <inheritdoc/>
    /// <exception cref="StoreUnreachableException">The service does not respond.</exception>
    public ValueTask<IMemoryOwner<byte>?> ReadSliverAsync(SliverKey key, CancellationToken cancellationToken = default) =>
        ReadAsync(EntryKey.Sliver(key), cancellationToken);

    /// <inheritdoc/>
    public Epoch? FindEnd(BlobId blob) => _held.FindEnd(blob);

    IReadOnlyList<RecordedEnd> IEndIndex.ListEnded(Epoch now, RecordedEnd? after, int limit) => _held.ListEnded(now, after, limit);

    /// <inheritdoc/>
    public IReadOnlyList<BlobId> ListBlobs(BlobId? after, int limit) => _held.Index.ListBlobs(after, limit);

    /// <inheritdoc/>
    public IReadOnlyList<SliverKey> ListSlivers(BlobId blob) => _held.Index.ListSlivers(blob);

    /// <inheritdoc/>
    public IReadOnlyList<SliverKey> ListSlivers(ShardIndex shard, Axis axis, BlobId? after, int limit) =>
        _held.Index.ListSlivers(shard, axis, after, limit);

    /// <inheritdoc/>
    public int? FindSliverLength(SliverKey key) => _held.Index.TryFind(EntryKey.Sliver(key), out AzureHeld? held) ? held.Length : null;

    /// <inheritdoc/>
    public SliverStoreStatistics GetStatistics()
    {
        AzureHoldings held = _held;
        return new(
            held.Index.Blobs, held.Index.Slivers, held.LiveBytes, held.LiveBytes, Segments: 0,
            Interlocked.Read(ref _damaged), CutBytes: 0, _refusal);
    }

    /// <summary>Does nothing, because all data is already stored in the container.</summary>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public ValueTask<bool> PutMetadataAsync(BlobId blob, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken = default) =>
        PutAsync(EntryKey.Metadata(blob), bcs, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<bool> PutSliverAsync(SliverKey key, ReadOnlyMemory<byte> bcs, CancellationToken cancellationToken = default) =>
        PutAsync(EntryKey.Sliver(key), bcs, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<bool> DeleteBlobAsync(BlobId blob, CancellationToken cancellationToken = default) =>
        await DeleteAllAsync([blob], cancellationToken) > 0;

    /// <inheritdoc/>
    public async ValueTask<bool> DeleteSliverAsync(SliverKey key, CancellationToken cancellationToken = default) =>
        await DeleteAsync([EntryKey.Sliver(key)], cancellationToken) > 0;

    /// <inheritdoc/>
    public ValueTask<int> DeleteShardAsync(ShardIndex shard, CancellationToken cancellationToken = default) =>
        DeleteAsync(_held.Index.EntriesOf(shard), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask SetEndAsync(BlobId blob, Epoch end, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfZero(end.Value, nameof(end));
        AzureHoldings held = _held;
        await GuardAsync(async () =>
        {
            Epoch? before = held.FindEnd(blob);
            await _container.GetBlobClient(held.Names.End(end, blob))
                .UploadAsync(BinaryData.FromBytes(ReadOnlyMemory<byte>.Empty), overwrite: true, cancellationToken);
            held.SetEnd(blob, end);
            if (before is { } old && old != end)
                await _container.GetBlobClient(held.Names.End(old, blob)).DeleteIfExistsAsync(cancellationToken: cancellationToken);
            return true;
        });
    }

    /// <inheritdoc/>
    public async ValueTask<int> DeleteExpiredAsync(Epoch now, CancellationToken cancellationToken = default)
    {
        List<BlobId> expired = _held.ListExpired(now);
        await DeleteAllAsync(expired, cancellationToken);
        return expired.Count;
    }

    /// <inheritdoc/>
    public async ValueTask DropAllAsync(CancellationToken cancellationToken = default)
    {
        AzureHoldings old = _held;
        await GuardAsync(async () =>
        {
            Guid storeId = _newId();
            // Once the id is replaced, the store is empty, even if deleting the old blobs fails.
            await new AzureIdentity(_container.GetBlobClient(AzureNames.Identity(_prefix))).ReplaceAsync(storeId, cancellationToken);
            _held = new AzureHoldings(_container, _prefix, storeId);
            IAsyncEnumerable<BlobItem> oldBlobs =
                _container.GetBlobsAsync(BlobTraits.None, BlobStates.None, old.Names.Everything, cancellationToken);
            await foreach (BlobItem item in oldBlobs)
                await _container.DeleteBlobIfExistsAsync(item.Name, cancellationToken: cancellationToken);
            return true;
        });
    }

    /// <inheritdoc/>
    public async ValueTask<int> RotAsync(double rate, int seed, CancellationToken cancellationToken = default)
    {
        var plan = new RotPlan(rate, seed);
        AzureHoldings holdings = _held;
        int damaged = 0;
        foreach (EntryKey key in RotPlan.Candidates(holdings.Index.Entries()))
        {
            if (!holdings.Index.TryFind(key, out AzureHeld? held) || !plan.TryDraw(held.Length, out int index, out byte mask))
                continue;
            ETag tag = await GuardAsync(() => holdings.Entries.FlipAsync(key, held.Tag, index, mask, cancellationToken));
            holdings.Set(key, held with { Tag = tag });
            damaged++;
        }
        return damaged;
    }

    private async ValueTask<IMemoryOwner<byte>?> ReadAsync(EntryKey key, CancellationToken cancellationToken)
    {
        AzureHoldings holdings = _held;
        try
        {
            if (!holdings.Index.TryFind(key, out AzureHeld? held))
                return null;
            if (await holdings.Entries.ReadAsync(key, held.Length, cancellationToken) is { } bytes)
                return bytes;
            if (!holdings.TryRemove(key, held))
                return null;
            Interlocked.Increment(ref _damaged);
            await holdings.Entries.DeleteAsync(key, held.Tag, cancellationToken);
        }
        catch (Exception ex) when (AzureErrors.IsFailure(ex))
        {
            throw new StoreUnreachableException(AzureErrors.Describe(_container.Uri, ex), ex);
        }
        throw key.Corrupted(inner: null);
    }

    private async ValueTask<bool> PutAsync(EntryKey key, ReadOnlyMemory<byte> payload, CancellationToken cancellationToken)
    {
        SliverStoreLimits.Check(payload);
        AzureHoldings holdings = _held;
        if (holdings.Index.Contains(key))
            return false;
        return await GuardAsync(async () =>
        {
            if (await holdings.Entries.CreateAsync(key, payload, cancellationToken) is { } tag)
            {
                holdings.Set(key, new AzureHeld(payload.Length, tag));
                return true;
            }
            // Another caller created the entry first, or an earlier upload's response was lost. The entry is verified on read.
            holdings.TryAdd(key, await holdings.Entries.DescribeAsync(key, cancellationToken));
            return false;
        });
    }

    private async ValueTask<int> DeleteAllAsync(IReadOnlyList<BlobId> blobs, CancellationToken cancellationToken)
    {
        AzureHoldings held = _held;
        int removed = await DeleteAsync([.. blobs.SelectMany(held.Index.EntriesOf)], cancellationToken);
        // Delete the end epoch markers last, so that an interrupted deletion can be found and resumed.
        return await GuardAsync(async () =>
        {
            await Parallel.ForEachAsync(blobs, Parallelism(cancellationToken), async (blob, token) =>
            {
                if (held.FindEnd(blob) is { } end)
                    await _container.GetBlobClient(held.Names.End(end, blob)).DeleteIfExistsAsync(cancellationToken: token);
                held.RemoveEnd(blob);
            });
            return removed;
        });
    }

    private async ValueTask<int> DeleteAsync(List<EntryKey> keys, CancellationToken cancellationToken)
    {
        AzureHoldings held = _held;
        int removed = 0;
        return await GuardAsync(async () =>
        {
            await Parallel.ForEachAsync(keys, Parallelism(cancellationToken), async (key, token) =>
            {
                if (!held.Index.Contains(key))
                    return;
                await held.Entries.DeleteAsync(key, tag: null, token);
                if (held.TryRemove(key))
                    Interlocked.Increment(ref removed);
            });
            return removed;
        });
    }

    private static ParallelOptions Parallelism(CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = DeletesAtOnce, CancellationToken = cancellationToken };

    /// <summary>Translates the service's errors and outages into the store's exceptions.</summary>
    private async ValueTask<T> GuardAsync<T>(Func<Task<T>> write)
    {
        try
        {
            T result = await write();
            _refusal = null;
            return result;
        }
        catch (Exception ex) when (AzureErrors.IsFailure(ex))
        {
            _refusal = AzureErrors.Describe(_container.Uri, ex);
            throw new StoreUnwritableException(_container.Uri.GetLeftPart(UriPartial.Path), _refusal, ex);
        }
    }
}
