using Walrus.Client.Reading;
using Walrus.Runtime.Operations.Time;

namespace Walrus.S3.Model;

/// <summary>A version as it appears in a listing. The checksum is Base64, and a composite checksum ends with the number of parts.</summary>
internal sealed record ObjectSummary(
    string Key, DateTimeOffset Modified, long Size, string ETag, ChecksumAlgorithm Algorithm, string Checksum)
{
    public ObjectAttributes Attributes { get; init; } = ObjectAttributes.None;

    /// <summary>The version's row id.</summary>
    public long Id { get; init; }

    /// <summary>The version id, or null for the version that S3 calls "null".</summary>
    public string? Version { get; init; }

    public string VersionName => Version ?? "null";

    /// <summary>The time at which a newer version replaced this one, or null if this is the latest version.</summary>
    public DateTimeOffset? Superseded { get; init; }

    /// <summary>Whether this version is a delete marker.</summary>
    public bool IsMarker => ETag.Length == 0;

    /// <summary>
    /// The modification time in whole seconds. HTTP headers have only whole seconds, and tools compare them with listings.
    /// </summary>
    public DateTimeOffset ModifiedSecond => DateTimeOffset.FromUnixTimeSeconds(Modified.ToUnixTimeSeconds());

    /// <summary>
    /// Returns whether the version existed at a moment. A date in the future comes from a clock that was ahead. If no earlier one is known,
    /// an object counts as old and a deletion as new, so that a rewind hides nothing because of that date.
    /// </summary>
    public bool WasWrittenBy(DateTimeOffset moment, DateTimeOffset now) => Modified - now <= Calendar.MaxLeap ? Modified <= moment
        : Attributes.EarliestDate is { } earliest ? earliest <= moment
        : !IsMarker;

    public bool IsMultipart => ETag.Contains('-', StringComparison.Ordinal);

    public bool IsComposite => Checksum.Contains('-', StringComparison.Ordinal);

    public string ChecksumType => TypeName(IsComposite);

    public static string TypeName(bool isComposite) => isComposite ? "COMPOSITE" : "FULL_OBJECT";
}

/// <summary>
/// An object. If it was stored by a single request, it has one part. Otherwise <c>Upload</c> is the id of its multipart upload.
/// </summary>
internal sealed record StoredObject(
    ObjectSummary Summary, Dictionary<string, string> Headers, IReadOnlyList<Part> Parts, string? Upload = null)
{
    public IEnumerable<Segment> Segments => EncodedParts.Of(Parts).Segments;

    /// <summary>The byte range of each part in the object.</summary>
    public IEnumerable<ByteRange> PartRanges => EncodedParts.Of(Parts).Ranges;

    /// <summary>The version's attributes, or null for a delete marker.</summary>
    public ObjectAttributes? LiveAttributes => Summary.IsMarker ? null : Summary.Attributes;

    /// <summary>Creates an object with a single part.</summary>
    public static StoredObject Of(string key, DateTimeOffset modified, Part part, ChecksumAlgorithm algorithm, ObjectMetadata metadata)
    {
        string checksum = Convert.ToBase64String(part.Checksums[algorithm]);
        string etag = part.ETagIn(metadata.Attributes);
        ObjectSummary summary = new(key, modified, part.Size, etag, algorithm, checksum) { Attributes = metadata.Attributes };
        return new StoredObject(summary, metadata.Headers, [part]);
    }

    public static StoredObject Marker(string key, DateTimeOffset modified, string? version = null) =>
        new(new ObjectSummary(key, modified, Size: 0, ETag: "", ChecksumAlgorithm.Default, Checksum: "") { Version = version }, [], []);

    /// <summary>Returns the part that has exactly this range, or null if there is none.</summary>
    public Part? FindPart(ByteRange range)
    {
        foreach ((int index, ByteRange other) in PartRanges.TakeWhile(other => other.Offset <= range.Offset).Index())
        {
            if (other == range)
                return Parts[index];
        }

        return null;
    }

    /// <summary>Returns the segments that cover a range, trimmed to that range.</summary>
    public IEnumerable<Segment> Slice(ByteRange range)
    {
        long offset = 0;
        foreach (Segment segment in Segments)
        {
            long start = Math.Max(range.Offset, offset), end = Math.Min(range.End, offset + segment.Length);
            if (start < end)
                yield return new Segment(segment.Extent, segment.Offset + start - offset, end - start);
            offset += segment.Length;
            if (offset >= range.End)
                yield break;
        }
    }
}

/// <summary>The bytes of one upload request, described by their segments and their checksums, which include the MD5.</summary>
internal sealed record Part(int Number, Dictionary<ChecksumAlgorithm, byte[]> Checksums, IReadOnlyList<Segment> Segments)
{
    public const int MaxNumber = 10_000;

    public long Size => Segments.Sum(static segment => segment.Length);

    public string ETagIn(ObjectAttributes owner) => $"\"{Convert.ToHexStringLower(DigestIn(owner))}\"";

    /// <summary>
    /// Returns the digest for the ETag, normally the MD5. With a customer's key, the object's random check value is mixed in, because
    /// listings do not require that key and must not confirm a guess of the content.
    /// </summary>
    public byte[] DigestIn(ObjectAttributes owner) => owner.CustomerKeyCheck is { } check
        ? ChecksumAlgorithm.Md5.Hash([Convert.FromBase64String(check), Checksums[ChecksumAlgorithm.Md5]])
        : Checksums[ChecksumAlgorithm.Md5];

    public static byte[] Encode(IEnumerable<Part> parts) => EncodedParts.Of(parts).Bytes;

    public static List<Part> Decode(byte[] bytes) => [.. new EncodedParts(bytes)];
}

/// <summary>The headers and attributes of a new object.</summary>
internal sealed record ObjectMetadata(Dictionary<string, string> Headers, ObjectAttributes Attributes);

/// <summary>A multipart upload in progress. <c>Token</c> is the upload id that clients see. Tokens sort by creation time.</summary>
internal sealed record MultipartUpload(
    long Id, string Key, string Token, DateTimeOffset Created, ChecksumAlgorithm? Algorithm, bool IsComposite, ObjectMetadata Metadata)
{
    public string? ChecksumType => Algorithm is null ? null : ObjectSummary.TypeName(IsComposite);
}

/// <summary>Serializes an object's headers for storage, one per line.</summary>
internal static class StoredHeaders
{
    public static string Encode(Dictionary<string, string> headers) =>
        string.Join('\n', headers.Select(static header => $"{header.Key}:{header.Value}"));

    public static Dictionary<string, string> Decode(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries)
        .Select(static line => line.Split(':', 2)).ToDictionary(static field => field[0], static field => field[1]);
}
