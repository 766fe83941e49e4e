using System.Buffers.Binary;
using System.Security.Cryptography;
using Walrus.Core.Signatures.Curves;
using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Signatures;

/// <summary>
/// An integer from 1 to r - 1, stored as four words with the least significant first. After validation, no code branches on its value.
/// </summary>
internal readonly struct SecretScalar
{
    /// <summary>The length of the encoding in bytes.</summary>
    public const int Length = 32;

    private const int Words = 4, WideLength = 48;

    private readonly ulong _w0, _w1, _w2, _w3;

    private SecretScalar(ReadOnlySpan<ulong> words) => (_w0, _w1, _w2, _w3) = (words[0], words[1], words[2], words[3]);

    /// <summary>The order r of both groups, with the least significant word first.</summary>
    public static ReadOnlySpan<ulong> Order => [0xffffffff00000001, 0x53bda402fffe5bfe, 0x3339d80809a1d805, 0x73eda753299d7d48];

    /// <summary>Reads a 32-byte big-endian integer. Returns false if it is zero or not less than r.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out SecretScalar scalar)
    {
        Span<ulong> words = stackalloc ulong[Words];
        ulong borrow = 0, any = 0;
        for (int i = 0; i < Words; i++)
        {
            words[i] = BinaryPrimitives.ReadUInt64BigEndian(bytes[(Length - 8 * (i + 1))..]);
            any |= words[i];
            Limbs.Subtract(words[i], Order[i], ref borrow);
        }

        scalar = new SecretScalar(words);
        return any != 0 && borrow == 1;
    }

    /// <summary>Implements KeyGen from section 2.3 of draft-irtf-cfrg-bls-signature-05, with an empty key_info.</summary>
    public static SecretScalar FromSeed(ReadOnlySpan<byte> seed)
    {
        Span<byte> input = stackalloc byte[seed.Length + 1];
        seed.CopyTo(input);
        input[^1] = 0;
        Span<byte> salt = stackalloc byte[SHA256.HashSizeInBytes];
        Span<byte> key = stackalloc byte[SHA256.HashSizeInBytes];
        Span<byte> wide = stackalloc byte[WideLength];
        SHA256.HashData("BLS-SIG-KEYGEN-SALT-"u8, salt);
        while (true)
        {
            HKDF.Extract(HashAlgorithmName.SHA256, input, salt, key);
            HKDF.Expand(HashAlgorithmName.SHA256, key, wide, [0, WideLength]);
            SecretScalar scalar = Reduce(wide);
            if ((scalar._w0 | scalar._w1 | scalar._w2 | scalar._w3) != 0)
            {
                CryptographicOperations.ZeroMemory(input);
                CryptographicOperations.ZeroMemory(key);
                CryptographicOperations.ZeroMemory(wide);
                return scalar;
            }

            SHA256.HashData(salt, salt);
        }
    }

    /// <summary>Adds scalars modulo r. Returns false if the sum is zero.</summary>
    public static bool TrySum(IEnumerable<SecretScalar> terms, out SecretScalar sum)
    {
        Span<ulong> words = stackalloc ulong[Words];
        words.Clear();
        Span<ulong> reduced = stackalloc ulong[Words];
        foreach (SecretScalar term in terms)
        {
            // The sum cannot overflow, because r has only 255 bits.
            ReadOnlySpan<ulong> addend = [term._w0, term._w1, term._w2, term._w3];
            ulong carry = 0, borrow = 0;
            for (int i = 0; i < Words; i++)
            {
                words[i] = Limbs.Add(words[i], addend[i], ref carry);
                reduced[i] = Limbs.Subtract(words[i], Order[i], ref borrow);
            }

            for (int i = 0; i < Words; i++)
                words[i] = Limbs.Select(0 - borrow, words[i], reduced[i]);
        }

        sum = new SecretScalar(words);
        return (words[0] | words[1] | words[2] | words[3]) != 0;
    }

    /// <summary>Writes the 32 bytes.</summary>
    public void Write(Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt64BigEndian(destination, _w3);
        BinaryPrimitives.WriteUInt64BigEndian(destination[8..], _w2);
        BinaryPrimitives.WriteUInt64BigEndian(destination[16..], _w1);
        BinaryPrimitives.WriteUInt64BigEndian(destination[24..], _w0);
    }

    /// <summary>
    /// Writes the digits in base |x|, with the least significant first. Four digits are enough, because r is less than x^4.
    /// </summary>
    public void WriteDigits(Span<ulong> digits)
    {
        Span<ulong> rest = [_w0, _w1, _w2, _w3];
        for (int i = 0; i < Words; i++)
            digits[i] = DivideByParameter(rest);
    }

    // Divides by |x| in place and returns the remainder. This works one bit at a time, because the timing of a division instruction may
    // depend on its operands.
    private static ulong DivideByParameter(Span<ulong> dividend)
    {
        const ulong Divisor = Point<Fp2, G2>.AbsoluteParameter;
        ulong remainder = 0;
        for (int bit = 64 * Words - 1; bit >= 0; bit--)
        {
            ref ulong word = ref dividend[bit >> 6];
            ulong overflow = remainder >> 63;
            remainder = remainder << 1 | (word >> (bit & 63) & 1);
            ulong borrow = 0;
            ulong reduced = Limbs.Subtract(remainder, Divisor, ref borrow);
            ulong fits = overflow | (1 - borrow);
            remainder = Limbs.Select(0 - fits, reduced, remainder);
            word = (word & ~(1UL << (bit & 63))) | fits << (bit & 63);
        }

        return remainder;
    }

    // Reduces modulo r by shifting in one bit at a time, and subtracting r whenever the result would be non-negative.
    private static SecretScalar Reduce(ReadOnlySpan<byte> wide)
    {
        Span<ulong> words = stackalloc ulong[Words];
        words.Clear();
        Span<ulong> reduced = stackalloc ulong[Words];
        for (int bit = 0; bit < 8 * wide.Length; bit++)
        {
            ulong carry = (ulong)(wide[bit >> 3] >> (7 - (bit & 7)) & 1), borrow = 0;
            for (int i = 0; i < Words; i++)
            {
                words[i] = Limbs.Add(words[i], words[i], ref carry);
                reduced[i] = Limbs.Subtract(words[i], Order[i], ref borrow);
            }

            for (int i = 0; i < Words; i++)
                words[i] = Limbs.Select(0 - borrow, words[i], reduced[i]);
        }

        return new SecretScalar(words);
    }
}
