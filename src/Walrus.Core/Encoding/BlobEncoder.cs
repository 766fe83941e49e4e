using Walrus.Core.Compact;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;

namespace Walrus.Core.Encoding;

/// <summary>
/// Encodes a blob into slivers, and computes their Merkle roots and the blob id. Every byte of the blob is read at most twice. Memory use
/// stays below about 300 MB plus a few megabytes per thread, regardless of the blob's size. This type is immutable and thread-safe.
/// </summary>
/// <param name="parameters">The network's parameters.</param>
internal sealed class BlobEncoder(RedStuffParameters parameters)
{
    /// <summary>The network's parameters.</summary>
    public RedStuffParameters Parameters => parameters;

    /// <summary>The encoding, which is RS2 by default. A compact or balanced blob has only primary slivers, its columns.</summary>
    public EncodingType EncodingType
    {
        get;
        init => field = Enum.IsDefined(value) ? value : throw new ArgumentOutOfRangeException(nameof(value), value, "Unknown encoding.");
    } = EncodingType.RS2;

    /// <summary>
    /// The maximum number of bytes of parity columns to keep in memory while computing metadata. A lower limit causes the blob to be read
    /// in smaller pieces.
    /// </summary>
    public long MaxParity { get; init; } = Slab.MaxParity;

    /// <summary>Computes the blob's metadata and id without producing slivers.</summary>
    /// <exception cref="BlobTooLargeException">The blob exceeds the maximum size for this number of shards.</exception>
    /// <exception cref="OperationCanceledException">The operation was cancelled.</exception>
    public VerifiedBlobMetadata ComputeMetadata(IBlobSource source, EncodingOptions? options = null)
    {
        if (EncodingType.HasColumns())
            return EncodeColumns(source, pairs: null, sink: null, options);
        BlobMatrix matrix = new(parameters, source);
        return EncodeAndHash(matrix, SliverOutput.None(matrix), options ?? EncodingOptions.Default);
    }

    /// <summary>Encodes the blob, writes all of its slivers to <paramref name="sink"/>, and returns its metadata.</summary>
    /// <exception cref="BlobTooLargeException">The blob exceeds the maximum size for this number of shards.</exception>
    /// <exception cref="OperationCanceledException">The operation was cancelled.</exception>
    public VerifiedBlobMetadata Encode(IBlobSource source, ISliverSink sink, EncodingOptions? options = null)
    {
        if (EncodingType.HasColumns())
            return EncodeColumns(source, pairs: null, sink, options);
        BlobMatrix matrix = new(parameters, source);
        return EncodeAndHash(matrix, SliverOutput.All(matrix, sink), options ?? EncodingOptions.Default);
    }

    /// <summary>
    /// Writes the slivers of the selected pairs to <paramref name="sink"/>. Nothing is hashed, and little memory is used outside the sink.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">A pair index is out of range.</exception>
    /// <exception cref="BlobTooLargeException">The blob exceeds the maximum size for this number of shards.</exception>
    /// <exception cref="OperationCanceledException">The operation was cancelled.</exception>
    public void EncodeSlivers(IBlobSource source, IEnumerable<SliverPairIndex> pairs, ISliverSink sink, EncodingOptions? options = null)
    {
        options ??= EncodingOptions.Default;
        if (EncodingType.HasColumns())
        {
            CompactGeometry geometry = new(parameters, source.Length, EncodingType);
            CompactEncoding.Run(geometry, source, SliverOutput.OfColumns(parameters, geometry.ColumnLength, pairs, sink), null, options);
            return;
        }

        BlobMatrix matrix = new(parameters, source);
        SliverOutput output = SliverOutput.Of(matrix, pairs, sink);
        Run(
            matrix, Slab.Of(matrix, MaxParity), new RowPass(matrix, parity: null, output),
            new ColumnPass(matrix, parity: null, hashes: null, output), options);
    }

    /// <summary>Computes a column blob's metadata, and writes the columns of the given pairs, or all if that is null.</summary>
    internal VerifiedBlobMetadata EncodeColumns(
        IBlobSource source, IEnumerable<SliverPairIndex>? pairs, ISliverSink? sink, EncodingOptions? options)
    {
        options ??= EncodingOptions.Default;
        CompactGeometry geometry = new(parameters, source.Length, EncodingType);
        using CompactHashes hashes = new(geometry);
        CompactEncoding.Run(geometry, source, SliverOutput.OfColumns(parameters, geometry.ColumnLength, pairs, sink), hashes, options);
        return VerifiedBlobMetadata.FromEncoding(hashes.ToMetadata(options), parameters);
    }

    private VerifiedBlobMetadata EncodeAndHash(BlobMatrix matrix, SliverOutput output, EncodingOptions options)
    {
        Slab[] slabs = Slab.Of(matrix, MaxParity);
        // No separate buffer is needed if the parity columns can be read back from an in-memory sink.
        using ParityColumns? parity = ColumnPass.CanReadSlivers(matrix, output)
            ? null
            : new(matrix.Rows, parameters.MaxFaulty, slabs[0].Size);
        using ColumnHashes hashes = new(parameters, slabs.Length);
        Run(matrix, slabs, new RowPass(matrix, parity, output), new ColumnPass(matrix, parity, hashes, output), options);
        return VerifiedBlobMetadata.FromEncoding(hashes.ToMetadata(matrix.Length, options), parameters);
    }

    private static void Run(BlobMatrix matrix, Slab[] slabs, RowPass rows, ColumnPass columns, EncodingOptions options)
    {
        ProgressMeter? progress = ProgressMeter.For(options, matrix.Length, slabs.Length * (rows.Units + columns.Units));
        foreach (Slab slab in slabs)
        {
            rows.Run(slab, options, progress);
            columns.Run(slab, options, progress);
        }
    }
}
