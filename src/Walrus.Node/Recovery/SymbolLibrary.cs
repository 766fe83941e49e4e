using System.Buffers;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Recovery;
using Walrus.Core.Slivers;
using Walrus.Node.Services;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Recovery;

/// <summary>Serves symbols from the node's slivers to peers that have lost their own slivers (HTTP API 7.5).</summary>
/// <param name="expansions">The cache of expanded slivers.</param>
/// <param name="owes">Returns whether a shard is assigned to the node in the current committee.</param>
internal sealed class SymbolLibrary(HeldSlivers held, SliverExpansions expansions, Func<ShardIndex, bool> owes)
{
    /// <summary>Returns the requested symbols with their proofs.</summary>
    /// <exception cref="StorageNodeRefusalException">
    /// InvalidFilter, NoSymbolsSpecified, RecoverySymbolOutOfRange, SymbolNotPresentAtShards, SliverNotFound.
    /// </exception>
    public async ValueTask<IMemoryOwner<byte>> ProveAsync(
        VerifiedBlobMetadata metadata, SymbolFilter filter, CancellationToken cancellationToken)
    {
        RequireFull(metadata);
        IReadOnlyList<SymbolId> cells = filter switch
        {
            SymbolFilter.Cells given => RequireCells(given.Symbols, metadata),
            SymbolFilter.Target target => CellsOf(target, metadata),
            _ => throw Refuse(StorageNodeReason.InvalidFilter, "the filter is of an unknown kind"),
        };
        Axis preferred = filter is SymbolFilter.Target { Axis: var axis } ? axis.Orthogonal() : Axis.Primary;
        Axis[] sources = filter.ProofAxis is { } wanted ? [wanted] : [preferred, preferred.Orthogonal()];
        return await held.AnswerAsync(
            RequireSize(cells.Count, metadata), () => ProveAsync(cells, sources, metadata, cancellationToken), cancellationToken);
    }

    private async ValueTask<byte[]> ProveAsync(
        IReadOnlyList<SymbolId> cells, Axis[] sources, VerifiedBlobMetadata metadata, CancellationToken cancellationToken)
    {
        List<GeneralRecoverySymbol> symbols = [];
        foreach (SymbolId cell in cells)
        {
            if (await FindAsync(cell, sources, metadata, cancellationToken) is { } symbol)
                symbols.Add(symbol);
        }

        if (symbols.Count == 0)
            throw NonePresent(cells, sources, metadata);
        BcsWriter writer = new();
        writer.Vector(symbols);
        return writer.ToArray();
    }

    /// <summary>Returns symbols without proofs for systematic slivers. The receiver verifies the recovered sliver as a whole.</summary>
    /// <exception cref="StorageNodeRefusalException">
    /// NoTargetSliversSpecified, RecoverySymbolOutOfRange, InvalidFilter, SliverNotFound.
    /// </exception>
    public async ValueTask<IMemoryOwner<byte>> ListAsync(
        VerifiedBlobMetadata metadata, Axis axis, IReadOnlyList<SliverIndex> targets, CancellationToken cancellationToken)
    {
        RequireFull(metadata);
        SortedSet<SliverIndex> wanted = [.. targets];
        if (wanted.Count == 0)
            throw Refuse(StorageNodeReason.NoTargetSliversSpecified, "the request names no target slivers");
        int systematic = metadata.Parameters.SymbolsPerSliver(axis.Orthogonal());
        if (wanted.Max.Value >= systematic)
            throw Refuse(
                StorageNodeReason.RecoverySymbolOutOfRange,
                $"there are no decoding symbols for {axis.WireName()} sliver {wanted.Max}: only slivers 0 to {systematic - 1} have them");
        SliverKey[] sources = [.. held.Of(metadata.BlobId).Where(key => key.Axis == axis.Orthogonal())];
        long bytes = RequireSize((long)wanted.Count * sources.Length, metadata);
        return await held.AnswerAsync(bytes, () => ListAsync(metadata, axis, wanted, sources, cancellationToken), cancellationToken);
    }

    private async ValueTask<byte[]> ListAsync(
        VerifiedBlobMetadata metadata, Axis axis, SortedSet<SliverIndex> wanted, SliverKey[] sources, CancellationToken cancellationToken)
    {
        Dictionary<SliverIndex, IReadOnlyList<TaggedDecodingSymbol>> listing = [];
        foreach (SliverIndex target in wanted)
            listing[target] = new List<TaggedDecodingSymbol>(sources.Length);
        foreach (SliverKey key in sources)
            await AddSymbolsAsync(key, metadata.SymbolSize, listing, cancellationToken);
        if (listing[wanted.Min].Count == 0)
            throw Refuse(
                StorageNodeReason.SliverNotFound, $"this node has no {axis.Orthogonal().WireName()} slivers of blob {metadata.BlobId}");
        return DecodingSymbolListing.ToBytes(listing);
    }

    private static void RequireFull(VerifiedBlobMetadata metadata)
    {
        if (metadata.HasColumns)
            throw Refuse(
                StorageNodeReason.InvalidFilter,
                $"blob {metadata.BlobId} is {metadata.EncodingType.ToName()}, and only full blobs have recovery symbols");
    }

