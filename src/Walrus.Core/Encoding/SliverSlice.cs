using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Core.Encoding;

/// <summary>The location of a contiguous range of a blob within a systematic primary sliver.</summary>
/// <param name="Sliver">The primary sliver.</param>
/// <param name="Offset">The offset of the range within the sliver's data.</param>
/// <param name="Length">The length of the range in bytes.</param>
public readonly record struct SliverSlice(SliverIndex Sliver, int Offset, int Length)
{
    /// <summary>
    /// Returns the slices that cover <paramref name="length"/> bytes of a blob, starting at <paramref name="offset"/>, in order.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The range lies outside the blob.</exception>
    /// <exception cref="BlobTooLargeException">The blob exceeds the maximum size for this number of shards.</exception>
    public static IReadOnlyList<SliverSlice> Covering(RedStuffParameters parameters, long blobSize, long offset, long length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, blobSize - length);
        int sliverLength = parameters.SliverLength(Axis.Primary, blobSize);
        List<SliverSlice> slices = [];
        while (length > 0)
        {
            int within = (int)(offset % sliverLength);
            int count = (int)Math.Min(length, sliverLength - within);
            slices.Add(new SliverSlice(new SliverIndex((int)(offset / sliverLength)), within, count));
            offset += count;
            length -= count;
        }

        return slices;
    }
}
