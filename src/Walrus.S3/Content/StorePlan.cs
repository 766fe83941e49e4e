using Walrus.Core.Encoding;
using Walrus.Core.Metadata;
using Walrus.Core.Quilts;
using Walrus.Ledger.Blobs;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>The reason for a store, which decides how much room <see cref="StoreBudget"/> makes it leave.</summary>
internal enum StorePurpose
{
    Upload,

    /// <summary>A version that is already locked gets its permanent blobs and its record.</summary>
    Lock,

    /// <summary>Small files leave the database.</summary>
    Packing,

    /// <summary>Files must leave their blob, for example because it exposes a deleted public file.</summary>
    Purge,

    /// <summary>Files leave a blob so that the space of its deleted files is freed.</summary>
    Rewrite,

    Merge,

    Conversion,

    Snapshot,
}

/// <summary>Describes how files are stored.</summary>
internal sealed record StorePlan(StorePurpose Purpose, BucketEncoding Encoding = BucketEncoding.Full)
{
    /// <summary>The maximum number of times that merging rewrites a byte.</summary>
    public const int MaxMerges = 4;

    /// <summary>The epoch in which the files' locks end, which makes the blob permanent. Such a blob must be full.</summary>
    public long? LockedEpoch { get; init; }

    /// <summary>Whether all files are encrypted, so that no one can link to them by a blob id or a quilt patch id.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>Whether several files are concatenated into a pack. Otherwise they form a quilt, which must be full.</summary>
    public bool MakesPack { get => field || Encoding == BucketEncoding.Compact; init; }

    /// <summary>Whether a move takes more space than it frees, because the files become full or a backup holds their old blob.</summary>
    public bool Grows { get; init; }

    /// <summary>Whether the store can be postponed. A compact store then fails instead of falling back to a full blob.</summary>
    public bool CanWait => Purpose is StorePurpose.Rewrite or StorePurpose.Merge or StorePurpose.Conversion;

    /// <inheritdoc cref="Placement.Merges"/>
    public int Merges { get; init; }
}

/// <summary>A blob that is about to be stored. Unless its files are locked, it is deletable and has the maximum lifetime.</summary>
internal sealed record NewBlob(IBlobSource Source, StorePlan Plan)
{
    public QuiltInput[]? QuiltFiles { get; init; }

    public BlobAttributes Attributes { get; init; } = BlobAttributes.Empty;

    /// <summary>Whether more blobs follow. If so, this blob's slivers are freed before the next blob starts.</summary>
    public bool IsInSeries { get; init; }

    /// <summary>The metadata of a blob that is registered again. The source is then read only if some nodes lack the blob.</summary>
    public VerifiedBlobMetadata? Existing { get; init; }
}
