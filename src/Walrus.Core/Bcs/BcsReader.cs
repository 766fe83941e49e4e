using System.Buffers.Binary;
using System.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Bcs;

/// <summary>
/// Reads Binary Canonical Serialization (BCS) and rejects non-canonical input. Lengths are checked against the remaining input before
/// anything is allocated, so memory use is bounded by the size of the input even if it is malicious.
/// </summary>
public ref struct BcsReader
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);
    private readonly ReadOnlySpan<byte> _bytes;
    private int _position;

    /// <summary>Creates a reader that is positioned at the start of <paramref name="bytes"/>.</summary>
    public BcsReader(ReadOnlySpan<byte> bytes) => _bytes = bytes;

    /// <summary>The number of bytes that have been read.</summary>
    public readonly int Position => _position;

    /// <summary>The number of bytes that have not been read yet.</summary>
    public readonly int Remaining => _bytes.Length - _position;

    /// <summary>
    /// Returns the bytes read since <paramref name="position"/>, without copying. They are the canonical encoding of the values that were
    /// read.
    /// </summary>
    public readonly ReadOnlySpan<byte> Since(int position) => _bytes[position.._position];

    /// <summary>Throws if any bytes have not been read.</summary>
    public readonly void End()
    {
        if (Remaining != 0)
            throw new BcsException($"{Remaining} bytes follow the value.");
    }

    /// <summary>Reads a Boolean, which is one byte that must be 0 or 1.</summary>
    public bool Bool() => U8() switch
    {
        0 => false,
        1 => true,
        byte other => throw new BcsException($"{other} is not a boolean, at byte {_position - 1}."),
    };

    /// <summary>Reads one byte.</summary>
    public byte U8() => Fixed(1)[0];

    /// <summary>Reads a little-endian 16-bit unsigned integer.</summary>
    public ushort U16() => BinaryPrimitives.ReadUInt16LittleEndian(Fixed(2));

    /// <summary>Reads a little-endian 32-bit unsigned integer.</summary>
    public uint U32() => BinaryPrimitives.ReadUInt32LittleEndian(Fixed(4));

    /// <summary>Reads a little-endian 64-bit unsigned integer.</summary>
    public ulong U64() => BinaryPrimitives.ReadUInt64LittleEndian(Fixed(8));

    /// <summary>Reads a length or variant index, which must be in the shortest ULEB128 form and at most 2^31 - 1.</summary>
    public int Uleb()
    {
        ulong value = 0;
        for (int shift = 0; shift < 35; shift += 7)
        {
            byte group = U8();
            value |= (ulong)(group & 0x7f) << shift;
            if (group >= 0x80)
                continue;
            if (group == 0 && shift > 0)
                throw new BcsException($"A length is not in its shortest form, at byte {_position - 1}.");
            if (value > int.MaxValue)
                break;
            return (int)value;
        }

        throw new BcsException($"A length exceeds 2^31 - 1, at byte {_position - 1}.");
    }

    /// <summary>Reads the next <paramref name="length"/> bytes without copying them.</summary>
    public ReadOnlySpan<byte> Fixed(int length)
    {
        if (length > Remaining)
            throw new BcsException($"The value is truncated: {length} bytes wanted at byte {_position}, {Remaining} left.");
        ReadOnlySpan<byte> bytes = _bytes.Slice(_position, length);
        _position += length;
        return bytes;
    }

    /// <summary>Reads a 32-byte value.</summary>
    public Bytes32 Bytes32() => new(Fixed(Identifiers.Bytes32.Length));

    /// <summary>Reads a length-prefixed byte sequence without copying it.</summary>
    public ReadOnlySpan<byte> Bytes() => Fixed(Uleb());

    /// <summary>Reads a length-prefixed UTF-8 string.</summary>
    public string String()
    {
        ReadOnlySpan<byte> bytes = Bytes();
        try
        {
            return StrictUtf8.GetString(bytes);
        }
        catch (DecoderFallbackException)
        {
            throw new BcsException($"A string is not UTF-8, before byte {_position}.");
        }
    }

    /// <summary>Reads a value of a type that implements its own BCS encoding.</summary>
    public T Value<T>() where T : IBcs<T> => T.Read(ref this);

    /// <summary>Reads one element of a vector or an option.</summary>
    public delegate T ElementReader<out T>(ref BcsReader reader);

    /// <summary>Reads a length-prefixed vector. Each element must occupy at least <paramref name="minimumSize"/> bytes.</summary>
    public T[] Vector<T>(ElementReader<T> read, int minimumSize = 1)
    {
        int count = Uleb();
        if ((long)count * minimumSize > Remaining)
            throw new BcsException($"A vector of {count} elements cannot fit in {Remaining} bytes, at byte {_position}.");
        T[] values = new T[count];
        for (int i = 0; i < values.Length; i++)
            values[i] = read(ref this);
        return values;
    }

    /// <summary>Reads a length-prefixed vector.</summary>
    public T[] Vector<T>() where T : IBcs<T> => Vector<T>(static (ref BcsReader r) => T.Read(ref r));

    /// <summary>Reads an optional value. Returns null if the value is absent.</summary>
    public T? Option<T>(ElementReader<T> read) where T : struct => Bool() ? read(ref this) : null;
}
