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
/// Expanded slivers, kept for a while within a number of bytes: a peer that lost many slivers asks for one symbol of each in turn, and
/// expanding costs far more than looking a symbol up. Several that ask for the same sliver at once share one expansion.
/// </summary>
internal sealed class SliverExpansions(ISliverSource held, BoundedWork work, long capacityBytes)
{
    private readonly LruCache<SliverKey, Lazy<Task<SliverExpansion?>>> _cache = new(capacityBytes);

    /// <summary>Bytes of the expansions that are kept.</summary>
    public long Bytes => _cache.Weight;

    /// <summary>The expansion of a held sliver, or null when it is not held, or no longer.</summary>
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

    /// <summary>Null when the bytes are not the sliver that belongs there.</summary>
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

/// <summary>Where slivers are read that are to be expanded.</summary>
internal interface ISliverSource
{
    /// <summary>Whether the sliver is held.</summary>
    bool Contains(SliverKey key);

    /// <summary>The sliver, or null when it is not held, or no longer.</summary>
    ValueTask<IMemoryOwner<byte>?> ReadAsync(SliverKey key, CancellationToken cancellationToken);

    /// <summary>A sliver was found not to be the blob's, whatever the store's checksum says: it is dropped and recovered.</summary>
    ValueTask DropAsync(SliverKey key);
}
