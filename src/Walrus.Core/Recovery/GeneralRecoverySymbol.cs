using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;
using Walrus.Core.Slivers;

namespace Walrus.Core.Recovery;

/// <summary>
/// One cell of the expanded matrix, with a Merkle proof against one of the two slivers that intersect there (the source). The cell can be
/// used to recover either the other sliver (the target) or the source itself.
/// </summary>
/// <param name="TargetAxis">The axis of the target sliver. The source sliver is on the other axis.</param>
/// <param name="Symbol">The cell's data, together with the index of the source sliver.</param>
/// <param name="TargetIndex">The index of the target sliver, which is also the leaf index in the source's tree.</param>
/// <param name="Proof">The Merkle proof in the tree of the expanded source sliver.</param>
internal sealed record GeneralRecoverySymbol(Axis TargetAxis, DecodingSymbol Symbol, SliverIndex TargetIndex, MerkleProof Proof)
    : IBcs<GeneralRecoverySymbol>
{
    /// <summary>The axis of the source sliver.</summary>
    public Axis SourceAxis => TargetAxis.Orthogonal();

    /// <summary>The index of the source sliver.</summary>
    public SliverIndex SourceIndex => Symbol.Index;

    /// <summary>The position of the cell in the matrix.</summary>
    public SymbolId Id => new(IndexOn(Axis.Primary), IndexOn(Axis.Secondary));

    /// <summary>Returns the index of the sliver on <paramref name="axis"/> that contains the cell.</summary>
    public SliverIndex IndexOn(Axis axis) => axis == TargetAxis ? TargetIndex : SourceIndex;

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        AxisFormat.Write(writer, TargetAxis);
        Symbol.Write(writer);
        writer.U16(TargetIndex.Value);
        Proof.Write(writer);
    }

    /// <inheritdoc/>
    public static GeneralRecoverySymbol Read(ref BcsReader reader) =>
        new(AxisFormat.Read(ref reader), DecodingSymbol.Read(ref reader), new SliverIndex(reader.U16()), MerkleProof.Read(ref reader));
}
