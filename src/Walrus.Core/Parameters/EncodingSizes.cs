using System.Collections.Immutable;
using Walrus.Core.Compact;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Parameters;

/// <summary>The sizes of a blob in either encoding.</summary>
internal static class EncodingSizes
{
    private static readonly ImmutableArray<Axis> FullAxes = [Axis.Primary, Axis.Secondary];
    private static readonly ImmutableArray<Axis> CompactAxes = [CompactGeometry.ColumnAxis];

    /// <summary>Returns the axes on which each shard holds a sliver.</summary>
    public static ImmutableArray<Axis> Axes(this EncodingType type) => type == EncodingType.Compact ? CompactAxes : FullAxes;

    public static int SymbolSize(this RedStuffParameters parameters, long blobSize, EncodingType type) =>
        type == EncodingType.Compact ? new CompactGeometry(parameters, blobSize).SymbolSize : parameters.SymbolSize(blobSize);

    /// <summary>Returns the length of a sliver's data, or 0 if the encoding has no slivers on this axis.</summary>
    public static int SliverLength(this RedStuffParameters parameters, Axis axis, long blobSize, EncodingType type) =>
        type == EncodingType.Compact
            ? new CompactGeometry(parameters, blobSize).SliverLength(axis)
            : parameters.SliverLength(axis, blobSize);

    /// <summary>Returns the encoded size, on which the price is based.</summary>
    public static long EncodedLength(this RedStuffParameters parameters, long blobSize, EncodingType type) =>
        type == EncodingType.Compact ? new CompactGeometry(parameters, blobSize).EncodedLength : parameters.EncodedLength(blobSize);

    /// <summary>Returns the length of the longest BCS-encoded metadata in either encoding, without the blob id.</summary>
    public static int MaxMetadataLength(this RedStuffParameters parameters) =>
        new CompactGeometry(parameters, parameters.MaxBlobSize).MetadataLength;
}
