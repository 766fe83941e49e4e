using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Core.Quilts;

namespace Walrus.S3.Model;

/// <summary>
/// An extent in a lock record. If <c>Blob</c> is null, the extent is stored in the same quilt as the record, in a file named after the
/// extent's id.
/// </summary>
internal sealed record RecordedExtent(long Id, long Length, byte[] SealedKey, string? Blob = null, int[]? Columns = null)
{
    public static RecordedExtent Of(Extent extent, bool isBesideRecord) => isBesideRecord
        ? new(extent.Id, extent.Length, extent.SealedKey!)
        : new(extent.Id, extent.Length, extent.SealedKey!, extent.Location!.Blob.ToString(), ToArray(extent.Location.Columns));

    private static int[]? ToArray(QuiltColumns? columns) => columns is var (start, end) ? [start.Value, end.Value] : null;
}

internal sealed record RecordedPart(int Number, Dictionary<string, byte[]> Checksums, Segment[] Segments);

/// <summary>
/// The data needed to rebuild a version in compliance mode without the database. It is stored as JSON, so properties must never be renamed.
/// The ACL is omitted, because a permanent grant could not be revoked.
/// </summary>
internal sealed record LockRecord(
    string BucketName, string BucketOwner, string Key, long Id, DateTimeOffset Modified, DateTimeOffset Until, string ETag,
    string Algorithm, string Checksum, Dictionary<string, string> Headers, RecordedPart[] Parts, RecordedExtent[] Extents)
{
    /// <summary>The name of the file in a quilt that holds its records.</summary>
    public const string FileName = "locks";

    private const string Purpose = "lock records";

    public string? Version { get; init; }

    public Tag[]? Tags { get; init; }

    public string? StorageClass { get; init; }

    public string? CustomerKeyCheck { get; init; }

    public static LockRecord Of(Bucket bucket, StoredObject version, IEnumerable<RecordedExtent> extents)
    {
        (ObjectSummary summary, ObjectAttributes attributes) = (version.Summary, version.Summary.Attributes);
        IEnumerable<RecordedPart> parts = version.Parts.Select(static part => new RecordedPart(
            part.Number, part.Checksums.ToDictionary(static sum => sum.Key.Name, static sum => sum.Value), [.. part.Segments]));
        return new LockRecord(
            bucket.Name, bucket.Owner, summary.Key, summary.Id, summary.Modified, attributes.CompliantUntil!.Value, summary.ETag,
            summary.Algorithm.Name, summary.Checksum, version.Headers, [.. parts], [.. extents])
        {
            Version = summary.Version,
            Tags = attributes.Tags,
            StorageClass = attributes.StorageClass,
            CustomerKeyCheck = attributes.CustomerKeyCheck,
        };
    }

    public static byte[] Seal(MasterKey key, LockRecord[] records) =>
        key.Seal(Purpose, JsonSerializer.SerializeToUtf8Bytes(records, RecordJson.Default.LockRecordArray));

    /// <exception cref="System.Security.Cryptography.CryptographicException">The file was not sealed with this key.</exception>
    /// <exception cref="JsonException">The file does not contain lock records.</exception>
    public static LockRecord?[] Open(MasterKey key, byte[] file) =>
        JsonSerializer.Deserialize(key.Open(Purpose, file), RecordJson.Default.LockRecordArray) ?? throw new JsonException();

    public long MeasureBytes() => JsonSerializer.SerializeToUtf8Bytes(this, RecordJson.Default.LockRecord).Length;

    /// <summary>Whether both records describe the same bytes, so that the later one can extend the lock.</summary>
    public bool HasSameContent(LockRecord other) => (ETag, Checksum, Modified) == (other.ETag, other.Checksum, other.Modified)
        && ExtentKeys().SequenceEqual(other.ExtentKeys());

    /// <summary>Rebuilds the version, with the ids that its extents had when it was recorded.</summary>
    public StoredObject ToVersion()
    {
        Part[] parts = Array.ConvertAll(Parts, static part => new Part(
            part.Number, part.Checksums.ToDictionary(static sum => ChecksumAlgorithm.Parse(sum.Key), static sum => sum.Value),
            part.Segments));
        ObjectSummary summary = new(Key, Modified, parts.Sum(static part => part.Size), ETag, ChecksumAlgorithm.Parse(Algorithm), Checksum)
        {
            Id = Id,
            Version = Version,
            Attributes = new ObjectAttributes
            {
                Tags = Tags,
                StorageClass = StorageClass,
                CustomerKeyCheck = CustomerKeyCheck,
                Retention = new Retention(LockMode.Compliance, Until),
            },
        };
        return new StoredObject(summary, Headers, parts);
    }

    /// <summary>
    /// Whether the record is well formed. Anyone who has had the key can seal a record, so invalid ones must be kept out of the database.
    /// </summary>
    public bool IsWellFormed(DateTimeOffset now) =>
        Bucket.IsValidName(BucketName) && Key.Length is > 0 and <= 1024 && Id is > 0 and < 1L << 53 && Modified < now.AddDays(1)
        && (Version is null || (Version.Length == 24 && Version.StartsWith($"{Id:x16}", StringComparison.Ordinal)))
        && ETag.Length > 0 && IsAlgorithm(Algorithm) && Array.TrueForAll([BucketOwner, ETag, Checksum, Version ?? ""], IsOneLine)
        && Headers.All(static header => IsOneLine(header.Value) && header.Key.AsSpan().IndexOfAny("\0\n:") < 0)
        && (Tags ?? []).All(static tag => tag is not null) && HasWellFormedContent();

    private static bool IsOneLine(string? text) => text?.AsSpan().IndexOfAny('\0', '\n') < 0;

    private static bool IsAlgorithm(string name) => ChecksumAlgorithm.All.Any(known => known.Name == name);

    /// <summary>
    /// Identifies the extents by their sealed keys, which survive moves. A restore under a new master key only adds a prefix to them.
    /// </summary>
    private IEnumerable<string> ExtentKeys() =>
        Extents.Select(static extent => Convert.ToHexString([.. extent.SealedKey.TakeLast(32)])).Distinct().Order(StringComparer.Ordinal);

    private bool HasWellFormedContent()
    {
        Dictionary<long, long> lengths = [];
        return Extents.All(extent => extent is { Length: > 0, Columns: null or [>= 0, > 0 and <= ushort.MaxValue] }
                && (extent.Columns is null || extent.Columns[0] < extent.Columns[1]) && lengths.TryAdd(extent.Id, extent.Length))
            && Parts.Length is > 0 and <= Part.MaxNumber
            && Parts.All(part => part is not null && part.Checksums.All(IsChecksum) && part.Segments.All(IsInsideExtent));

        static bool IsChecksum(KeyValuePair<string, byte[]> sum) => IsAlgorithm(sum.Key) && sum.Value is { Length: <= byte.MaxValue };

        bool IsInsideExtent(Segment segment) => segment is { Offset: >= 0, Length: > 0 }
            && lengths.TryGetValue(segment.Extent, out long length) && segment.Length <= length - segment.Offset;
    }
}

[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(LockRecord[]))]
internal sealed partial class RecordJson : JsonSerializerContext;
