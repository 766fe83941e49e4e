using Walrus.Core.Parameters;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>Decides how large blobs should be and which files share one, and computes what they cost.</summary>
internal sealed class BlobSizes
{
    public const long UnitBytes = 1 << 20;

    // A file in a quilt starts with a header and its name.
    private const int FileOverhead = 32;

    // Enough for a snapshot that contains only the column names and the rows of a few buckets.
    private const int SmallSnapshotBytes = 2048;

    // Up to this size, the columns of a blob are short enough for a node to read a range from all of them with one seek.
    private const long ColumnExtentBytes = (12 << 20) - FrameCipher.FrameBytes;

    private readonly long _fullExtentBytes;

    public BlobSizes(LedgerFounding founding)
    {
        Parameters = new RedStuffParameters(founding.Genesis.Shards);

        // Small blobs need less memory, and less decoding when nodes are gone. This size keeps their metadata near 5 % of their cost.
        long frames = Math.Clamp(20 * MetadataCost(BucketEncoding.Full), 24 << 20, 256 << 20) / FrameCipher.FrameBytes;
        _fullExtentBytes = Math.Min(frames, Parameters.MaxBlobSize / FrameCipher.SealedFrameBytes) * FrameCipher.FrameBytes;
    }

    public RedStuffParameters Parameters { get; }

    /// <summary>The maximum number of files in a quilt. One column is reserved for the index.</summary>
    public int FilesPerQuilt => Parameters.SecondarySymbols - 1;

    /// <summary>The capacity that a small snapshot takes. A blob whose files have moved is deleted only after a snapshot.</summary>
    public long SnapshotRoom => EncodedLength(SmallSnapshotBytes, BucketEncoding.Full) * 17 / 16;

    /// <summary>The maximum encoded size of a new blob.</summary>
    public long LargestBlob => EncodedLength(_fullExtentBytes, BucketEncoding.Full);

    /// <summary>Returns the maximum number of plaintext bytes in one new blob.</summary>
    public long ExtentBytes(BucketEncoding encoding) =>
        encoding != BucketEncoding.Full ? Math.Min(_fullExtentBytes, ColumnExtentBytes) : _fullExtentBytes;

    /// <summary>Returns the number of content bytes that cost as much as a blob's metadata.</summary>
    public long MetadataCost(BucketEncoding encoding) =>
        (long)(EncodedLength(0, encoding) / encoding switch { BucketEncoding.Compact => 1.5, BucketEncoding.Balanced => 2.1, _ => 4.5 });

    /// <summary>Returns the size below which a blob is worth merging. The slivers of a larger blob are over 75 % of its charge.</summary>
    public long SmallBytes(BucketEncoding encoding) => Math.Min(MetadataCost(encoding) * 7 / 2, ExtentBytes(encoding) / 2);

    public long EncodedLength(long length, BucketEncoding encoding) => Parameters.EncodedLength(length, encoding.ToType());

    /// <summary>Returns the total encoded size of content that is split into blobs of the given size.</summary>
    public long EncodedTotal(long length, long blobBytes, BucketEncoding encoding)
    {
        long whole = Math.Max(length - 1, 0) / blobBytes;
        return whole * EncodedLength(blobBytes, encoding) + EncodedLength(length - whole * blobBytes, encoding);
    }

    /// <summary>Returns the size of the slivers of some content, without any metadata.</summary>
    public long SliverBytes(long contentBytes, BucketEncoding encoding) =>
        (long)(contentBytes * SpaceMeter.ExpansionOf(Parameters, encoding.ToType()));

    public long ContentBytes(long sliverBytes, BucketEncoding encoding) =>
        (long)(sliverBytes / SpaceMeter.ExpansionOf(Parameters, encoding.ToType()));

    /// <summary>Estimates the disk space of some blobs. Their metadata is charged for each shard, but each node stores it once.</summary>
    public long DiskBytes(long contentBytes, long blobs, BucketEncoding encoding, int nodes)
    {
        long metadata = EncodedLength(0, encoding) / Parameters.Shards;
        return SliverBytes(contentBytes, encoding) + blobs * nodes * metadata;
    }

    /// <summary>Returns the number of storage units that a body of the given length needs.</summary>
    public long UnitsFor(long length, BucketEncoding encoding = BucketEncoding.Full)
    {
        (long blobs, long rest) = Math.DivRem(length, ExtentBytes(encoding));
        return blobs * UnitsOfBlob(ExtentBytes(encoding), encoding) + UnitsOfBlob(rest, encoding);
    }

    public long UnitsOfBlob(long length, BucketEncoding encoding = BucketEncoding.Full) =>
        RedStuffParameters.StorageUnits(EncodedLength(length, encoding));

    /// <summary>Splits files, in order, into groups that each form a pack, or a quilt with little padding.</summary>
    public IEnumerable<List<T>> Group<T>(IEnumerable<T> files, Func<T, long> lengthOf, StorePlan plan, long maxBytes)
    {
        (List<T> group, long bytes) = ([], 0);
        foreach (T file in files)
        {
            bytes += lengthOf(file);
            bool fits = bytes <= maxBytes && (plan.MakesPack || FitsOneQuilt([.. group.Append(file).Select(lengthOf)]));
            if (group.Count > 0 && !fits)
            {
                yield return group;
                (group, bytes) = ([], lengthOf(file));
            }

            group.Add(file);
        }

        if (group.Count > 0)
            yield return group;
    }

    /// <summary>
    /// Whether the files fit in one quilt. Columns have equal length and are not shared, so a large file among small ones would inflate the
    /// quilt.
    /// </summary>
    public bool FitsOneQuilt(IReadOnlyCollection<long> lengths)
    {
        long bytes = lengths.Sum() + lengths.Count * FileOverhead;
        long column = Math.Min(2 * bytes + MetadataCost(BucketEncoding.Full), _fullExtentBytes) / Parameters.SecondarySymbols;
        return lengths.Sum(length => (length + FileOverhead + column - 1) / column) <= FilesPerQuilt;
    }
}
