using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;

namespace Walrus.Core.Quilts;

/// <summary>
/// Reads the index or individual patches of a quilt from only the columns that contain them. Each column is a secondary sliver. The caller
/// supplies verified slivers, and memory use is bounded by their size. This type is immutable.
/// </summary>
internal sealed class QuiltReader
{
    private readonly BlobId _quilt;
    private readonly QuiltGeometry _geometry;

    /// <summary>Creates a reader for a blob that may be a quilt.</summary>
    /// <exception cref="InvalidQuiltException">The blob's encoding or length is not valid for a quilt.</exception>
    public QuiltReader(VerifiedBlobMetadata metadata)
    {
        _quilt = metadata.BlobId;
        if (metadata.HasColumns)
            throw new InvalidQuiltException($"Blob {_quilt} is {metadata.EncodingType.ToName()}, and quilts need the RS2 encoding.");
        _geometry = new QuiltGeometry(metadata.Parameters, metadata.SymbolSize);
        if (metadata.UnencodedLength != _geometry.Length)
            throw new InvalidQuiltException(
                $"Blob {_quilt} is not a quilt: it has {metadata.UnencodedLength} bytes, which do not fill its columns.");
    }

    /// <summary>Returns the number of columns that the index occupies, based on the length that is stored in the first column.</summary>
    /// <param name="first">Secondary sliver 0.</param>
    /// <exception cref="ArgumentException">The sliver is not secondary sliver 0.</exception>
    /// <exception cref="InvalidQuiltException">The blob is not a quilt of version 1.</exception>
    public int CountIndexColumns(Sliver first)
    {
        RequireColumn(first, 0);
        return _geometry.ColumnsFor(QuiltIndexFormat.SizeFrom(first.Data.Span, _geometry));
    }

    /// <summary>Reads the index.</summary>
    /// <param name="columns">
    /// Consecutive secondary slivers, starting at 0. At least <see cref="CountIndexColumns"/> slivers are required.
    /// </param>
    /// <exception cref="ArgumentException">The slivers are not the expected ones, or there are too few.</exception>
    /// <exception cref="InvalidQuiltException">The blob is not a quilt of version 1, or its index is damaged.</exception>
    public QuiltIndex ReadIndex(IReadOnlyList<Sliver> columns)
    {
        SliverStream stream = Join(columns, 0);
        if (columns.Count == 0)
            throw new ArgumentException("The first column is missing.", nameof(columns));
        int size = QuiltIndexFormat.SizeFrom(columns[0].Data.Span, _geometry);
        if (size > stream.Length)
            throw new ArgumentException($"The index takes {_geometry.ColumnsFor(size)} columns, not {columns.Count}.", nameof(columns));
        byte[] bytes = new byte[size];
        stream.Read(0, bytes);
        return new QuiltIndex(QuiltIndexFormat.Read(bytes, _geometry));
    }

    /// <summary>Reads a patch.</summary>
    /// <param name="columns">The patch's position in the quilt.</param>
    /// <param name="slivers">The secondary slivers that hold these columns, in order.</param>
    /// <exception cref="ArgumentException">The slivers are not the expected ones, or there are too few.</exception>
    /// <exception cref="InvalidQuiltException">There is no patch in these columns.</exception>
    public QuiltPatchData ReadPatch(QuiltColumns columns, IReadOnlyList<Sliver> slivers)
    {
        RequirePlace(columns);
        if (slivers.Count != columns.Count)
            throw new ArgumentException($"The columns {columns} are {columns.Count} slivers, not {slivers.Count}.", nameof(slivers));
        return QuiltPatchFormat.Read(Join(slivers, columns.Start.Value));
    }

