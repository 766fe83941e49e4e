using System.Security.Cryptography;
using Walrus.Core.Signatures.Curves;
using Walrus.Core.Signatures.Hashing;

namespace Walrus.Core.Signatures;

/// <summary>
/// A storage node's protocol key. Signing runs in constant time with respect to the key, as far as the runtime allows. The implementation
/// has not been audited.
/// </summary>
internal sealed class BlsSecretKey
{
    /// <summary>Length in bytes.</summary>
    public const int Length = SecretScalar.Length;

    /// <summary>The minimum length of a seed in bytes.</summary>
    public const int MinSeedLength = 32;

    /// <summary>The maximum length of a seed in bytes.</summary>
    public const int MaxSeedLength = 1024;

    private const byte KeyTextFlag = 0x04;

    private readonly SecretScalar _scalar;

    private BlsSecretKey(in SecretScalar scalar)
    {
        _scalar = scalar;
        PublicKey = new BlsPublicKey(SecretMultiple.OfGenerator(scalar).ToAffine());
    }

    /// <summary>The public key that verifies this key's signatures.</summary>
    public BlsPublicKey PublicKey { get; }

    /// <summary>Creates a key from a 32-byte big-endian scalar.</summary>
    /// <exception cref="InvalidKeyException">
    /// The input is not 32 bytes long, or the scalar is zero or not less than the group order.
    /// </exception>
    public static BlsSecretKey FromBytes(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Length)
            throw new InvalidKeyException($"A secret key has {Length} bytes, not {bytes.Length}.");
        return SecretScalar.TryRead(bytes, out SecretScalar scalar)
            ? new BlsSecretKey(scalar)
            : throw new InvalidKeyException("A secret key is a scalar from 1 to the order of the group, exclusive.");
    }

    /// <summary>
    /// Deterministically derives a key from a seed, using KeyGen from draft-irtf-cfrg-bls-signature-05 with empty key information. That
    /// algorithm reduces 48 bytes of HKDF-SHA-256 output modulo the group order.
    /// </summary>
    /// <param name="seed">A seed of at least 32 bytes. The key is only as hard to guess as the seed.</param>
    /// <exception cref="ArgumentOutOfRangeException">The seed is shorter than 32 or longer than 1024 bytes.</exception>
    public static BlsSecretKey FromSeed(ReadOnlySpan<byte> seed)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(seed.Length, MinSeedLength, nameof(seed));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(seed.Length, MaxSeedLength, nameof(seed));
        return new BlsSecretKey(SecretScalar.FromSeed(seed));
    }

    /// <summary>Parses the contents of a key file, which are the base64 encoding of 0x04 followed by the 32 key bytes.</summary>
    /// <exception cref="InvalidKeyException">The string is malformed or does not contain a valid key.</exception>
    public static BlsSecretKey FromKeyText(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        Span<byte> bytes = stackalloc byte[Length + 1];
        if (!Convert.TryFromBase64String(text.Trim(), bytes, out int written) || written != bytes.Length || bytes[0] != KeyTextFlag)
            throw new InvalidKeyException("A protocol key is the base64 form of 0x04 and 32 bytes.");
        BlsSecretKey key = FromBytes(bytes[1..]);
        CryptographicOperations.ZeroMemory(bytes);
        return key;
    }

    /// <summary>Formats the key as the contents of a key file.</summary>
    public string ToKeyText()
    {
        Span<byte> bytes = stackalloc byte[Length + 1];
        bytes[0] = KeyTextFlag;
        _scalar.Write(bytes[1..]);
        string text = Convert.ToBase64String(bytes);
        CryptographicOperations.ZeroMemory(bytes);
        return text;
    }

    /// <summary>
    /// Signs a message, which the caller does not need to hash first. The same message always produces the same signature.
    /// </summary>
    public BlsSignature Sign(ReadOnlySpan<byte> message) => Sign(_scalar, message);

    /// <summary>
    /// Computes an HMAC-SHA-256 under this key. It proves to another holder of the key what a signature would, and costs next to nothing.
    /// </summary>
    public byte[] Authenticate(ReadOnlySpan<byte> message)
    {
        Span<byte> bytes = stackalloc byte[Length];
        _scalar.Write(bytes);
        byte[] code = HMACSHA256.HashData(bytes, message);
        CryptographicOperations.ZeroMemory(bytes);
        return code;
    }

    /// <summary>Returns a string that contains only the public key, so that the secret key never appears in logs.</summary>
    public override string ToString() => $"secret key of {PublicKey}";

    /// <summary>
    /// Returns the aggregate of these keys' signatures, but computes only one signature. Returns null if the keys sum to zero.
    /// </summary>
    internal static BlsSignature? SignTogether(IEnumerable<BlsSecretKey> keys, ReadOnlySpan<byte> message) =>
        SecretScalar.TrySum(keys.Select(static key => key._scalar), out SecretScalar sum) ? Sign(sum, message) : null;

    private static BlsSignature Sign(in SecretScalar scalar, ReadOnlySpan<byte> message)
    {
        // The point has order r and the scalar is less than r, so the multiple is not infinity.
        Point<Fields.Fp2, G2> point = new(RecentHashes.Of(message));
        return RecentSignatures.Add(new BlsSignature(SecretMultiple.OfG2(point, scalar).ToAffine()));
    }
}
