using Walrus.Core.Identifiers;

namespace Walrus.Core.Quilts;

/// <summary>The range of columns that one file occupies in a quilt. Each column is one secondary sliver of the blob.</summary>
/// <param name="Start">The first column.</param>
/// <param name="End">The column after the last.</param>
public readonly record struct QuiltColumns(SliverIndex Start, SliverIndex End)
{
    /// <summary>The number of columns; 0 or less if the range is invalid.</summary>
    public int Count => End.Value - Start.Value;

    /// <summary>The secondary slivers that hold the columns, in order.</summary>
    public IEnumerable<SliverIndex> Slivers => Enumerable.Range(Start.Value, Math.Max(Count, 0)).Select(column => new SliverIndex(column));

    /// <summary>Formats the columns as a half-open interval.</summary>
    public override string ToString() => $"[{Start}, {End})";
}