    private static IReadOnlyList<SymbolId> RequireCells(IReadOnlyList<SymbolId> cells, VerifiedBlobMetadata metadata)
    {
        int shards = metadata.Parameters.Shards;
        if (cells.Count == 0)
            throw Refuse(StorageNodeReason.NoSymbolsSpecified, "the request names no symbols");
        if (cells.Count > shards)
            throw Refuse(StorageNodeReason.InvalidFilter, $"the request names {cells.Count} symbols; at most {shards} are allowed");
        foreach (SymbolId cell in cells)
        {
            if (cell.Primary.Value >= shards || cell.Secondary.Value >= shards)
                throw Refuse(StorageNodeReason.RecoverySymbolOutOfRange, $"symbol {cell} is out of range: the network has {shards} shards");
        }

        return cells;
    }

    private List<SymbolId> CellsOf(SymbolFilter.Target target, VerifiedBlobMetadata metadata)
    {
        if (target.Sliver.Value >= metadata.Parameters.Shards)
            throw Refuse(
                StorageNodeReason.RecoverySymbolOutOfRange,
                $"sliver {target.Sliver} is out of range: the network has {metadata.Parameters.Shards} shards");
        Axis axis = target.Axis.Orthogonal();
        List<SymbolId> cells =
        [
            .. held.Of(metadata.BlobId).Where(key => key.Axis == axis)
                .Select(key => metadata.Parameters.SliverOf(metadata.Parameters.PairOf(key.Shard, metadata.BlobId), axis))
                .Select(source => axis == Axis.Primary ? new SymbolId(source, target.Sliver) : new SymbolId(target.Sliver, source)),
        ];
        if (cells.Count == 0)
            throw Refuse(StorageNodeReason.SliverNotFound, $"this node has no {axis.WireName()} slivers of blob {metadata.BlobId}");
        return cells;
    }

    private async ValueTask<GeneralRecoverySymbol?> FindAsync(
        SymbolId cell, Axis[] sources, VerifiedBlobMetadata metadata, CancellationToken cancellationToken)
    {
        foreach (Axis axis in sources)
        {
            if (await expansions.FindAsync(SourceOf(cell, axis, metadata), metadata, cancellationToken) is { } expansion)
                return expansion.RecoverySymbol(axis == Axis.Primary ? cell.Secondary : cell.Primary);
        }

        return null;
    }

    /// <summary>Returns the sliver on the given axis that contains the cell.</summary>
    private static SliverKey SourceOf(SymbolId cell, Axis axis, VerifiedBlobMetadata metadata)
    {
        SliverPairIndex pair = metadata.Parameters.PairOf(axis == Axis.Primary ? cell.Primary : cell.Secondary, axis);
        return new SliverKey(metadata.BlobId, metadata.Parameters.ShardOf(pair, metadata.BlobId), axis);
    }

    private StorageNodeRefusalException NonePresent(IReadOnlyList<SymbolId> cells, Axis[] sources, VerifiedBlobMetadata metadata) =>
        cells.Any(cell => sources.Any(axis => owes(SourceOf(cell, axis, metadata).Shard)))
            ? Refuse(
                StorageNodeReason.SliverNotFound,
                $"this node does not have the slivers of blob {metadata.BlobId} that provide these symbols")
            : Refuse(StorageNodeReason.SymbolNotPresentAtShards, $"no shard of this node provides these symbols of blob {metadata.BlobId}");

    /// <summary>Copies the symbols for systematic slivers, which are part of the source sliver's data and need no expansion.</summary>
    private async ValueTask AddSymbolsAsync(
        SliverKey key, int symbolSize, Dictionary<SliverIndex, IReadOnlyList<TaggedDecodingSymbol>> listing,
        CancellationToken cancellationToken)
    {
        using IMemoryOwner<byte>? bytes = await held.ReadAsync(key, cancellationToken);
        if (bytes is null)
            return;
        Sliver source = Sliver.FromBytes(bytes.Memory, key.Axis);
        foreach ((SliverIndex target, IReadOnlyList<TaggedDecodingSymbol> symbols) in listing)
        {
            byte[] symbol = source.Data.Slice(target.Value * symbolSize, symbolSize).ToArray();
            ((List<TaggedDecodingSymbol>)symbols)
                .Add(new TaggedDecodingSymbol(key.Axis.Orthogonal(), new DecodingSymbol(source.Index, symbol)));
        }
    }

    /// <summary>Returns the maximum size of a response with the given number of symbols, and throws if that exceeds the limit.</summary>
    private static long RequireSize(long symbols, VerifiedBlobMetadata metadata)
    {
        long bytes = symbols * (metadata.SymbolSize + StorageNodeLimits.SymbolOverhead);
        return bytes <= StorageNodeLimits.MaxSymbolsBody
            ? bytes
            : throw Refuse(
                StorageNodeReason.InvalidFilter, $"{symbols} symbols of {metadata.SymbolSize} bytes are too many for one response");
    }

    private static StorageNodeRefusalException Refuse(StorageNodeReason reason, string message) => new(reason, message);
}
