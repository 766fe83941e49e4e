using System.Security.Cryptography;
using System.Text;
using NSec.Cryptography;

namespace Walrus.Gateway.Authentication;

/// <summary>
/// Verifies token signatures with the algorithm that the operator configured. A token cannot select a different algorithm.
/// </summary>
internal sealed class TokenKey
{
    private const string HexPrefix = "0x";

    private readonly Func<byte[], byte[], bool> _verify;

    private TokenKey(TokenAlgorithm algorithm, Func<byte[], byte[], bool> verify) => (Algorithm, _verify) = (algorithm, verify);

    /// <summary>The only algorithm that is accepted.</summary>
    public TokenAlgorithm Algorithm { get; }

    /// <summary>
    /// Parses a secret, which is plain text or hex with a <c>0x</c> prefix. For asymmetric algorithms, it is a hex-encoded DER public key.
    /// </summary>
    /// <exception cref="FormatException">The secret is not a key for the algorithm. The message never quotes it.</exception>
    public static TokenKey Parse(TokenAlgorithm algorithm, string secret)
    {
        ArgumentException.ThrowIfNullOrEmpty(secret);
        bool isHex = secret.StartsWith(HexPrefix, StringComparison.OrdinalIgnoreCase);
        bool isShared = algorithm <= TokenAlgorithm.HS512;
        try
        {
            byte[] key = isHex || !isShared
                ? Convert.FromHexString(isHex ? secret[HexPrefix.Length..] : secret)
                : Encoding.UTF8.GetBytes(secret);
            if (key.Length == 0)
                throw new FormatException("Any client could sign with an empty key.");
            return new TokenKey(algorithm, isShared ? Shared(HashOf(algorithm), key) : Public(algorithm, key));
        }
        catch (Exception ex) when (ex is FormatException or CryptographicException)
        {
            throw new FormatException(
                isShared
                    ? "expected a string, or 0x and hexadecimal digits"
                    : $"expected the hexadecimal digits of a DER public key for {algorithm}",
                ex);
        }
    }

    /// <summary>Returns whether the signature of the bytes is valid for this key.</summary>
    public bool IsSigned(byte[] bytes, byte[] signature) => _verify(bytes, signature);

    private static Func<byte[], byte[], bool> Shared(HashAlgorithmName hash, byte[] key) =>
        (bytes, signature) => CryptographicOperations.FixedTimeEquals(CryptographicOperations.HmacData(hash, key, bytes), signature);

    private static Func<byte[], byte[], bool> Public(TokenAlgorithm algorithm, byte[] key)
    {
        if (algorithm == TokenAlgorithm.EdDSA)
        {
            PublicKey ed25519 = PublicKey.Import(
                SignatureAlgorithm.Ed25519, key,
                key.Length == SignatureAlgorithm.Ed25519.PublicKeySize ? KeyBlobFormat.RawPublicKey : KeyBlobFormat.PkixPublicKey);
            return (bytes, signature) => SignatureAlgorithm.Ed25519.Verify(ed25519, bytes, signature);
        }

        HashAlgorithmName hash = HashOf(algorithm);
        if (algorithm is TokenAlgorithm.ES256 or TokenAlgorithm.ES384)
        {
            ImportCurve(algorithm, key).Dispose();
            return (bytes, signature) =>
            {
                using ECDsa curve = ImportCurve(algorithm, key);
                return curve.VerifyData(bytes, signature, hash);
            };
        }

        RSASignaturePadding padding = algorithm <= TokenAlgorithm.RS512 ? RSASignaturePadding.Pkcs1 : RSASignaturePadding.Pss;
        ImportRsa(key).Dispose();
        return (bytes, signature) =>
        {
            using RSA rsa = ImportRsa(key);
            return rsa.VerifyData(bytes, signature, hash, padding);
        };
    }

    private static ECDsa ImportCurve(TokenAlgorithm algorithm, byte[] key)
    {
        ECDsa curve = ECDsa.Create();
        curve.ImportSubjectPublicKeyInfo(key, out _);
        return curve.KeySize == (algorithm == TokenAlgorithm.ES256 ? 256 : 384)
            ? curve
            : throw new FormatException("The key is on another curve.");
    }

    private static RSA ImportRsa(byte[] key)
    {
        RSA rsa = RSA.Create();
        rsa.ImportSubjectPublicKeyInfo(key, out _);
        return rsa;
    }

    private static HashAlgorithmName HashOf(TokenAlgorithm algorithm) => algorithm.ToString()[^3..] switch
    {
        "256" => HashAlgorithmName.SHA256,
        "384" => HashAlgorithmName.SHA384,
        _ => HashAlgorithmName.SHA512,
    };
}
