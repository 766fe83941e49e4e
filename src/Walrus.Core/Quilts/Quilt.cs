using System.Runtime.InteropServices;
using Walrus.Core.Encoding;
using Walrus.Core.Parameters;

namespace Walrus.Core.Quilts;

/// <summary>
/// Packs files into one blob so that each file can be read separately. A quilt is an ordinary blob source, so encode it to get its blob id.
/// Small quilts are assembled in memory, and large quilts read their files on demand.
/// </summary>
internal sealed class Quilt : IBlobSource
{
    /// <summary>
    /// The maximum size in bytes of a quilt that is assembled in memory. This is faster than reading short symbols one at a time.
    /// </summary>
    public const long MaxInMemory = 16L << 20;

    private readonly IBlobSource _blob;
    private readonly QuiltGeometry _geometry;

    private Quilt(QuiltGeometry geometry, QuiltIndex index, IBlobSource blob)
    {
        _geometry = geometry;
        _blob = blob;
        Index = index;
    }

    /// <summary>The patches and their positions.</summary>
    public QuiltIndex Index { get; }

    /// <summary>The size of a symbol in bytes.</summary>
    public int SymbolSize => _geometry.SymbolSize;

    /// <inheritdoc/>
    public long Length => _geometry.Length;

    /// <summary>
    /// Packs files into a quilt. The inputs can be in any order, because patches are sorted by the bytes of their identifiers.
    /// </summary>
    /// <exception cref="QuiltRefusedException">The files cannot be packed. The exception gives the reason.</exception>
    public static Quilt Build(RedStuffParameters parameters, IEnumerable<QuiltInput> inputs) => Build(parameters, inputs, MaxInMemory);

    internal static Quilt Build(RedStuffParameters parameters, IEnumerable<QuiltInput> inputs, long maxInMemory)
    {
        QuiltInput[] sorted = Sort(inputs);
        ColumnStream[] patches = [.. sorted.Select(input => new ColumnStream(QuiltPatchFormat.Prefix(input), input.Contents))];
        // Each index entry stores the patch's end column in a fixed-size field, so the index size is known before the patches are placed.
        int indexSize = QuiltIndexFormat.ToBytes([.. sorted.Select(input => new QuiltPatch(input.Identifier, input.Tags, default))]).Length;
        QuiltGeometry geometry =
            new(parameters, QuiltPacking.SymbolSize(parameters, indexSize, [.. patches.Select(patch => patch.Length)]));
        QuiltIndex index = Place(geometry, indexSize, sorted, patches);
        ColumnStream indexStream = new(QuiltIndexFormat.ToBytes(index.Patches), contents: null);
        ColumnReader columns = new(
            geometry,
            [(indexStream, geometry.ColumnsFrom(0, indexSize)), .. patches.Zip(index.Patches, (stream, patch) => (stream, patch.Columns))]);
        return new Quilt(geometry, index, geometry.Length <= maxInMemory ? Copy(columns) : columns);
    }

    /// <inheritdoc/>
    public void Read(long offset, Span<byte> destination) => _blob.Read(offset, destination);

    private static QuiltInput[] Sort(IEnumerable<QuiltInput> inputs)
    {
        QuiltInput[] sorted = [.. inputs];
        byte[][] identifiers = [.. sorted.Select(input => QuiltIdentifier.RequireBytes(input.Identifier))];
        Array.Sort(identifiers, sorted, Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right)));
        for (int i = 1; i < sorted.Length; i++)
        {
            if (identifiers[i - 1].AsSpan().SequenceEqual(identifiers[i]))
                throw new QuiltRefusedException(QuiltRefusal.DuplicateIdentifier, $"Two patches are called '{sorted[i].Identifier}'.");
        }

        return sorted;
    }

    private static QuiltIndex Place(QuiltGeometry geometry, int indexSize, QuiltInput[] inputs, ColumnStream[] streams)
    {
        QuiltPatch[] patches = new QuiltPatch[inputs.Length];
        int start = geometry.ColumnsFor(indexSize);
        for (int i = 0; i < patches.Length; i++)
        {
            QuiltColumns columns = geometry.ColumnsFrom(start, streams[i].Length);
            patches[i] = new QuiltPatch(inputs[i].Identifier, inputs[i].Tags, columns);
            start = columns.End.Value;
        }

        return new QuiltIndex(ImmutableCollectionsMarshal.AsImmutableArray(patches));
    }

    private static MemoryBlobSource Copy(ColumnReader columns)
    {
        byte[] bytes = new byte[columns.Length];
        columns.Read(0, bytes);
        return new MemoryBlobSource(bytes);
    }
}

/// <summary>
/// Validates the identifiers of new patches (data plane 12.4). Readers accept any valid Unicode, because not every packer enforces these
/// rules.
/// </summary>
internal static class QuiltIdentifier
{
    /// <summary>The maximum length of an identifier in UTF-8 bytes.</summary>
    public const int MaxBytes = 65_531;

    /// <summary>Validates an identifier and returns its UTF-8 bytes, by which patches are sorted.</summary>
    /// <exception cref="QuiltRefusedException">The identifier is not valid for a new patch.</exception>
    public static byte[] RequireBytes(string identifier)
    {
        if (identifier.Length == 0)
            throw Refuse("An identifier is empty");
        byte[] bytes = UnicodeText.TryGetBytes(identifier) ?? throw Refuse("An identifier is not valid Unicode");
        if (bytes.Length > MaxBytes)
            throw Refuse($"An identifier has {bytes.Length} bytes, more than {MaxBytes}");
        if (identifier.Any(char.IsControl))
            throw Refuse("An identifier has control characters");
        return char.IsWhiteSpace(identifier[^1]) ? throw Refuse($"The identifier '{identifier}' ends in white space") : bytes;
    }

    private static QuiltRefusedException Refuse(string reason) => new(QuiltRefusal.InvalidIdentifier, $"{reason}.");
}