    /// <summary>Reads the header of a patch from its first columns.</summary>
    /// <param name="columns">The patch's position in the quilt.</param>
    /// <param name="slivers">
    /// Consecutive secondary slivers, starting at the patch's first column. Pass either all of the patch's slivers, or enough for
    /// <see cref="HasHead"/> to return true.
    /// </param>
    /// <exception cref="ArgumentException">The slivers are not the expected ones, or there are too few.</exception>
    /// <exception cref="InvalidQuiltException">There is no patch in these columns.</exception>
    public QuiltPatchHead ReadHead(QuiltColumns columns, IReadOnlyList<Sliver> slivers)
    {
        RequirePlace(columns);
        SliverStream stream = Join(slivers, columns.Start.Value);
        if (slivers.Count != columns.Count && (slivers.Count > columns.Count || !QuiltPatchFormat.HasHead(stream)))
            throw new ArgumentException($"The beginning of the columns {columns} is not in {slivers.Count} slivers.", nameof(slivers));
        return QuiltPatchFormat.ReadHead(stream, (long)columns.Count * _geometry.ColumnSize);
    }

    /// <summary>Whether these slivers contain a patch's whole header. <see cref="QuiltPatchHead.MaxBytes"/> are always enough.</summary>
    /// <param name="columns">The patch's position in the quilt.</param>
    /// <param name="slivers">Consecutive secondary slivers, starting at the patch's first column.</param>
    /// <exception cref="ArgumentException">The slivers are not the expected ones.</exception>
    public bool HasHead(QuiltColumns columns, IReadOnlyList<Sliver> slivers) =>
        QuiltPatchFormat.HasHead(Join(slivers, columns.Start.Value));

    /// <summary>Throws if these columns are not a valid range for a patch. Call this before fetching any slivers.</summary>
    /// <exception cref="InvalidQuiltException">The columns cannot contain a patch.</exception>
    public void RequirePlace(QuiltColumns columns)
    {
        if (columns.Count <= 0 || columns.Start.Value == 0 || columns.End.Value > _geometry.Columns)
            throw new InvalidQuiltException($"Quilt {_quilt} has no patch in the columns {columns}.");
    }

    /// <summary>Extracts one column from the whole blob, for callers that already have the blob.</summary>
    /// <exception cref="ArgumentException">The blob has the wrong length, or the column is out of range.</exception>
    public Sliver ReadColumn(IBlobSource blob, SliverIndex column)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(column.Value, _geometry.Columns, nameof(column));
        if (blob.Length != _geometry.Length)
            throw new ArgumentException($"The quilt has {_geometry.Length} bytes, not {blob.Length}.", nameof(blob));
        byte[] data = new byte[_geometry.ColumnSize];
        for (int row = 0; row < _geometry.Rows; row++)
        {
            long offset = (long)row * _geometry.RowSize + (long)column.Value * _geometry.SymbolSize;
            blob.Read(offset, data.AsSpan(row * _geometry.SymbolSize, _geometry.SymbolSize));
        }

        return new Sliver(Axis.Secondary, column, _geometry.SymbolSize, data);
    }

    private SliverStream Join(IReadOnlyList<Sliver> slivers, int start)
    {
        for (int i = 0; i < slivers.Count; i++)
            RequireColumn(slivers[i], start + i);
        return new SliverStream([.. slivers], _geometry.ColumnSize);
    }

    private void RequireColumn(Sliver sliver, int column)
    {
        if (sliver.Axis != Axis.Secondary || sliver.Index.Value != column || sliver.Data.Length != _geometry.ColumnSize)
            throw new ArgumentException(
                $"Secondary sliver {column} is expected, not {sliver.Axis} sliver {sliver.Index} of {sliver.Data.Length} bytes.");
    }
}

/// <summary>Presents the concatenated data of slivers that all have the same length.</summary>
internal sealed class SliverStream(Sliver[] slivers, int sliverLength) : IBlobSource
{
    /// <inheritdoc/>
    public long Length => (long)slivers.Length * sliverLength;

    /// <inheritdoc/>
    public void Read(long offset, Span<byte> destination)
    {
        BlobRange.Require(offset, destination.Length, Length);
        while (!destination.IsEmpty)
        {
            ReadOnlySpan<byte> rest = slivers[offset / sliverLength].Data.Span[(int)(offset % sliverLength)..];
            int count = Math.Min(rest.Length, destination.Length);
            rest[..count].CopyTo(destination);
            destination = destination[count..];
            offset += count;
        }
    }
}
