using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Recovery;

namespace Walrus.Core.Challenges;

/// <summary>Identifies a value v(b, s, t), which is the challenged block where one shard's row intersects another shard's column.</summary>
/// <param name="Blob">The challenged blob, b.</param>
/// <param name="Row">The shard s, which holds the primary sliver.</param>
/// <param name="Column">The shard t, which holds the secondary sliver.</param>
/// <param name="Offset">The offset of this value within the values for the two shards.</param>
internal readonly record struct ChallengedCell(ChallengedBlob Blob, ShardIndex Row, ShardIndex Column, int Offset)
{
    /// <summary>Returns the position of this cell in the blob's symbol matrix.</summary>
    public SymbolId SymbolIn(RedStuffParameters parameters) => new(
        parameters.SliverOf(parameters.PairOf(Row, Blob.Id), Axis.Primary),
        parameters.SliverOf(parameters.PairOf(Column, Blob.Id), Axis.Secondary));

    /// <summary>Returns whether <paramref name="shard"/> holds this cell in its primary or in its secondary sliver.</summary>
    public Axis AxisOf(ShardIndex shard) => shard == Row ? Axis.Primary : Axis.Secondary;

    /// <summary>
    /// Returns whether a recovery symbol from the sliver of <paramref name="prover"/> proves that the cell has the given value.
    /// </summary>
    public bool IsProven(ShardIndex prover, ReadOnlySpan<byte> value, GeneralRecoverySymbol symbol, VerifiedBlobMetadata metadata) =>
        metadata.BlobId == Blob.Id && symbol.SourceAxis == AxisOf(prover) && symbol.Id == SymbolIn(metadata.Parameters)
        && SymbolVerifier.FindFault(symbol, metadata) is null && Blob.BlockOf(symbol.Symbol.Data.Span).SequenceEqual(value);

    /// <summary>Extracts this cell's value from the values for the two shards.</summary>
    public ReadOnlySpan<byte> In(ReadOnlySpan<byte> values) => values.Slice(Offset, Blob.BlockLength);
}
