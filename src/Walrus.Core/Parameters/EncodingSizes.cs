using System.Collections.Immutable;
using Walrus.Core.Compact;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Parameters;

/// <summary>
/// The sizes and thresholds of a blob in each encoding. Compact and balanced blobs share one code, and are together called column blobs.
/// The ledger's rules use these numbers, so they must never change.
/// </summary>
internal static class EncodingSizes
{
    /// <summary>The encodings, starting with the one that survives the fewest lost shards.</summary>
    public static readonly ImmutableArray<EncodingType> WeakestFirst = [EncodingType.Compact, EncodingType.Balanced, EncodingType.RS2];

    private static readonly ImmutableArray<Axis> FullAxes = [Axis.Primary, Axis.Secondary];
    private static readonly ImmutableArray<Axis> ColumnAxes = [CompactGeometry.ColumnAxis];

    /// <summary>Returns whether each shard holds one column of the blob, instead of a pair of slivers.</summary>
    public static bool HasColumns(this EncodingType type) => type is EncodingType.Compact or EncodingType.Balanced;

    /// <summary>Returns whether an encoding survives fewer lost shards than another, and therefore takes less space.</summary>
    public static bool IsWeakerThan(this EncodingType type, EncodingType other) => WeakestFirst.IndexOf(type) < WeakestFirst.IndexOf(other);

    /// <summary>Returns the number of shards from which a blob can be read.</summary>
    public static int ShardsToRead(this RedStuffParameters parameters, EncodingType type) => type switch
    {
        EncodingType.Compact => parameters.SecondarySymbols,

        // This is slightly less than half, because shards do not divide evenly among disks. The lower limit matters only below 13 shards.
        EncodingType.Balanced => Math.Max(31 * parameters.Shards / 64, parameters.PrimarySymbols),
        _ => parameters.PrimarySymbols,
    };

    /// <summary>Returns the number of shards that must confirm a blob. If f of them lie, the others must be enough for a read.</summary>
    public static int ShardsToCertify(this RedStuffParameters parameters, EncodingType type) =>
        type.HasColumns() ? parameters.ShardsToRead(type) + parameters.MaxFaulty : ShardWeights.MinCorrect(parameters.Shards);

    /// <summary>Returns the axes on which each shard holds a sliver.</summary>
    public static ImmutableArray<Axis> Axes(this EncodingType type) => type.HasColumns() ? ColumnAxes : FullAxes;

    public static int SymbolSize(this RedStuffParameters parameters, long blobSize, EncodingType type) =>
        type.HasColumns() ? new CompactGeometry(parameters, blobSize, type).SymbolSize : parameters.SymbolSize(blobSize);

    /// <summary>Returns the length of a sliver's data, or 0 if the encoding has no slivers on this axis.</summary>
    public static int SliverLength(this RedStuffParameters parameters, Axis axis, long blobSize, EncodingType type) =>
        type.HasColumns() ? new CompactGeometry(parameters, blobSize, type).SliverLength(axis) : parameters.SliverLength(axis, blobSize);

    /// <summary>Returns the encoded size, on which the price is based.</summary>
    public static long EncodedLength(this RedStuffParameters parameters, long blobSize, EncodingType type) =>
        type.HasColumns() ? new CompactGeometry(parameters, blobSize, type).EncodedLength : parameters.EncodedLength(blobSize);

    /// <summary>Returns an upper limit for the length of a sliver's data in any encoding.</summary>
    public static int MaxSliverLength(this RedStuffParameters parameters) => Math.Max(
        parameters.SliverLength(Axis.Primary, parameters.MaxBlobSize),
        new CompactGeometry(parameters, parameters.MaxBlobSize, EncodingType.Balanced).Rows * CompactGeometry.MaxSymbolSize);
}
