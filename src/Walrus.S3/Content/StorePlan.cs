using Walrus.Core.Encoding;
using Walrus.Core.Metadata;
using Walrus.Core.Quilts;
using Walrus.Ledger.Blobs;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>The reason for storing a blob. <see cref="StoreBudget"/> uses it to decide how much space must remain free.</summary>
internal enum StorePurpose
{
    Upload,

    /// <summary>Enforces a compliance-mode Object Lock, by storing the version's content and lock record in permanent blobs.</summary>
    Lock,

    /// <summary>Moves small files from the database to the network.</summary>
    Packing,

    /// <summary>Moves files out of a blob that must be deleted, for example because it exposes a deleted public file.</summary>
    Purge,

    /// <summary>Moves the remaining files out of a blob, to free the space of its deleted files.</summary>
    Rewrite,

    Merge,

    Conversion,

    Snapshot,

    /// <summary>Stores no blob, but writes a long row of the catalog again, to hide or to lock its object.</summary>
    Deletion,
}

/// <summary>Describes how files are stored.</summary>
internal sealed record StorePlan(StorePurpose Purpose, BucketEncoding Encoding = BucketEncoding.Full)
{
    /// <summary>The maximum number of times that merging rewrites a byte.</summary>
    public const int MaxMerges = 4;

    /// <summary>
    /// The epoch in which the files' locks end, which makes the blob permanent. A new blob must then be full, because a failed attempt in
    /// another encoding could not give up its registration.
    /// </summary>
    public long? LockedEpoch { get; init; }

    /// <summary>Whether all files are encrypted, so that no one can link to them by a blob id or a quilt patch id.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>Whether the files have just been encrypted with new random keys, so that nobody has seen their blob before.</summary>
    public bool HasNewKeys => Purpose == StorePurpose.Upload && IsEncrypted;

    /// <summary>Whether several files are concatenated into a pack. Otherwise they form a quilt, which must be full.</summary>
    public bool MakesPack { get => field || Encoding != BucketEncoding.Full; init; }

    /// <summary>
    /// Whether this maintenance write increases the used space. That happens when it converts files to a stronger encoding, or when the
    /// old blob must be kept for a backup.
    /// </summary>
    public bool Grows { get; init; }

    /// <summary>
    /// Whether the write can be retried later if its encoding is unavailable. Writes that cannot wait use the full encoding instead.
    /// </summary>
    public bool CanWait => Purpose is StorePurpose.Rewrite or StorePurpose.Merge or StorePurpose.Conversion;

    /// <summary>Whether the files were acknowledged earlier, and give up their old place once the new blob is stored.</summary>
    public bool IsMove { get; init; }

    /// <inheritdoc cref="Placement.Merges"/>
    public int Merges { get; init; }
}

/// <summary>
/// A blob that is about to be stored. It is normally deletable and has the maximum lifetime. Blobs for Object Lock are the exception.
/// </summary>
internal sealed record NewBlob(IBlobSource Source, StorePlan Plan)
{
    public QuiltInput[]? QuiltFiles { get; init; }

    public BlobAttributes Attributes { get; init; } = BlobAttributes.Empty;

    /// <summary>
    /// Whether this blob is part of an upload that has several blobs. If so, the memory for this blob's slivers is freed before work on the
    /// next blob starts.
    /// </summary>
    public bool IsInSeries { get; init; }

    /// <summary>
    /// The blob's metadata, if an existing blob is being registered again. In that case, <c>Source</c> is read only if some nodes lack the
    /// blob.
    /// </summary>
    public VerifiedBlobMetadata? Existing { get; init; }
}
