namespace Walrus.S3.Model;

/// <summary>The encoding of a bucket or of one of its blobs. The catalog stores both the names and the numbers.</summary>
internal enum BucketEncoding { Full = 0, Compact = 1 }

/// <summary>Converts encodings to and from the names that options and requests use.</summary>
internal static class BucketEncodingNames
{
    public static string ToName(this BucketEncoding encoding) => encoding == BucketEncoding.Compact ? "compact" : "full";

    public static BucketEncoding? TryParse(string? name) => name switch
    {
        "compact" => BucketEncoding.Compact,
        "full" => BucketEncoding.Full,
        _ => null,
    };

    public static BucketEncoding Parse(string parameter, string? name) =>
        TryParse(name) ?? throw S3Exception.InvalidValue(parameter, name, "compact or full");
}
