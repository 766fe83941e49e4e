using System.Text.Json.Serialization;

namespace Walrus.Client.S3;

/// <summary>Additions to S3's own calls, for the dashboard.</summary>
internal static class S3Extensions
{
    /// <summary>In a presigned link: the origin whose pages may use it, whatever the bucket's CORS rules say.</summary>
    public const string OriginParameter = "walrus-origin";

    /// <summary>In the answer to <c>GET ?acl</c>: nobody has set an ACL, so the answer shows the default.</summary>
    public const string DefaultAclHeader = "x-walrus-default-acl";
}

/// <summary>An access key. Only the answer that creates it has the secret. <c>Bucket</c> limits it to one of its user's buckets.</summary>
internal sealed record S3KeyBody(string AccessKey, string? SecretKey, string User, string? Bucket, bool ReadOnly, bool IsRoot, DateTimeOffset? Created);

/// <summary>The answer of <c>GET /_walrus/status</c>. Amounts are FROST; <c>EpochsCovered</c> is null while nothing costs anything.</summary>
internal sealed record S3StatusBody(
    S3KeyBody Key, string Account, ulong Balance, ulong CostPerEpoch, ulong? EpochsCovered, DateTimeOffset? LastSnapshot, S3BucketBody[] Buckets);

/// <summary>A bucket, with its blobs and the small files that wait for a quilt. Only one with a quota has <c>UsedBytes</c>.</summary>
internal sealed record S3BucketBody(
    string Name, string Owner, bool IsPublic, DateTimeOffset Created, long Blobs, ulong CostPerEpoch, long WaitingFiles,
    long? QuotaBytes = null, long? UsedBytes = null);

/// <summary>The answer of <c>GET /bucket?walrus</c>. <c>OldVersions</c> includes delete markers.</summary>
internal sealed record S3SizeBody(long Objects, long Bytes, long OldVersions, long OldBytes);

/// <summary>The answer of <c>GET /bucket/key?walrus</c>: the object's blobs, the first of their ends, and whether bytes still wait for a quilt.</summary>
internal sealed record S3PlacementBody(string[] BlobIds, long? EndEpoch, bool IsWaiting);

/// <summary>The answer of <c>POST /_walrus/snapshot</c> and <c>POST /_walrus/restore</c>.</summary>
internal sealed record S3SnapshotBody(DateTimeOffset Taken, long Buckets, long Objects);

/// <summary>The answer of <c>GET /_walrus/restore</c>: the rows that a restore has loaded so far.</summary>
internal sealed record S3RestoreBody(long Rows);

/// <summary>An element of <c>GET /_walrus/extents</c>: bytes as they are stored, or null if the network cannot deliver them.</summary>
internal sealed record S3ExtentBody(long Id, byte[]? Bytes)
{
    /// <summary>The limits of one request.</summary>
    public const int MaxCount = 500, MaxBytes = 32 << 20;
}

/// <summary>A key, or one of its open uploads, whose bytes are lost or at risk.</summary>
internal sealed record S3FindingBody(
    string Bucket, string Key, string? UploadId, bool IsLost, string? BlobId, string Reason, string? VersionId = null);

/// <summary>One line of <c>GET /_walrus/verify</c>: the number of keys that it covers, and those among them that are in trouble.</summary>
internal sealed record S3VerifiedBody(long Keys, S3FindingBody[] Findings, bool IsComplete = false);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(S3KeyBody[]))]
[JsonSerializable(typeof(S3StatusBody))]
[JsonSerializable(typeof(S3SizeBody))]
[JsonSerializable(typeof(S3PlacementBody))]
[JsonSerializable(typeof(S3SnapshotBody))]
[JsonSerializable(typeof(S3RestoreBody))]
[JsonSerializable(typeof(S3ExtentBody[]))]
[JsonSerializable(typeof(S3VerifiedBody))]
internal sealed partial class S3Json : JsonSerializerContext;
