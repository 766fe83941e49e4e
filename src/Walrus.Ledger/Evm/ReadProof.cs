using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;
using Walrus.Core.Metadata;
using Walrus.Core.Recovery;
using Walrus.Core.Slivers;

namespace Walrus.Ledger.Evm;

/// <summary>Builds proofs of a blob's size or contents for a contract that knows only the blob id (contracts 4).</summary>
internal static class ReadProof
{
    /// <summary>
    /// The maximum number of blob bytes in one proof. At this size, the calldata alone costs about as much as five storage proofs.
    /// </summary>
    public const int MaxLength = 32 << 10;

    /// <summary>
    /// The maximum number of symbols in one proof. The byte limit is not enough, because each symbol needs two Merkle paths and may be only
    /// two bytes long.
    /// </summary>
    public const int MaxSymbols = 128;

    public static byte[] OfSize(VerifiedBlobMetadata blob)
    {
        BcsWriter writer = new();
        writer.U8((byte)blob.Metadata.EncodingType);
        writer.U64(blob.Metadata.UnencodedLength);
        writer.Bytes32(blob.Metadata.ComputeRoot());
        return writer.ToArray();
    }

    /// <summary>Builds the part of a proof for some symbols of one row. Returns null if the row does not match the metadata.</summary>
    /// <param name="row">The row's index.</param>
    /// <param name="bytes">The blob's bytes in that row; the last row may be short.</param>
    /// <param name="columns">The symbols' indexes in the row.</param>
    public static byte[]? OfRow(VerifiedBlobMetadata blob, int row, ReadOnlySpan<byte> bytes, IEnumerable<int> columns)
    {
        byte[] padded = new byte[blob.SliverLength(Axis.Primary)];
        bytes.CopyTo(padded);
        SliverExpansion expansion = new(new Sliver(Axis.Primary, new SliverIndex(row), blob.SymbolSize, padded), blob.Parameters);
        SliverPairMetadata pair = blob.Metadata.Pairs[row];
        if (expansion.Root != pair.PrimaryRoot)
            return null;

        byte[] pairs = EvmFormat.Words(blob.Metadata.Pairs.SelectMany(static each => new[] { each.PrimaryRoot, each.SecondaryRoot }));
        byte[] toBlob = [.. pair.SecondaryRoot.ToArray(), .. Path(MerkleTree.FromLeaves(pairs, 2 * Bytes32.Length).Proof(row))];
        return
        [
            .. columns.Select(column => expansion.RecoverySymbol(new SliverIndex(column)))
                .SelectMany(symbol => (byte[])[.. symbol.Symbol.Data.Span, .. Path(symbol.Proof), .. toBlob]),
        ];
    }

    private static byte[] Path(MerkleProof proof) => EvmFormat.Words(proof.Path.Select(static node => node.Bytes));
}
