using System.Security.Cryptography;
using System.Text;
using NSec.Cryptography;
using Walrus.Client.Http;
using Walrus.Gateway.Authentication;
using Walrus.Network.Support.Gateway.Authentication;
using Walrus.Runtime.Http;

namespace Walrus.Network.Tests.Gateway.Authentication;

/// <summary>Tests every algorithm with a key in the format that common tools generate.</summary>
public sealed class TokenKeyTests
{
    private const string Claims = """{"jti":"1","exp":4000000000}""";

    public static IEnumerable<TheoryDataRow> Algorithms =>
        Enum.GetValues<TokenAlgorithm>().Select(static value => new TheoryDataRow(value));

    [Theory, Scenario]
    [MemberData(nameof(Algorithms))]
    internal void A_signed_token_is_accepted_and_a_modified_token_is_rejected(TokenAlgorithm algorithm)
    {
        (string secret, Func<byte[], byte[]> sign) = KeyFor(algorithm);
        TokenKey key = TokenKey.Parse(algorithm, secret);
        string token = TestToken.Create(Claims, sign, algorithm.ToString());
        Assert.Equal("1", UploadToken.Parse(token, key).Id);
        string other = TestToken.Create("""{"jti":"2","exp":4000000000}""", sign, algorithm.ToString());
        string mixed = string.Join('.', other.Split('.')[0], other.Split('.')[1], token.Split('.')[2]);
        Refused("INVALID_SIGNATURE", ErrorStatus.Unauthenticated, mixed, key);
    }

    [Theory]
    [InlineData("none")]
    [InlineData("HS512")]
    public void Only_the_configured_algorithm_is_accepted(string claimed)
    {
        (string secret, Func<byte[], byte[]> sign) = KeyFor(TokenAlgorithm.HS256);
        Refused(
            "INVALID_TOKEN", ErrorStatus.FailedPrecondition, TestToken.Create(Claims, sign, claimed),
            TokenKey.Parse(TokenAlgorithm.HS256, secret));
    }

    [Fact]
    public void A_secret_can_be_plain_text_or_hex()
    {
        string token = TestToken.Create(Claims, static bytes => HMACSHA256.HashData("key"u8, bytes));
        Assert.Equal("1", UploadToken.Parse(token, TokenKey.Parse(TokenAlgorithm.HS256, "key")).Id);
        Assert.Equal("1", UploadToken.Parse(token, TokenKey.Parse(TokenAlgorithm.HS256, "0x6b6579")).Id);
    }

    [Theory]
    [InlineData(TokenAlgorithm.HS256, "0xzz")]
    [InlineData(TokenAlgorithm.HS256, "0x")]
    [InlineData(TokenAlgorithm.RS256, "no hex")]
    [InlineData(TokenAlgorithm.ES256, "0x00")]
    [InlineData(TokenAlgorithm.EdDSA, "0x00")]
    internal void Invalid_keys_are_rejected(TokenAlgorithm algorithm, string secret) =>
        Assert.Throws<FormatException>(() => TokenKey.Parse(algorithm, secret));

    [Theory]
    [InlineData("""{"exp":4000000000}""", "INVALID_TOKEN")]
    [InlineData("""{"jti":"1"}""", "INVALID_TOKEN")]
    [InlineData("""{"jti":1,"exp":4000000000}""", "INVALID_TOKEN")]
    [InlineData("""{"jti":"1","exp":"soon"}""", "INVALID_TOKEN")]
    [InlineData("""{"jti":"1","exp":4000000000,"aud":"you"}""", "INVALID_TOKEN")]
    [InlineData("""{"jti":"1","exp":4000000000,"send_object_to":"me"}""", "INVALID_TOKEN")]
    [InlineData("""{"jti":"1","exp":4000000000,"send_object_to":"0x77"}""", "INVALID_TOKEN")]
    [InlineData("""{"jti":"1","exp":4000000000,"epochs":1,"max_epochs":2}""", "INCONSISTENT_TOKEN")]
    [InlineData("""{"jti":"1","exp":4000000000,"size":1,"max_size":2}""", "INCONSISTENT_TOKEN")]
    [InlineData("[]", "INVALID_TOKEN")]
    [InlineData("{", "INVALID_TOKEN")]
    public void Missing_or_malformed_claims_are_rejected(string claims, string reason) =>
        Refused(reason, ErrorStatus.FailedPrecondition, TestToken.Create(claims, static _ => []), key: null);

    [Theory]
    [InlineData("token")]
    [InlineData("a.b")]
    [InlineData("e30.e30.ä")]
    [InlineData("!.!.!")]
    public void Malformed_tokens_are_rejected(string text) => Refused("INVALID_TOKEN", ErrorStatus.FailedPrecondition, text, key: null);

    private static void Refused(string reason, ErrorStatus status, string token, TokenKey? key)
    {
        RefusalException refused = Assert.Throws<RefusalException>(() => UploadToken.Parse(token, key));
        Assert.Equal((reason, status), (refused.Reason, refused.Envelope!.Status));
    }

    private static (string Secret, Func<byte[], byte[]> Sign) KeyFor(TokenAlgorithm algorithm)
    {
        HashAlgorithmName hash = algorithm.ToString()[^3..] switch
        {
            "256" => HashAlgorithmName.SHA256,
            "384" => HashAlgorithmName.SHA384,
            _ => HashAlgorithmName.SHA512,
        };
        switch (algorithm)
        {
            case <= TokenAlgorithm.HS512:
                return ("a secret", bytes => CryptographicOperations.HmacData(hash, Encoding.UTF8.GetBytes("a secret"), bytes));
            case <= TokenAlgorithm.PS512:
                RSA rsa = RSA.Create(2048);
                RSASignaturePadding padding = algorithm <= TokenAlgorithm.RS512 ? RSASignaturePadding.Pkcs1 : RSASignaturePadding.Pss;
                return ($"0x{Convert.ToHexString(rsa.ExportSubjectPublicKeyInfo())}", bytes => rsa.SignData(bytes, hash, padding));
            case TokenAlgorithm.EdDSA:
                Key key = Key.Create(SignatureAlgorithm.Ed25519);
                return (
                    $"0x{Convert.ToHexString(key.PublicKey.Export(KeyBlobFormat.PkixPublicKey))}",
                    bytes => SignatureAlgorithm.Ed25519.Sign(key, bytes));
            default:
                ECDsa curve = ECDsa.Create(algorithm == TokenAlgorithm.ES256 ? ECCurve.NamedCurves.nistP256 : ECCurve.NamedCurves.nistP384);
                return (Convert.ToHexString(curve.ExportSubjectPublicKeyInfo()), bytes => curve.SignData(bytes, hash));
        }
    }
}
