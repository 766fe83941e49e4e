using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Storage;
using Walrus.Storage.Slivers;

namespace Walrus.Grains.Challenges;

/// <summary>Reads the challenged blocks of slivers out of a store, no faster than the pace allows.</summary>
internal sealed class SliverBlocks(ISliverStore store, RedStuffParameters parameters, ReadPace pace)
{
    // What a disk reads at least for a block.
    private const int PageSize = 4 << 10;

    /// <summary>Bytes that the blocks of a sliver take.</summary>
    public int LengthOf(ChallengedBlob blob, Axis axis) => parameters.SymbolsPerSliver(axis) * blob.BlockLength;

    /// <summary>Reads the blocks of all symbols of a sliver; false when it is not held, or damaged.</summary>
    public async ValueTask<bool> TryReadAsync(ChallengedBlob blob, ShardIndex shard, Axis axis, Memory<byte> target, CancellationToken cancellation)
    {
        SliverKey key = new(blob.Id, shard, axis);
        int symbols = parameters.SymbolsPerSliver(axis), length = symbols * blob.SymbolSize;
        SliverPieces pieces = new(Sliver.BcsLength(length), Sliver.DataOffset(length) + blob.BlockOffset, blob.BlockLength, blob.SymbolSize, symbols);
        try
        {
            bool isHeld = await store.ReadPiecesAsync(key, pieces, target, cancellation);
            await pace.KeepAsync(Math.Min(length, (long)symbols * PageSize), cancellation);
            return isHeld;
        }
        catch (SliverCorruptedException)
        {
            return false;
        }
    }
}
