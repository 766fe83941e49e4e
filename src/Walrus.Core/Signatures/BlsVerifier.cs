using Walrus.Core.Signatures.Curves;
using Walrus.Core.Signatures.Fields;
using Walrus.Core.Signatures.Hashing;
using Walrus.Core.Signatures.Pairings;

namespace Walrus.Core.Signatures;

/// <summary>
/// Verifies signatures of the ciphersuite BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_NUL_. A signature S of message m by key K is valid if e(K,
/// H(m)) = e(generator, S). The implementation has not been audited.
/// </summary>
internal static partial class BlsVerifier
{
    private static readonly AffinePoint<Fp> NegatedGenerator = G1.Generator.Negate();

    /// <summary>Whether <paramref name="key"/> signed <paramref name="message"/>.</summary>
    public static bool Verify(BlsPublicKey key, ReadOnlySpan<byte> message, BlsSignature signature)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(signature);
        return Verify(key.Point, message, signature);
    }

    /// <summary>
    /// Returns whether <paramref name="signature"/> is the aggregate of signatures over one message by all of <paramref name="keys"/>. Each
    /// key must have a proof of possession. This costs one pairing check, regardless of the number of keys. Returns false if there are no
    /// keys.
    /// </summary>
    public static bool VerifyAggregate(IEnumerable<BlsPublicKey> keys, ReadOnlySpan<byte> message, BlsSignature signature)
    {
        ArgumentNullException.ThrowIfNull(keys);
        ArgumentNullException.ThrowIfNull(signature);
        return VerifySum(BlsPublicKey.Sum(keys), message, signature);
    }

    /// <summary>Verifies an aggregate signature against keys that have already been summed. Returns false if the sum is infinity.</summary>
    internal static bool VerifySum(in Point<Fp, G1> keys, ReadOnlySpan<byte> message, BlsSignature signature) =>
        !keys.IsInfinity && Verify(keys.ToAffine(), message, signature);

    private static bool Verify(in AffinePoint<Fp> key, ReadOnlySpan<byte> message, BlsSignature signature) =>
        PairingProduct.IsOne([new MillerPoint(key, RecentHashes.Of(message)), new MillerPoint(NegatedGenerator, signature.Point)]);
}
