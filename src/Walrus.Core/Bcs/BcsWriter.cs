using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Bcs;

/// <summary>Appends values in Binary Canonical Serialization to a growing buffer.</summary>
public sealed class BcsWriter
{
    private readonly ArrayBufferWriter<byte> _buffer;

    /// <summary>Creates a writer with an initial buffer of <paramref name="capacity"/> bytes.</summary>
    public BcsWriter(int capacity = 256) => _buffer = new ArrayBufferWriter<byte>(capacity);

    /// <summary>The bytes that have been written so far.</summary>
    public ReadOnlyMemory<byte> Written => _buffer.WrittenMemory;

    /// <summary>Returns a copy of the bytes that have been written so far.</summary>
    public byte[] ToArray() => _buffer.WrittenSpan.ToArray();

    /// <summary>Discards the written bytes but keeps the buffer, so that the writer can be reused.</summary>
    public void Clear() => _buffer.ResetWrittenCount();

    /// <summary>Writes a Boolean as one byte, 1 or 0.</summary>
    public void Bool(bool value) => U8(value ? (byte)1 : (byte)0);

    /// <summary>Writes one byte.</summary>
    public void U8(byte value)
    {
        _buffer.GetSpan(1)[0] = value;
        _buffer.Advance(1);
    }

    /// <summary>Writes a little-endian 16-bit unsigned integer.</summary>
    public void U16(ushort value)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(_buffer.GetSpan(2), value);
        _buffer.Advance(2);
    }

    /// <summary>Writes a little-endian 32-bit unsigned integer.</summary>
    public void U32(uint value)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(_buffer.GetSpan(4), value);
        _buffer.Advance(4);
    }

    /// <summary>Writes a little-endian 64-bit unsigned integer.</summary>
    public void U64(ulong value)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(_buffer.GetSpan(8), value);
        _buffer.Advance(8);
    }

    /// <summary>Writes a length or variant index in the shortest ULEB128 form.</summary>
    public void Uleb(uint value)
    {
        while (value >= 0x80)
        {
            U8((byte)(value | 0x80));
            value >>= 7;
        }

        U8((byte)value);
    }

    /// <summary>Writes the bytes of a fixed-size field, without a length prefix.</summary>
    public void Fixed(ReadOnlySpan<byte> bytes) => _buffer.Write(bytes);

    /// <summary>Writes a 32-byte value, without a length prefix.</summary>
    public void Bytes32(Bytes32 value)
    {
        value.CopyTo(_buffer.GetSpan(32));
        _buffer.Advance(32);
    }

    /// <summary>Writes a length-prefixed byte sequence.</summary>
    public void Bytes(ReadOnlySpan<byte> bytes)
    {
        Uleb((uint)bytes.Length);
        Fixed(bytes);
    }

    /// <summary>Writes a string as UTF-8, prefixed with its length in bytes.</summary>
    public void String(string value) => Bytes(System.Text.Encoding.UTF8.GetBytes(value));

    /// <summary>Writes a value of a type that implements its own BCS encoding.</summary>
    public void Value<T>(T value) where T : IBcs<T> => value.Write(this);

    /// <summary>Writes the number of elements, followed by each element.</summary>
    public void Vector<T>(IReadOnlyCollection<T> values, Action<BcsWriter, T> write)
    {
        Uleb((uint)values.Count);
        foreach (T value in values)
            write(this, value);
    }

    /// <summary>Writes the number of elements, followed by each element.</summary>
    public void Vector<T>(IReadOnlyCollection<T> values) where T : IBcs<T> => Vector(values, static (w, v) => v.Write(w));

    /// <summary>
    /// Writes the number of elements, followed by each element. This overload avoids boxing the array and its enumerator.
    /// </summary>
    public void Vector<T>(ImmutableArray<T> values) where T : IBcs<T>
    {
        Uleb((uint)values.Length);
        foreach (T value in values)
            value.Write(this);
    }

    /// <summary>Writes an optional value: 0 if it is absent, or 1 followed by the value.</summary>
    public void Option<T>(T? value, Action<BcsWriter, T> write) where T : struct
    {
        Bool(value.HasValue);
        if (value is { } present)
            write(this, present);
    }
}
