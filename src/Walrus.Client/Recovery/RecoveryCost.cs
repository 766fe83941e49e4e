using System.Numerics;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;

namespace Walrus.Client.Recovery;

/// <summary>Computes the theoretical number of bytes to download from other nodes to recover slivers.</summary>
internal static class RecoveryCost
{
    private const int NodeBytes = Bytes32.Length + 1;

    /// <summary>Returns the size of one symbol with its proof.</summary>
    public static long OfSymbol(VerifiedBlobMetadata metadata)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        int height = BitOperations.Log2(BitOperations.RoundUpToPowerOf2((uint)metadata.Parameters.Shards));
        return metadata.SymbolSize + NodeBytes * height;
    }

    /// <summary>Returns the cost of recovering one sliver from symbols, which takes as many symbols as the sliver has.</summary>
    public static long OfSliver(VerifiedBlobMetadata metadata, Axis axis)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        return metadata.Parameters.SymbolsPerSliver(axis) * OfSymbol(metadata);
    }

    /// <summary>Returns the cost of reading the whole blob: the primary slivers that hold its content, and at least one.</summary>
    public static long OfBlob(VerifiedBlobMetadata metadata)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        long row = metadata.SliverLength(Axis.Primary);
        return Math.Max(1, (metadata.UnencodedLength + row - 1) / row) * row;
    }
}
