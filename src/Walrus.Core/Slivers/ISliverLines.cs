namespace Walrus.Core.Slivers;

/// <summary>Provides the data of slivers of one axis, one sliver at a time.</summary>
internal interface ISliverLines
{
    /// <summary>
    /// Returns the data of sliver <paramref name="line"/>. The implementation may store the data in <paramref name="scratch"/>, which has
    /// the length of a sliver.
    /// </summary>
    ReadOnlySpan<byte> Read(int line, Span<byte> scratch);
}

/// <summary>Provides slivers that are already in memory.</summary>
internal sealed class SliverLines(Sliver[] slivers) : ISliverLines
{
    public ReadOnlySpan<byte> Read(int line, Span<byte> scratch) => slivers[line].Data.Span;
}
