using System.Text.Json.Serialization;
using Walrus.Core.Identifiers;

namespace Walrus.Client.S3;

/// <summary>Extensions to the standard S3 API that the dashboard uses.</summary>
internal static class S3Extensions
{
    /// <summary>The parameter of a presigned link that names the origin allowed to use it, regardless of the bucket's CORS rules.</summary>
    public const string OriginParameter = "walrus-origin";

    /// <summary>The header in a <c>GET ?acl</c> response that indicates that no ACL was set, so the default is shown.</summary>
    public const string DefaultAclHeader = "x-walrus-default-acl";

    /// <summary>The header that chooses the encoding of a new bucket: <c>full</c>, <c>balanced</c> or <c>compact</c>.</summary>
    public const string EncodingHeader = "x-walrus-encoding";

    /// <summary>The message that explains the effect of changing a bucket's encoding.</summary>
    public const string EncodingEffect = "The bucket's objects will move to new blobs. Earlier backups will no longer cover them, and "
        + "links to their blob ids will stop working.";

    /// <summary>The warning that follows a change of a bucket's encoding.</summary>
    public const string EncodingWarning = $"{EncodingEffect} Take a new backup now.";
}

/// <summary>
/// The response to <c>GET /_walrus/status</c>. Amounts are in FROST, and <c>EpochsCovered</c> is null if there are no costs. <c>Holds</c>
/// is returned only for the root key.
/// </summary>
internal sealed record S3StatusBody(
    S3KeyBody Key, string Account, ulong Balance, ulong CostPerEpoch, ulong? EpochsCovered,
    DateTimeOffset? LastSnapshot, S3BucketBody[] Buckets, S3HoldBody[]? Holds = null)
{
    /// <summary>The encoding of new buckets.</summary>
    public string? DefaultEncoding { get; init; }

    /// <summary>The undo period of new private buckets, which is 0 if they get none.</summary>
    public long? DefaultUndoSeconds { get; init; }

    /// <summary>The reason why compact buckets currently get full blobs.</summary>
    public string? Fallback { get; init; }

    /// <summary>The reason why balanced buckets currently get full blobs.</summary>
    public string? BalancedFallback { get; init; }

    /// <summary>
    /// The reason why the server has paused the packing, merging and conversion of objects. Only callers with the root key receive it.
    /// </summary>
    public string? MovesPaused { get; init; }

    /// <summary>Until when the blobs of a database that a restore has replaced are kept. Only the root key receives it.</summary>
    public DateTimeOffset? ReplacedUntil { get; init; }

    /// <summary>The capacity that the network has not sold.</summary>
    public long? FreeBytes { get; init; }

    /// <summary>The capacity that deleted blobs have left to S3.</summary>
    public long? ReusableBytes { get; init; }

    /// <summary>The capacity of the blobs that are about to be deleted.</summary>
    public long? FreeingBytes { get; init; }

    /// <summary>An estimate of the space that the listed buckets take on the disks of all nodes.</summary>
    public long? DiskBytes { get; init; }

    public S3RoomBody? Room { get; init; }

    public S3WebhookBody[]? Webhooks { get; init; }
}

/// <summary>A target of event notifications. For other keys than the root key, the counts cover only the key's own buckets.</summary>
/// <param name="HasUrl">False if buckets name this target, but the server's options do not.</param>
internal sealed record S3WebhookBody(string Name, bool HasUrl, long Waiting)
{
    /// <summary>
    /// The host and port of the webhook's URL, sent only to callers with the root key. The full URL is never sent, because it may contain a
    /// secret.
    /// </summary>
    public string? Host { get; init; }

    /// <summary>The buckets whose notification rules use this webhook.</summary>
    public string[]? Buckets { get; init; }

    /// <summary>The number of events that the target has rejected repeatedly.</summary>
    public long SetAside { get; init; }

    /// <summary>The number of events that were discarded because of a full backlog or a restore.</summary>
    public long Lost { get; init; }

    /// <summary>The largest number of undelivered events of any bucket.</summary>
    public long LargestBacklog { get; init; }

    public bool IsFailing { get; init; }

    public string? LastError { get; init; }

    public DateTimeOffset? LastErrorAt { get; init; }

    /// <summary>Whether a restore may have lost events that <c>Lost</c> does not count. Clearing the webhook resets this flag.</summary>
    public bool WasRestored { get; init; }

    /// <summary>The event types that buckets have selected for this webhook, but that the server never sends.</summary>
    public string[]? NeverSent { get; init; }

    public string DescribeBacklog() => $"{Waiting} waiting, {SetAside} set aside, {Lost} lost";
}

