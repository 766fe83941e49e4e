using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Slivers;

/// <summary>Defines a sliver file's name, and the header and trailer around the data in its BCS encoding (data plane 7.3).</summary>
internal static class SliverFormat
{
    public const string MetadataName = "metadata.bcs";

    public static string NameOf(SliverPairIndex pair, Axis axis) => $"pair-{pair}.{(axis == Axis.Primary ? "primary" : "secondary")}.bcs";

    /// <summary>Returns the header, which contains the length of the data.</summary>
    public static byte[] Header(int dataLength)
    {
        BcsWriter writer = new(8);
        writer.Uleb((uint)dataLength);
        return writer.ToArray();
    }

    /// <summary>Returns the trailer, which contains the symbol size and the sliver index.</summary>
    public static byte[] Trailer(int symbolSize, SliverIndex index)
    {
        BcsWriter writer = new(4);
        writer.U16((ushort)symbolSize);
        writer.U16(index.Value);
        return writer.ToArray();
    }
}
