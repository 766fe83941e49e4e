using System.Security.Cryptography;
using Walrus.Core.Signatures.Curves;
using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Signatures.Hashing;

/// <summary>Implements hash_to_curve for the suite BLS12381G2_XMD:SHA-256_SSWU_RO_ (RFC 9380, 8.8.2).</summary>
internal static class HashToG2
{
    /// <summary>The domain separation tag for the protocol's signatures (data plane 8.2).</summary>
    public static ReadOnlySpan<byte> SignatureTag => "BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_NUL_"u8;

    // Reducing 64 bytes modulo p gives a result that is uniform except for a bias of 2^-128.
    private const int WideLength = 64;

    /// <summary>Hashes a message to a point of G2.</summary>
    public static Point<Fp2, G2> Hash(ReadOnlySpan<byte> message, ReadOnlySpan<byte> tag)
    {
        Span<byte> uniform = stackalloc byte[4 * WideLength];
        MessageExpansion.Expand(message, tag, uniform);
        return G2.ClearCofactor(MapToCurve(ReadElement(uniform)) + MapToCurve(ReadElement(uniform[(2 * WideLength)..])));
    }

    /// <summary>Implements map_to_curve. The result is on the curve, but generally not in G2.</summary>
    public static Point<Fp2, G2> MapToCurve(in Fp2 u)
    {
        (Fp2 numerator, Fp2 denominator, Fp2 y) = SimplifiedSwu.Map(u);
        return Isogeny.Map(numerator, denominator, y);
    }

    /// <summary>Implements hash_to_field for one element, by reading two 64-byte integers.</summary>
    public static Fp2 ReadElement(ReadOnlySpan<byte> uniform) =>
        new(Fp.FromWideBytes(uniform), Fp.FromWideBytes(uniform[WideLength..]));
}

/// <summary>Implements expand_message_xmd with SHA-256 (RFC 9380, 5.3.1).</summary>
internal static class MessageExpansion
{
    private const int DigestLength = SHA256.HashSizeInBytes, BlockLength = 64;

    /// <summary>Fills <paramref name="output"/> with bytes that are derived from the message and the tag.</summary>
    /// <param name="message">The message to hash.</param>
    /// <param name="tag">The domain separation tag, which must be at most 255 bytes long.</param>
    /// <param name="output">The destination, which must be at most 8160 bytes long.</param>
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
/// The simplified Shallue-van de Woestijne-Ulas map from Fp2 to the curve y^2 = x^3 + 240 i x + 1012 (1 + i), which is isogenous to the
/// curve of G2 (RFC 9380, 6.6.2 and 8.8.2). The x coordinate is returned as a fraction to avoid a division.
/// </summary>
internal static class SimplifiedSwu
{
    /// <summary>The coefficient A of the isogenous curve.</summary>
    public static readonly Fp2 A = new(Fp.Zero, Fp.FromInteger(240));

    /// <summary>The coefficient B of the isogenous curve.</summary>
    public static readonly Fp2 B = new(Fp.FromInteger(1012), Fp.FromInteger(1012));

    private static readonly Fp2 Z = -new Fp2(Fp.FromInteger(2), Fp.One);

    /// <summary>Maps <paramref name="u"/> to the point (numerator / denominator, y).</summary>
    public static (Fp2 Numerator, Fp2 Denominator, Fp2 Y) Map(in Fp2 u)
    {
        Fp2 zuu = Z * u.Square();
        Fp2 sum = zuu.Square() + zuu;
        // The first candidate for x is x1 = -B/A (1 + 1/sum), or B/(Z A) if the sum is zero.
        Fp2 numerator = B * (sum + Fp2.One);
        Fp2 denominator = A * (sum.IsZero ? Z : -sum);

        // Evaluate the curve equation at x1 = n/d, which gives g(x1) = (n^3 + A n d^2 + B d^3) / d^3.
        Fp2 squared = denominator.Square();
        Fp2 cubed = squared * denominator;
        Fp2 value = (numerator.Square() + A * squared) * numerator + B * cubed;
        if (!SquareRoot.OfQuotient(value, cubed, out Fp2 y))
        {
            // g(x1) is not a square, so use the second candidate, x2 = Z u^2 x1, for which g(x2) = (Z u^2)^3 g(x1). At this point, y is a
            // square root of Z g(x1).
            numerator *= zuu;
            y = y * zuu * u;
        }

        return (numerator, denominator, y.IsOdd == u.IsOdd ? y : -y);
    }
}
