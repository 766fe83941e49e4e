using Walrus.Core.Identifiers;

namespace Walrus.Core.Encoding;

/// <summary>
/// Receives slivers in pieces, in any order, as they are encoded. Several threads may write concurrently, but never to the same bytes.
/// Every byte of every requested sliver is written exactly once.
/// </summary>
internal interface ISliverSink
{
    /// <summary>Receives a piece of one sliver's data.</summary>
    /// <param name="pair">The pair that the sliver belongs to.</param>
    /// <param name="axis">The axis of the sliver within the pair.</param>
    /// <param name="offset">The offset of the bytes within the sliver's data.</param>
    /// <param name="bytes">The bytes, which are valid only during the call.</param>
    void Write(SliverPairIndex pair, Axis axis, int offset, ReadOnlySpan<byte> bytes);
}