/// <summary>The response to <c>POST /_walrus/webhooks/NAME/retry</c> and <c>clear</c>: the number of events affected.</summary>
internal sealed record S3EventCountBody(long Events);

/// <summary>An estimate of the bytes that can still be stored, if all of them go to buckets of one encoding.</summary>
internal sealed record S3RoomBody(long FullBytes, long CompactBytes, long? BalancedBytes = null);

/// <summary>The bytes of a bucket that are on the network.</summary>
/// <param name="FullBytes">The unencoded bytes in full blobs.</param>
/// <param name="CompactBytes">The unencoded bytes in compact blobs.</param>
/// <param name="ConvertingBytes">The unencoded bytes that have yet to be converted to the bucket's encoding.</param>
/// <param name="ChargedBytes">The encoded size of the live blobs, each rounded up to whole MiB.</param>
/// <param name="FreeingBytes">The same for the blobs that are about to be deleted.</param>
/// <param name="BalancedBytes">The unencoded bytes in balanced blobs.</param>
internal sealed record S3SpaceBody(
    long FullBytes, long CompactBytes, long ConvertingBytes, long ChargedBytes, long FreeingBytes, long BalancedBytes = 0)
{
    public long SumBytes() => FullBytes + BalancedBytes + CompactBytes;
}

/// <summary>A hold, which retains the quilts that a backup needs. Sizes are in encoded bytes, like the network's capacity.</summary>
/// <param name="Id">The number of the hold.</param>
/// <param name="Name">The file name of the backup archive.</param>
/// <param name="Ends">The time at which the hold ends, on the network's clock.</param>
/// <param name="Quilts">The number of held quilts.</param>
/// <param name="Bytes">The total size of the held quilts.</param>
/// <param name="RetainedBytes">The bytes that only this hold retains: no object uses them, and no other hold on them ends later.</param>
/// <param name="SnapshotFailure">For a new hold, the reason why it is not yet included in a snapshot on the network.</param>
internal sealed record S3HoldBody(
    long Id, string Name, DateTimeOffset Ends, long Quilts, long Bytes, long RetainedBytes, string? SnapshotFailure = null)
{
    /// <summary>The id that releases the blobs of a database that a restore has replaced.</summary>
    public const string Replaced = "replaced";

    public static readonly TimeSpan MaxDuration = TimeSpan.FromDays(3652.5);
}

/// <summary>
/// A bucket, with the number of its blobs and of the small files waiting for a quilt. <c>UsedBytes</c> is set only if the bucket has a
/// quota.
/// </summary>
internal sealed record S3BucketBody(
    string Name, string Owner, bool IsPublic, DateTimeOffset Created, long Blobs, ulong CostPerEpoch, long WaitingFiles,
    long? QuotaBytes = null, long? UsedBytes = null)
{
    /// <summary>Whether the ACL of an object makes that object public.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasPublicObjects { get; init; }

    /// <summary><c>full</c>, <c>balanced</c> or <c>compact</c>.</summary>
    public string? Encoding { get; init; }

    public S3SizeBody? Size { get; init; }

    public long? OpenUploads { get; init; }

    public long? UploadBytes { get; init; }

    public S3SpaceBody? Space { get; init; }

    public S3UndoBody? Undo { get; init; }

    public string DescribeAccess() => IsPublic ? "public" : HasPublicObjects ? "partly public" : "private";
}

/// <summary>The response to <c>GET /bucket?walrus</c>. <c>OldVersions</c> includes delete markers.</summary>
internal sealed record S3SizeBody(long Objects, long Bytes, long OldVersions, long OldBytes);

/// <summary>
/// The response to <c>GET /bucket/key?walrus</c>: the object's blobs, their earliest end epoch, and whether any bytes are still waiting for
/// a quilt.
/// </summary>
internal sealed record S3PlacementBody(string[] BlobIds, long? EndEpoch, bool IsWaiting);

/// <summary>The response to <c>POST /_walrus/snapshot</c> and <c>POST /_walrus/restore</c>.</summary>
internal sealed record S3SnapshotBody(DateTimeOffset Taken, long Buckets, long Objects)
{
    /// <summary>The number of blobs that the restored objects need but the network lacks, or null if there are none.</summary>
    public long? LostBlobs { get; init; }
}

/// <summary>The response to <c>GET /_walrus/restore</c>: the number of rows that a restore has loaded so far.</summary>
internal sealed record S3RestoreBody(long Rows);

/// <summary>The body of <c>POST /_walrus/restore-locked</c>. <c>OldKey</c> is the seed of the key that locked the versions.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record S3LockedRestoreOrder(byte[]? OldKey = null, DateTimeOffset? Before = null, bool DiscardsSnapshot = false);

