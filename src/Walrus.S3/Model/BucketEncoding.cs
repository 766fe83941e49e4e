using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.S3.Model;

/// <summary>The encoding of a bucket or of one of its blobs. The catalog stores both the names and the numbers.</summary>
internal enum BucketEncoding { Full = 0, Compact = 1, Balanced = 2 }

/// <summary>Converts encodings to and from the network's types, and the names that options and requests use.</summary>
internal static class BucketEncodingNames
{
    public static string ToName(this BucketEncoding encoding) => encoding.ToType().ToName();

    public static EncodingType ToType(this BucketEncoding encoding) => encoding switch
    {
        BucketEncoding.Compact => EncodingType.Compact,
        BucketEncoding.Balanced => EncodingType.Balanced,
        _ => EncodingType.RS2,
    };

    public static BucketEncoding ToBucketEncoding(this EncodingType type) => type switch
    {
        EncodingType.Compact => BucketEncoding.Compact,
        EncodingType.Balanced => BucketEncoding.Balanced,
        _ => BucketEncoding.Full,
    };

    /// <inheritdoc cref="EncodingSizes.IsWeakerThan"/>
    public static bool IsWeakerThan(this BucketEncoding encoding, BucketEncoding other) => encoding.ToType().IsWeakerThan(other.ToType());

    public static BucketEncoding? TryParse(string? name) => name switch
    {
        "compact" => BucketEncoding.Compact,
        "balanced" => BucketEncoding.Balanced,
        "full" => BucketEncoding.Full,
        _ => null,
    };

    public static BucketEncoding Parse(string parameter, string? name) =>
        TryParse(name) ?? throw S3Exception.InvalidValue(parameter, name, "full, balanced or compact");
}
