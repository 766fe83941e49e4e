using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Recovery;

namespace Walrus.Core.Challenges;

/// <summary>One value v(b, s, t): the challenged block where a row of one shard crosses a column of another.</summary>
/// <param name="Blob">b.</param>
/// <param name="Row">s, the shard that holds the primary sliver.</param>
/// <param name="Column">t, the shard that holds the secondary sliver.</param>
/// <param name="Offset">Where the value begins in the values of the two shards.</param>
public readonly record struct ChallengedCell(ChallengedBlob Blob, ShardIndex Row, ShardIndex Column, int Offset)
{
    /// <summary>The cell in the matrix of the blob.</summary>
    public SymbolId SymbolIn(RedStuffParameters parameters) => new(
        parameters.SliverOf(parameters.PairOf(Row, Blob.Id), Axis.Primary),
        parameters.SliverOf(parameters.PairOf(Column, Blob.Id), Axis.Secondary));

    /// <summary>The axis on which the sliver of <paramref name="shard"/> crosses here.</summary>
    public Axis AxisOf(ShardIndex shard) => shard == Row ? Axis.Primary : Axis.Secondary;

    /// <summary>Whether a symbol proves that this is the value, along the sliver of <paramref name="prover"/>.</summary>
    public bool IsProven(ShardIndex prover, ReadOnlySpan<byte> value, GeneralRecoverySymbol symbol, VerifiedBlobMetadata metadata) =>
        metadata.BlobId == Blob.Id && symbol.SourceAxis == AxisOf(prover) && symbol.Id == SymbolIn(metadata.Parameters)
        && SymbolVerifier.FindFault(symbol, metadata) is null && Blob.BlockOf(symbol.Symbol.Data.Span).SequenceEqual(value);

    /// <summary>The value among the values of the two shards.</summary>
    public ReadOnlySpan<byte> In(ReadOnlySpan<byte> values) => values.Slice(Offset, Blob.BlockLength);
}
