using Walrus.Core.Identifiers;

namespace Walrus.Core.Encoding;

/// <summary>A sink that keeps its slivers in memory. The encoder writes to that memory directly and reads back from it.</summary>
internal interface ISliverMemory : ISliverSink
{
    /// <summary>Returns the buffer of a requested sliver. Only the encoder may access it until encoding is complete.</summary>
    /// <param name="pair">The pair that the sliver belongs to.</param>
    /// <param name="axis">The axis of the sliver within the pair.</param>
    Span<byte> Data(SliverPairIndex pair, Axis axis);

    /// <inheritdoc/>
    void ISliverSink.Write(SliverPairIndex pair, Axis axis, int offset, ReadOnlySpan<byte> bytes) =>
        bytes.CopyTo(Data(pair, axis)[offset..]);
}
