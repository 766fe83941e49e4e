using Walrus.Core.Identifiers;

namespace Walrus.Client.Text;

/// <summary>The names of the encodings in queries and options.</summary>
internal static class EncodingNames
{
    /// <summary>Returns the encoding with this name, in any case, or null if there is none.</summary>
    public static EncodingType? Find(string? name) => name?.ToUpperInvariant() switch
    {
        "RS2" or "FULL" => EncodingType.RS2,
        "COMPACT" => EncodingType.Compact,
        _ => null,
    };

    /// <summary>Returns the encoding's name as it appears in command-line options and output.</summary>
    public static string Of(EncodingType encoding) => encoding == EncodingType.Compact ? "compact" : "full";
}
