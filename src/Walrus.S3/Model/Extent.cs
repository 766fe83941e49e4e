using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;

namespace Walrus.S3.Model;

/// <summary>Receives the next bytes of a body. The memory is valid until the task completes.</summary>
internal delegate ValueTask ByteSink(ReadOnlyMemory<byte> bytes);

/// <summary>A range of an extent's plaintext. An object is a list of segments.</summary>
internal readonly record struct Segment(long Extent, long Offset, long Length);

/// <summary>A whole blob, or with <c>Columns</c> one file of a quilt. <c>Object</c> is the blob object that pays for it.</summary>
internal sealed record BlobLocation(BlobId Blob, ObjectId Object, QuiltColumns? Columns, long EndEpoch)
{
    /// <summary>The position of the file in a pack, which is a blob of concatenated files. It is null in any other blob.</summary>
    public long? Offset { get; init; }

    public bool IsWholeBlob => Columns is null && Offset is null;

    /// <summary>The file's first column in a quilt, or its offset in a pack. Only a file in a quilt also has an end.</summary>
    public long? Start => Offset ?? Columns?.Start.Value;

    /// <summary>Returns the location of a file in this blob from the two numbers that the catalog stores.</summary>
    public BlobLocation At(long? start, long? endColumn) => (start, endColumn) is ({ } first, { } end)
        ? this with { Columns = new QuiltColumns(new SliverIndex((int)first), new SliverIndex((int)end)) }
        : this with { Offset = start };
}

/// <summary>
/// An immutable run of stored bytes. It can move from <c>Data</c> in its row to a blob, and from one blob to another. The length includes
/// the authentication tags. Unencrypted extents have no key. A small locked file keeps its <c>Data</c> as a spare copy if a
/// working disk lacked its blob at the time of the move.
/// </summary>
internal sealed record Extent(long Id, long Length, byte[]? SealedKey, byte[]? Data, BlobLocation? Location);

/// <summary>The location of a file in a newly certified blob. <c>BlobBytes</c> is the total size of all files in that blob.</summary>
internal sealed record Placement(BlobLocation Location, long Units, long BlobBytes)
{
    /// <summary>The first epoch after all locks on a permanent blob have expired, or null for a deletable blob.</summary>
    public long? LockedEpoch { get; init; }

    public BucketEncoding Encoding { get; init; }

    /// <summary>Whether maintenance may merge this small blob with others. Backups hold or copy such a blob.</summary>
    public bool IsMergeable { get; init; }

    /// <summary>The maximum number of times that any of the blob's bytes has been merged.</summary>
    public int Merges { get; init; }

    public Placement At(QuiltColumns? columns) => this with { Location = Location with { Columns = columns } };
}

/// <summary>An extent that is not in the catalog yet. It has either data or a placement.</summary>
internal sealed record NewExtent(Extent Extent, long PlainLength, Placement? Placement);

/// <summary>The bytes of a new part: extents that an upload has stored, or segments that a copy shares with its source.</summary>
internal sealed record NewContent(IReadOnlyList<NewExtent> Stored, IReadOnlyList<Segment> Shared)
{
    /// <summary>The id of the bucket that has the source of a copy.</summary>
    public long? SourceBucket { get; init; }
}
