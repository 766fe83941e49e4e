using System.Security.Cryptography;
using Walrus.Core.Signatures.Curves;
using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Signatures.Hashing;

/// <summary>hash_to_curve of the suite BLS12381G2_XMD:SHA-256_SSWU_RO_ (RFC 9380, 8.8.2).</summary>
internal static class HashToG2
{
    /// <summary>The tag of the protocol's signatures (data plane 8.2).</summary>
    public static ReadOnlySpan<byte> SignatureTag => "BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_NUL_"u8;

    // 64 bytes for an integer below p: the residue is then uniform but for 2^-128.
    private const int WideLength = 64;

    /// <summary>The point of G2 that stands for a message.</summary>
    public static Point<Fp2, G2> Hash(ReadOnlySpan<byte> message, ReadOnlySpan<byte> tag)
    {
        Span<byte> uniform = stackalloc byte[4 * WideLength];
        MessageExpansion.Expand(message, tag, uniform);
        return G2.ClearCofactor(MapToCurve(ReadElement(uniform)) + MapToCurve(ReadElement(uniform[(2 * WideLength)..])));
    }

    /// <summary>map_to_curve: a point of the curve, in general not of G2.</summary>
    public static Point<Fp2, G2> MapToCurve(in Fp2 u)
    {
        (Fp2 numerator, Fp2 denominator, Fp2 y) = SimplifiedSwu.Map(u);
        return Isogeny.Map(numerator, denominator, y);
    }

    /// <summary>hash_to_field for one element: two integers of 64 bytes.</summary>
    public static Fp2 ReadElement(ReadOnlySpan<byte> uniform) =>
        new(Fp.FromWideBytes(uniform), Fp.FromWideBytes(uniform[WideLength..]));
}

/// <summary>expand_message_xmd with SHA-256 (RFC 9380, 5.3.1).</summary>
internal static class MessageExpansion
{
    private const int DigestLength = SHA256.HashSizeInBytes, BlockLength = 64;

    /// <summary>Fills <paramref name="output"/>, at most 8160 bytes, with bytes that depend on the message and the tag alone.</summary>
    /// <param name="message">What is hashed.</param>
    /// <param name="tag">Domain separation tag, at most 255 bytes.</param>
    /// <param name="output">Where the bytes go.</param>
    public static void Expand(ReadOnlySpan<byte> message, ReadOnlySpan<byte> tag, Span<byte> output)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(output.Length, 255 * DigestLength);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(tag.Length, byte.MaxValue);
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> seed = stackalloc byte[DigestLength];
        Span<byte> block = stackalloc byte[DigestLength];
        hash.AppendData(stackalloc byte[BlockLength]);
        hash.AppendData(message);
        hash.AppendData([(byte)(output.Length >> 8), (byte)output.Length, 0]);
        Finish(hash, tag, seed);
        block.Clear();
        for (int i = 1; !output.IsEmpty; i++)
        {
            for (int j = 0; j < DigestLength; j++)
                block[j] ^= seed[j];
            hash.AppendData(block);
            hash.AppendData([(byte)i]);
            Finish(hash, tag, block);
            int length = Math.Min(DigestLength, output.Length);
            block[..length].CopyTo(output);
            output = output[length..];
        }
    }

    private static void Finish(IncrementalHash hash, ReadOnlySpan<byte> tag, Span<byte> digest)
    {
        hash.AppendData(tag);
        hash.AppendData([(byte)tag.Length]);
        hash.GetHashAndReset(digest);
    }
}

/// <summary>
/// The simplified Shallue-van de Woestijne-Ulas map from Fp2 to the curve y^2 = x^3 + 240 i x + 1012 (1 + i), which is
/// isogenous to that of G2 (RFC 9380, 6.6.2 and 8.8.2). The x coordinate stays a quotient, to save a division.
/// </summary>
internal static class SimplifiedSwu
{
    /// <summary>Coefficients of the isogenous curve.</summary>
    public static readonly Fp2 A = new(Fp.Zero, Fp.FromInteger(240));

    /// <summary>Coefficients of the isogenous curve.</summary>
    public static readonly Fp2 B = new(Fp.FromInteger(1012), Fp.FromInteger(1012));

    private static readonly Fp2 Z = -new Fp2(Fp.FromInteger(2), Fp.One);

    /// <summary>The point (numerator / denominator, y) that <paramref name="u"/> maps to.</summary>
    public static (Fp2 Numerator, Fp2 Denominator, Fp2 Y) Map(in Fp2 u)
    {
        Fp2 zuu = Z * u.Square();
        Fp2 sum = zuu.Square() + zuu;
        // x1 = -B/A (1 + 1/sum), or B/(Z A) if the sum is zero.
        Fp2 numerator = B * (sum + Fp2.One);
        Fp2 denominator = A * (sum.IsZero ? Z : -sum);

        // g(x1) = (n^3 + A n d^2 + B d^3) / d^3
        Fp2 squared = denominator.Square();
        Fp2 cubed = squared * denominator;
        Fp2 value = (numerator.Square() + A * squared) * numerator + B * cubed;
        if (!SquareRoot.OfQuotient(value, cubed, out Fp2 y))
        {
            // x2 = Z u^2 x1, where g(x2) = (Z u^2)^3 g(x1); y is a root of Z g(x1).
            numerator *= zuu;
            y = y * zuu * u;
        }

        return (numerator, denominator, y.IsOdd == u.IsOdd ? y : -y);
    }
}
