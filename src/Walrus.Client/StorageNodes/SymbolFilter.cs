using Walrus.Core.Identifiers;
using Walrus.Core.Recovery;

namespace Walrus.Client.StorageNodes;

/// <summary>Selects the recovery symbols to request.</summary>
/// <param name="ProofAxis">The axis of the slivers that the proofs must come from, or null for either axis.</param>
internal closed record SymbolFilter(Axis? ProofAxis)
{
    /// <summary>Selects individual cells of the matrix.</summary>
    /// <param name="Symbols">The cells.</param>
    /// <param name="ProofAxis">The axis of the slivers that the proofs must come from, or null for either axis.</param>
    public sealed record Cells(IReadOnlyList<SymbolId> Symbols, Axis? ProofAxis) : SymbolFilter(ProofAxis);

    /// <summary>Selects every symbol that the node's slivers provide for one target sliver.</summary>
    /// <param name="Axis">The axis of the sliver to recover.</param>
    /// <param name="Sliver">The sliver to recover.</param>
    /// <param name="ProofAxis">The axis of the slivers that the proofs must come from, or null for either axis.</param>
    public sealed record Target(Axis Axis, SliverIndex Sliver, Axis? ProofAxis) : SymbolFilter(ProofAxis);

    /// <summary>Formats the filter as a query string.</summary>
    public string ToQuery()
    {
        string query = this switch
        {
            Cells cells => string.Join('&', cells.Symbols.Select(static id => $"id={id}")),
            Target target => $"targetSliver={target.Sliver}&targetType={target.Axis.WireName()}",
        };
        return ProofAxis is { } axis ? $"{query}&proofAxis={axis.WireName()}" : query;
    }
}

/// <summary>The names of the axes in paths and queries.</summary>
internal static class AxisNames
{
    /// <summary>Returns <c>primary</c> or <c>secondary</c>.</summary>
    public static string WireName(this Axis axis) => axis == Axis.Primary ? "primary" : "secondary";
}
