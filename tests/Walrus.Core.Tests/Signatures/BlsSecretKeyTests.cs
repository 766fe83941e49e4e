using System.Globalization;
using System.Numerics;
using Walrus.Core.Signatures;
using Walrus.Core.Tests.Signatures.Fields;

namespace Walrus.Core.Tests.Signatures;

public sealed class BlsSecretKeyTests
{
    private static readonly byte[] Seed = Convert.FromHexString(
        "c55257c360c07c72029aebc1b53c05ed0362ada38ead3e3e9efa3708e53495531f09a6987599d18264c1e1c92f2cf141630c7a3c4ab7c81b2f001698e7463b04");

    // The expected value is the master key of the first test case in EIP-2333, which applies KeyGen to the same seed.
    [Fact]
    public void FromSeed_matches_the_KeyGen_test_vector()
    {
        BigInteger expected = BigInteger.Parse(
            "6083874454709270928345386274498605044986640685124978867557563392430687146096", CultureInfo.InvariantCulture);
        BlsSecretKey fromSeed = BlsSecretKey.FromSeed(Seed);
        Assert.Equal(BlsSecretKey.FromBytes(Numbers.ToBytes(expected, 32)).PublicKey, fromSeed.PublicKey);
    }

    [Fact]
    public void Different_seeds_give_different_keys_and_invalid_seed_lengths_are_rejected()
    {
        Assert.NotEqual(BlsSecretKey.FromSeed(new byte[32]).PublicKey, BlsSecretKey.FromSeed(new byte[33]).PublicKey);
        Assert.Throws<ArgumentOutOfRangeException>(() => BlsSecretKey.FromSeed(new byte[31]));
        Assert.Throws<ArgumentOutOfRangeException>(() => BlsSecretKey.FromSeed(new byte[1025]));
    }

    [Fact]
    public void A_key_file_is_the_base64_encoding_of_a_flag_byte_and_the_secret_scalar()
    {
        byte[] bytes = Numbers.ToBytes(117, 32);
        string text = Convert.ToBase64String([0x04, .. bytes]);
        BlsSecretKey key = BlsSecretKey.FromKeyText(text + "\n");
        Assert.Equal(BlsSecretKey.FromBytes(bytes).PublicKey, key.PublicKey);
        Assert.Equal(text, key.ToKeyText());
    }

    [Theory]
    [InlineData("")]
    [InlineData("not base64")]
    [InlineData("AgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAB")]
    [InlineData("BAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA")]
    [InlineData("BAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAE=")]
    public void Malformed_key_text_is_rejected(string text) => Assert.Throws<InvalidKeyException>(() => BlsSecretKey.FromKeyText(text));

    [Fact]
    public void Out_of_range_scalars_and_wrong_lengths_are_rejected()
    {
        Assert.Throws<InvalidKeyException>(() => BlsSecretKey.FromBytes(new byte[32]));
        Assert.Throws<InvalidKeyException>(() => BlsSecretKey.FromBytes(Numbers.ToBytes(Numbers.R, 32)));
        Assert.Throws<InvalidKeyException>(() => BlsSecretKey.FromBytes(new byte[31]));
        Assert.NotNull(BlsSecretKey.FromBytes(Numbers.ToBytes(Numbers.R - 1, 32)));
    }

    [Fact]
    public void ToString_does_not_reveal_the_secret_key()
    {
        BlsSecretKey key = BlsSecretKey.FromSeed(Seed);
        byte[] secret = Convert.FromBase64String(key.ToKeyText())[1..];
        Assert.Contains(key.PublicKey.ToString(), key.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain(Convert.ToHexStringLower(secret)[..8], key.ToString(), StringComparison.OrdinalIgnoreCase);
    }
}
