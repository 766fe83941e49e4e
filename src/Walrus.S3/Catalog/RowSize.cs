using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>Estimates the bytes that a row of the catalog takes in a snapshot.</summary>
internal static class RowSize
{
    /// <summary>The size of a row without its key, headers, attributes and parts.</summary>
    public const int Fixed = 200;

    /// <summary>The most that one segment adds to the row of an object or a part.</summary>
    public const int OfSegment = 24;

    public static long OfMarker(string key) => Fixed + key.ToUtf8().Length;

    public static long Of(ObjectAttributes attributes) => attributes.Encode()?.Length ?? 0;

    public static long Of(string key, ObjectMetadata metadata) =>
        OfMarker(key) + StoredHeaders.Encode(metadata.Headers).Length + Of(metadata.Attributes);

    public static long Of(StoredObject version) =>
        Of(version.Summary.Key, new ObjectMetadata(version.Headers, version.Summary.Attributes)) + Part.Encode(version.Parts).Length;
}
