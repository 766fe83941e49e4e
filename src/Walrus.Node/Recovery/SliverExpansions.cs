using System.Buffers;
using Walrus.Client.Work;
using Walrus.Core.Bcs;
using Walrus.Core.Buffers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Recovery;
using Walrus.Core.Slivers;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Recovery;

/// <summary>
/// A size-limited cache of expanded slivers. A peer that lost many slivers requests one symbol for each in turn, and expanding a sliver
/// costs far more than looking up a symbol. Concurrent requests for the same sliver share one expansion.
/// </summary>
internal sealed class SliverExpansions(ISliverSource held, BoundedWork work, long capacityBytes)
{
    private readonly LruCache<SliverKey, Lazy<Task<SliverExpansion?>>> _cache = new(capacityBytes);

    /// <summary>The total size of the cached expansions, in bytes.</summary>
    public long Bytes => _cache.Weight;

    /// <summary>Returns the expansion of a sliver, or null if the node does not hold the sliver.</summary>
    public async ValueTask<SliverExpansion?> FindAsync(SliverKey key, VerifiedBlobMetadata metadata, CancellationToken cancellationToken)
    {
        if (!held.Contains(key))
            return null;
        Lazy<Task<SliverExpansion?>> entry = _cache.GetOrAdd(key, new(() => ExpandAsync(key, metadata)), MemoryOf(metadata));
        SliverExpansion? expansion = null;
        try
        {
            expansion = await entry.Value.WaitAsync(cancellationToken);
            return expansion;
        }
        finally
        {
            // Failures are not cached. A cancelled request leaves the expansion running for others.
            if (expansion is null && entry.Value.IsCompleted)
                _cache.Remove(key, entry);
        }
    }

    private async Task<SliverExpansion?> ExpandAsync(SliverKey key, VerifiedBlobMetadata metadata)
    {
        using IMemoryOwner<byte>? bytes = await held.ReadAsync(key, CancellationToken.None);
        if (bytes is null)
            return null;
        SliverExpansion? expansion = await work.RunAsync(() => Expand(key, bytes.Memory, metadata), CancellationToken.None);
        if (expansion is null)
            await held.DropAsync(key);
        return expansion;
    }

    /// <summary>Expands a sliver. Returns null if the bytes are not the expected sliver.</summary>
    private static SliverExpansion? Expand(SliverKey key, ReadOnlyMemory<byte> bytes, VerifiedBlobMetadata metadata)
    {
        try
        {
            RedStuffParameters parameters = metadata.Parameters;
            Sliver sliver = Sliver.FromBytes(bytes, key.Axis);
            if (sliver.Index != parameters.SliverOf(parameters.PairOf(key.Shard, key.Blob), key.Axis)
                || sliver.SymbolSize != metadata.SymbolSize || sliver.Data.Length != metadata.SliverLength(key.Axis))
                return null;
            SliverExpansion expansion = new(sliver, parameters);
            return expansion.Root == metadata.RootOf(sliver.Index, key.Axis) ? expansion : null;
        }
        catch (BcsException)
        {
            return null;
        }
    }

    private static long MemoryOf(VerifiedBlobMetadata metadata)
    {
        RedStuffParameters parameters = metadata.Parameters;
        return (long)parameters.Shards * (metadata.SymbolSize + 2 * Core.Identifiers.Bytes32.Length);
    }
}

/// <summary>Provides the slivers to expand.</summary>
internal interface ISliverSource
{
    /// <summary>Returns whether the node holds the sliver.</summary>
    bool Contains(SliverKey key);

    /// <summary>Reads a sliver. Returns null if the node does not hold it.</summary>
    ValueTask<IMemoryOwner<byte>?> ReadAsync(SliverKey key, CancellationToken cancellationToken);

    /// <summary>Deletes and recovers a sliver that does not match its blob's metadata, even though the store's checksum is valid.</summary>
    ValueTask DropAsync(SliverKey key);
}
