namespace Walrus.Core.Identifiers;

/// <summary>The names of the encodings in queries, options and messages.</summary>
internal static class EncodingNames
{
    /// <summary>Returns the encoding with this name, in any case, or null if there is none.</summary>
    public static EncodingType? Find(string? name) => name?.ToUpperInvariant() switch
    {
        "RS2" or "FULL" => EncodingType.RS2,
        "BALANCED" => EncodingType.Balanced,
        "COMPACT" => EncodingType.Compact,
        _ => null,
    };

    public static string ToName(this EncodingType encoding) => encoding switch
    {
        EncodingType.Compact => "compact",
        EncodingType.Balanced => "balanced",
        _ => "full",
    };

    /// <summary>Returns the name as it appears at the start of a sentence.</summary>
    public static string ToTitle(this EncodingType encoding) => encoding == EncodingType.RS2 ? "Full" : encoding.ToString();
}
