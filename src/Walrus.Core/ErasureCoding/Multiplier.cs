using System.Numerics;

namespace Walrus.Core.ErasureCoding;

/// <summary>
/// Represents multiplication by a field element as a linear map on 16 bits, which is defined by the products with the 16 powers of two.
/// Each tier derives its own table from these products.
/// </summary>
internal readonly ref struct Multiplier
{
    /// <summary>The number of bits in a field element.</summary>
    public const int Bits = 16;

    private readonly ReadOnlySpan<ushort> _images;

    /// <summary>
    /// Creates the map for <paramref name="factor"/>. <paramref name="storage"/> must hold 16 values and outlive this instance.
    /// </summary>
    public Multiplier(ushort factor, Span<ushort> storage)
    {
        for (int bit = 0; bit < Bits; bit++)
            storage[bit] = CantorField.Multiply(factor, (ushort)(1 << bit));
        _images = storage[..Bits];
    }

    /// <summary>
    /// Returns the 8×8 bit matrix that maps one input byte to one byte of the product. It uses the layout of the GFNI affine instruction,
    /// in which byte 7 - i selects the input bits whose parity is output bit i.
    /// </summary>
    public ulong Matrix(int inputByte, int outputByte)
    {
        ulong matrix = 0;
        for (int bit = 0; bit < 8; bit++)
        {
            int image = _images[8 * inputByte + bit] >> (8 * outputByte);
            for (int row = 0; row < 8; row++)
                matrix |= (ulong)(image >> row & 1) << (8 * (7 - row) + bit);
        }

        return matrix;
    }

    /// <summary>
    /// Writes eight 16-byte lookup tables. The first four give the low bytes of the products for input nibbles 0 to 3, and the last four
    /// give the high bytes.
    /// </summary>
    public void WriteNibbleTables(Span<byte> tables)
    {
        for (int nibble = 0; nibble < 4; nibble++)
        {
            Span<byte> low = tables.Slice(16 * nibble, 16), high = tables.Slice(64 + 16 * nibble, 16);
            low[0] = high[0] = 0;
            for (int value = 1; value < 16; value++)
            {
                // The map is linear, so the product is the sum of the products for the lowest set bit and for the remaining bits.
                int image = _images[4 * nibble + BitOperations.TrailingZeroCount(value)], rest = value & (value - 1);
                low[value] = (byte)(low[rest] ^ image);
                high[value] = (byte)(high[rest] ^ (image >> 8));
            }
        }
    }
}
