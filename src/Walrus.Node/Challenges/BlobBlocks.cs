using Walrus.Core.Buffers;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Challenges;

/// <summary>Holds the challenged blocks of one blob for a node's shards, from when they are read until they are hashed.</summary>
internal sealed class BlobBlocks : IDisposable
{
    private readonly NativeMemoryBlock _memory;

    public BlobBlocks(RedStuffParameters parameters, ChallengedBlob blob, IReadOnlyList<ShardIndex> shards)
    {
        Blob = blob;
        _memory = NativePool.Rent(CountSymbols(parameters, shards.Count) * blob.BlockLength);
        Slivers = new SliverBlocks[2 * shards.Count];
        for (int i = 0, offset = 0; i < Slivers.Length; i++)
        {
            SliverKey key = new(blob.Id, shards[i / 2], i % 2 == 0 ? Axis.Primary : Axis.Secondary);
            SliverPieces pieces = PiecesOf(blob, parameters.SymbolsPerSliver(key.Axis));
            Slivers[i] = new SliverBlocks(key, pieces, _memory.Slice(offset, pieces.TotalLength));
            offset += pieces.TotalLength;
        }
    }

    public ChallengedBlob Blob { get; }

    /// <summary>The slivers, ordered by shard, with each shard's primary sliver before its secondary sliver.</summary>
    public SliverBlocks[] Slivers { get; }

    /// <summary>Returns the number of symbols that the given number of shards hold for one blob.</summary>
    public static long CountSymbols(RedStuffParameters parameters, int shards) =>
        (long)shards * (parameters.PrimarySymbols + parameters.SecondarySymbols);

    /// <summary>Adds the blocks of the shard at this position. A sliver that was not read counts as zeros.</summary>
    public void AddTo(ShardAnswering answering, int position) =>
        answering.Add(Slivers[2 * position].Bytes, Slivers[2 * position + 1].Bytes);

    public void Dispose() => _memory.Dispose();

    private static SliverPieces PiecesOf(ChallengedBlob blob, int symbols)
    {
        int length = symbols * blob.SymbolSize;
        return new(Sliver.BcsLength(length), Sliver.DataOffset(length) + blob.BlockOffset, blob.BlockLength, blob.SymbolSize, symbols);
    }
}

/// <summary>The location of the challenged blocks in a sliver, and the buffer that receives them.</summary>
internal sealed record SliverBlocks(SliverKey Key, SliverPieces Pieces, Memory<byte> Target)
{
    public bool IsRead { get; set; }

    public ReadOnlySpan<byte> Bytes => IsRead ? Target.Span : [];
}
