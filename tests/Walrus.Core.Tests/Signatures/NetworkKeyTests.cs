using System.Security.Cryptography;
using Walrus.Core.Signatures;

namespace Walrus.Core.Tests.Signatures;

public sealed class NetworkKeyTests
{
    // For the secret 1, the public key is the curve's generator. For the secret 3, the public key has an even y.
    [Theory]
    [InlineData(1, "036b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296")]
    [InlineData(3, "025ecbe4d1a6330a44c8f7ef951d4bf165e6c6b721efada985fb41661bc6e7fd6c")]
    public void The_public_key_is_the_compressed_point(byte secret, string expected)
    {
        using ECDsa key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = [.. new byte[31], secret] });

        Assert.Equal(expected, Convert.ToHexStringLower(NetworkKey.FromPem(key.ExportECPrivateKeyPem()).PublicKey.Span));
    }

    [Fact, Scenario]
    public void A_key_derived_from_a_seed_has_the_same_public_key_in_its_PEM_and_its_certificate()
    {
        NetworkKey key = NetworkKey.FromSeed(new byte[32]);

        Assert.Equal("03f395b206cbb487f10700b89f5e219984ab06d6a8a0df32a94f83bbdf3f684afa", Convert.ToHexStringLower(key.PublicKey.Span));
        Assert.Equal(key.PublicKey.ToArray(), NetworkKey.FromPem(key.ToPem()).PublicKey.ToArray());
        Assert.Equal(key.PublicKey.ToArray(), NetworkKey.PublicKeyOf(key.CreateCertificate("node.example").TargetCertificate).ToArray());
    }

    [Fact]
    public void FromPem_rejects_anything_except_a_private_P256_key()
    {
        using ECDsa p384 = ECDsa.Create(ECCurve.NamedCurves.nistP384), p256 = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using RSA rsa = RSA.Create(1024);
        string[] texts =
            ["", "a key", p384.ExportPkcs8PrivateKeyPem(), rsa.ExportPkcs8PrivateKeyPem(), p256.ExportSubjectPublicKeyInfoPem()];

        Assert.All(texts, static text => Assert.Throws<InvalidKeyException>(() => NetworkKey.FromPem(text)));
    }
}
