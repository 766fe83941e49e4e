using System.Text.Json.Serialization;
using Walrus.Core.Identifiers;

namespace Walrus.Client.S3;

/// <summary>Additions to S3's own calls, for the dashboard.</summary>
internal static class S3Extensions
{
    /// <summary>In a presigned link: the origin whose pages may use it, whatever the bucket's CORS rules say.</summary>
    public const string OriginParameter = "walrus-origin";

    /// <summary>In the answer to <c>GET ?acl</c>: no ACL was set, so the answer shows the default.</summary>
    public const string DefaultAclHeader = "x-walrus-default-acl";
}

/// <summary>An access key. Only the answer that creates it has the secret. <c>Bucket</c> limits it to one of its user's buckets.</summary>
internal sealed record S3KeyBody(
    string AccessKey, string? SecretKey, string User, string? Bucket, bool ReadOnly, bool IsRoot, DateTimeOffset? Created);

/// <summary>
/// The answer of <c>GET /_walrus/status</c>. Amounts are FROST; <c>EpochsCovered</c> is null while nothing costs anything.
/// Only the root key gets <c>Holds</c>.
/// </summary>
internal sealed record S3StatusBody(
    S3KeyBody Key, string Account, ulong Balance, ulong CostPerEpoch, ulong? EpochsCovered,
    DateTimeOffset? LastSnapshot, S3BucketBody[] Buckets, S3HoldBody[]? Holds = null);

/// <summary>A backup's hold on quilts. Bytes are encoded bytes, as the network's capacity counts them.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Name">The file name of its archive.</param>
/// <param name="Ends">Its end, on the network's clock.</param>
/// <param name="Quilts">The quilts that it holds.</param>
/// <param name="Bytes">Their size.</param>
/// <param name="RetainedBytes">The part that no object uses any more, and that no other hold keeps for longer.</param>
/// <param name="SnapshotFailure">For a new hold, why no snapshot on the network has it yet.</param>
internal sealed record S3HoldBody(
    long Id, string Name, DateTimeOffset Ends, long Quilts, long Bytes, long RetainedBytes, string? SnapshotFailure = null)
{
    public static readonly TimeSpan MaxDuration = TimeSpan.FromDays(3652.5);
}

/// <summary>A bucket, with its blobs and the small files that wait for a quilt. Only one with a quota has <c>UsedBytes</c>.</summary>
internal sealed record S3BucketBody(
    string Name, string Owner, bool IsPublic, DateTimeOffset Created, long Blobs, ulong CostPerEpoch, long WaitingFiles,
    long? QuotaBytes = null, long? UsedBytes = null);

/// <summary>The answer of <c>GET /bucket?walrus</c>. <c>OldVersions</c> includes delete markers.</summary>
internal sealed record S3SizeBody(long Objects, long Bytes, long OldVersions, long OldBytes);

/// <summary>
/// The answer of <c>GET /bucket/key?walrus</c>: the object's blobs, the first of their ends, and whether bytes still wait for a quilt.
/// </summary>
internal sealed record S3PlacementBody(string[] BlobIds, long? EndEpoch, bool IsWaiting);

/// <summary>The answer of <c>POST /_walrus/snapshot</c> and <c>POST /_walrus/restore</c>.</summary>
internal sealed record S3SnapshotBody(DateTimeOffset Taken, long Buckets, long Objects)
{
    /// <summary>The number of blobs that the restored objects need but the network lacks, or null if there are none.</summary>
    public long? LostBlobs { get; init; }
}

/// <summary>The answer of <c>GET /_walrus/restore</c>: the rows that a restore has loaded so far.</summary>
internal sealed record S3RestoreBody(long Rows);

/// <summary>The body of <c>POST /_walrus/restore-locked</c>. <c>OldKey</c> is the seed of the key that locked the versions.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record S3LockedRestoreOrder(byte[]? OldKey = null, DateTimeOffset? Before = null, bool DiscardsSnapshot = false);

/// <summary>The answer of <c>POST /_walrus/restore-locked</c>. The lists are cut off after 100 lines.</summary>
/// <param name="Buckets">The buckets with restored versions.</param>
/// <param name="Versions">The versions that can be read again.</param>
/// <param name="Unpaid">Those among them that the account has not registered and recorded again yet.</param>
/// <param name="UnpaidReason">The first reason for that.</param>
/// <param name="Forgeries">The records that were ignored because they are not valid, or contradict an earlier one.</param>
/// <param name="FirstForgery">The time at which the first of these was certified.</param>
/// <param name="Renamed">The versions that got a new id.</param>
/// <param name="Failed">The number of versions and quilts that could not be restored or read.</param>
/// <param name="Failures">Their names and reasons.</param>
internal sealed record S3LockedRestoreBody(
    long Buckets, long Versions, long Unpaid, string? UnpaidReason, long Forgeries, DateTimeOffset? FirstForgery, string[] Renamed,
    long Failed, string[] Failures);

/// <summary>
/// The answer of <c>GET /bucket/key?walrus-receipt</c>. <c>Blobs</c> hold the version's bytes, and <c>Records</c> its name. Each has a
/// proof of availability in BCS; they must be verified in their order.
/// </summary>
internal sealed record S3ReceiptBody(
    int Format, string Bucket, string Key, string VersionId, long Size, string ETag, DateTimeOffset RetainUntil, string[] Blobs,
    string[] Records, byte[][] Proofs)
{
    public const int CurrentFormat = 1, MaxBytes = 256 << 20;
}

/// <summary>An element of <c>GET /_walrus/extents</c>: bytes as they are stored, or null if the network cannot deliver them.</summary>
internal sealed record S3ExtentBody(long Id, byte[]? Bytes)
{
    /// <summary>The limits of one request.</summary>
    public const int MaxCount = 500, MaxBytes = 32 << 20;
}

/// <summary>The file of <c>GET /_walrus/blobs/ID</c>: a whole blob, or some columns of a quilt.</summary>
internal sealed record S3BlobPlace(BlobId Blob, long Size, long? FirstColumn, long? EndColumn);

/// <summary>A key, or one of its open uploads, whose bytes are lost or at risk.</summary>
internal sealed record S3FindingBody(
    string Bucket, string Key, string? UploadId, bool IsLost, string? BlobId, string Reason, string? VersionId = null);

/// <summary>
/// One line of <c>GET /_walrus/verify</c>: the number of keys that it covers, and those among them that are in trouble. <c>Warnings</c>
/// are about the policy of a bucket.
/// </summary>
internal sealed record S3VerifiedBody(long Keys, S3FindingBody[] Findings, bool IsComplete = false, string[]? Warnings = null);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(S3KeyBody[]))]
[JsonSerializable(typeof(S3StatusBody))]
[JsonSerializable(typeof(S3SizeBody))]
[JsonSerializable(typeof(S3PlacementBody))]
[JsonSerializable(typeof(S3SnapshotBody))]
[JsonSerializable(typeof(S3RestoreBody))]
[JsonSerializable(typeof(S3LockedRestoreOrder))]
[JsonSerializable(typeof(S3LockedRestoreBody))]
[JsonSerializable(typeof(S3ReceiptBody))]
[JsonSerializable(typeof(S3ExtentBody[]))]
[JsonSerializable(typeof(S3VerifiedBody))]
internal sealed partial class S3Json : JsonSerializerContext;