/// <summary>The response to <c>POST /_walrus/restore-locked</c>. The lists are truncated to 100 lines.</summary>
/// <param name="Buckets">The number of buckets with restored versions.</param>
/// <param name="Versions">The number of versions that can be read again.</param>
/// <param name="Unpaid">The number of restored versions that the account has not yet registered and recorded again.</param>
/// <param name="UnpaidReason">The reason why the first of these versions is unpaid.</param>
/// <param name="Forgeries">The number of records that were ignored because they are invalid or contradict an earlier record.</param>
/// <param name="FirstForgery">The time at which the first ignored record was certified.</param>
/// <param name="Renamed">The versions that got a new id.</param>
/// <param name="Failed">The number of versions and quilts that could not be restored or read.</param>
/// <param name="Failures">The name and the cause of each failure.</param>
internal sealed record S3LockedRestoreBody(
    long Buckets, long Versions, long Unpaid, string? UnpaidReason, long Forgeries, DateTimeOffset? FirstForgery, string[] Renamed,
    long Failed, string[] Failures);

/// <summary>
/// The response to <c>GET /bucket/key?walrus-receipt</c>. <c>Blobs</c> contain the version's bytes, and <c>Records</c> contain its name.
/// Each has a BCS-encoded availability proof, and the proofs must be verified in order.
/// </summary>
internal sealed record S3ReceiptBody(
    int Format, string Bucket, string Key, string VersionId, long Size, string ETag, DateTimeOffset RetainUntil, string[] Blobs,
    string[] Records, byte[][] Proofs)
{
    public const int CurrentFormat = 1, MaxBytes = 256 << 20;
}

/// <summary>
/// An item in the response to <c>GET /_walrus/extents</c>. <c>Bytes</c> has the stored bytes, or is null if the network cannot deliver
/// them.
/// </summary>
internal sealed record S3ExtentBody(long Id, byte[]? Bytes)
{
    /// <summary>The maximum number of extents and of bytes in one request.</summary>
    public const int MaxCount = 500, MaxBytes = 32 << 20;
}

/// <summary>The location of a file for <c>GET /_walrus/blobs/ID</c>: a whole blob, columns of a quilt, or an offset in a pack.</summary>
internal sealed record S3BlobPlace(BlobId Blob, long Size, long? FirstColumn, long? EndColumn, long? Offset = null);

/// <summary>A key, or one of its open uploads, whose bytes are lost or at risk.</summary>
internal sealed record S3FindingBody(
    string Bucket, string Key, string? UploadId, bool IsLost, string? BlobId, string Reason, string? VersionId = null);

/// <summary>
/// One line of the response to <c>GET /_walrus/verify</c>: the number of keys checked, and the keys that are lost or at risk.
/// <c>Warnings</c> refer to a bucket's policy.
/// </summary>
internal sealed record S3VerifiedBody(long Keys, S3FindingBody[] Findings, bool IsComplete = false, string[]? Warnings = null)
{
    /// <summary>The lowest value that a client may pass as <c>read-rate</c>, in bytes per second.</summary>
    public const long MinReadRate = 64 << 10;

    /// <summary>The number of bytes read so far, or null if the check does not read content.</summary>
    public long? ReadBytes { get; init; }

    /// <summary>
    /// The estimated total number of bytes to read. It appears only in the first line of the streamed response, and only if the check reads
    /// the objects' content.
    /// </summary>
    public long? TotalBytes { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(S3KeyBody[]))]
[JsonSerializable(typeof(S3KeyOrder))]
[JsonSerializable(typeof(S3StatusBody))]
[JsonSerializable(typeof(S3SizeBody))]
[JsonSerializable(typeof(S3EventCountBody))]
[JsonSerializable(typeof(S3PlacementBody))]
[JsonSerializable(typeof(S3SnapshotBody))]
[JsonSerializable(typeof(S3RestoreBody))]
[JsonSerializable(typeof(S3KeyChange))]
[JsonSerializable(typeof(S3LockedRestoreOrder))]
[JsonSerializable(typeof(S3LockedRestoreBody))]
[JsonSerializable(typeof(S3OutlivedBody))]
[JsonSerializable(typeof(S3RewindOrder))]
[JsonSerializable(typeof(S3RewindBody))]
[JsonSerializable(typeof(S3ReceiptBody))]
[JsonSerializable(typeof(S3ExtentBody[]))]
[JsonSerializable(typeof(S3VerifiedBody))]
[JsonSerializable(typeof(S3RunBody))]
[JsonSerializable(typeof(S3CertifiedBody[]))]
[JsonSerializable(typeof(S3FindingBody[]))]
internal sealed partial class S3Json : JsonSerializerContext;
