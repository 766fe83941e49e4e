using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;
using Walrus.Core.Parameters;

namespace Walrus.Client.StorageNodes;

/// <summary>The body size limits of the storage node API, in bytes. They apply to both servers and clients.</summary>
internal static class StorageNodeLimits
{
    /// <summary>The limit for routes that do not carry slivers.</summary>
    public const int OtherBody = 2 * 1024 * 1024;

    /// <summary>The bytes allowed in a sliver body in addition to its data. The BCS framing needs at most 9.</summary>
    public const int SliverOverhead = 128;

    /// <summary>Returns the limit for a sliver of the largest blob that the network can hold.</summary>
    public static int SliverBody(RedStuffParameters parameters)
    {
        ArgumentNullException.ThrowIfNull(parameters);
        return parameters.MaxSliverLength() + SliverOverhead;
    }

    /// <summary>Returns the limit for a sliver of this axis, for a blob of <paramref name="blobSize"/> unencoded bytes.</summary>
    public static int SliverBody(RedStuffParameters parameters, Axis axis, long blobSize)
    {
        ArgumentNullException.ThrowIfNull(parameters);
        return parameters.SliverLength(axis, blobSize) + SliverOverhead;
    }

    /// <summary>The bytes allowed for a symbol in addition to its data: the axis, indices, length and the longest proof.</summary>
    public const int SymbolOverhead = 16 + (Bytes32.Length + 1) * MerkleProof.MaxPathLength;

    /// <summary>Returns the limit for a response with this many symbols. It is never less than the limit for other routes.</summary>
    public static int SymbolsBody(int count, int symbolSize) =>
        (int)Math.Min(MaxSymbolsBody, OtherBody + (long)count * (symbolSize + SymbolOverhead));

    /// <summary>The maximum size of a symbol listing that a node produces.</summary>
    public const int MaxSymbolsBody = 128 << 20;

    /// <summary>Returns the limit for an inconsistency proof, which holds the symbols of a sliver with their proofs.</summary>
    public static int ProofBody(RedStuffParameters parameters)
    {
        ArgumentNullException.ThrowIfNull(parameters);
        return SymbolsBody(parameters.SecondarySymbols, RedStuffParameters.MaxSymbolSize);
    }
}
