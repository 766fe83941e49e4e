using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Slivers;

/// <summary>
/// The symbols of one row (a primary sliver) or one column (a secondary sliver) of a blob's message matrix. The untagged wire format,
/// <c>SliverData</c>, omits the axis, which must be known from the context. The tagged format includes it. This type is immutable.
/// </summary>
internal sealed class Sliver
{
    private const int TrailerLength = 2 * sizeof(ushort);

    /// <summary>Creates a sliver without copying the data.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The symbol size is not positive.</exception>
    public Sliver(Axis axis, SliverIndex index, int symbolSize, ReadOnlyMemory<byte> data)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(symbolSize);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(symbolSize, ushort.MaxValue);
        Axis = axis;
        Index = index;
        SymbolSize = symbolSize;
        Data = data;
    }

    /// <summary>Whether the sliver is a row (primary) or a column (secondary).</summary>
    public Axis Axis { get; }

    /// <summary>The index of the row or column.</summary>
    public SliverIndex Index { get; }

    /// <summary>The size of one symbol in bytes.</summary>
    public int SymbolSize { get; }

    /// <summary>The concatenated symbols.</summary>
    public ReadOnlyMemory<byte> Data { get; }

    /// <summary>Returns the length in bytes of the untagged form of a sliver with the given data length.</summary>
    public static int BcsLength(int dataLength) => UlebLength((uint)dataLength) + dataLength + TrailerLength;

    /// <summary>Returns the offset of the data within the untagged form of a sliver with the given data length.</summary>
    public static int DataOffset(int dataLength) => UlebLength((uint)dataLength);

    /// <summary>Returns the data length of a sliver whose untagged form has the given length.</summary>
    public static int DataLength(int bcsLength)
    {
        int length = bcsLength - TrailerLength - 1;
        while (length > 0 && BcsLength(length) > bcsLength)
            length--;
        return length;
    }

    /// <summary>Appends the untagged form, which consists of the data, the symbol size and the index.</summary>
    public void Write(BcsWriter writer)
    {
        writer.Bytes(Data.Span);
        writer.U16((ushort)SymbolSize);
        writer.U16(Index.Value);
    }

    /// <summary>Appends the axis and the untagged form.</summary>
    public void WriteTagged(BcsWriter writer)
    {
        AxisFormat.Write(writer, Axis);
        Write(writer);
    }

    /// <summary>Serializes the sliver in the untagged form.</summary>
    public byte[] ToBytes()
    {
        BcsWriter writer = new(BcsLength(Data.Length));
        Write(writer);
        return writer.ToArray();
    }

    /// <summary>Reads the untagged form and copies the data.</summary>
    /// <exception cref="BcsException">The bytes are not canonical, or the symbol size is 0.</exception>
    public static Sliver Read(ref BcsReader reader, Axis axis)
    {
        byte[] data = reader.Bytes().ToArray();
        return new Sliver(axis, data, ref reader);
    }

    /// <summary>Reads the tagged form and copies the data.</summary>
    /// <exception cref="BcsException">The bytes are not canonical, the axis is unknown, or the symbol size is 0.</exception>
    public static Sliver ReadTagged(ref BcsReader reader)
    {
        Axis axis = AxisFormat.Read(ref reader);
        return Read(ref reader, axis);
    }

    /// <summary>Parses the untagged form without copying the data. The sliver must occupy all of <paramref name="bytes"/>.</summary>
    /// <exception cref="BcsException">The input is truncated, is not canonical, has trailing bytes, or has a symbol size of 0.</exception>
    public static Sliver FromBytes(ReadOnlyMemory<byte> bytes, Axis axis)
    {
        BcsReader reader = new(bytes.Span);
        int length = reader.Bytes().Length;
        Sliver sliver = new(axis, bytes.Slice(reader.Position - length, length), ref reader);
        reader.End();
        return sliver;
    }

    private Sliver(Axis axis, ReadOnlyMemory<byte> data, ref BcsReader reader)
    {
        Axis = axis;
        Data = data;
        SymbolSize = reader.U16();
        if (SymbolSize == 0)
            throw new BcsException("The symbol size of a sliver is 0.");
        Index = new SliverIndex(reader.U16());
    }

    private static int UlebLength(uint value) => value == 0 ? 1 : (System.Numerics.BitOperations.Log2(value) + 7) / 7;
}
