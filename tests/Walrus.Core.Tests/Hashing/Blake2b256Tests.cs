using CsCheck;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Tests.Hashing;

public class Blake2b256Tests
{
    public static TheoryData<int, string> Known => KnownDigests.ByLength;

    [Fact]
    public void The_digest_of_abc_matches_the_test_vector() => Assert.Equal(KnownDigests.Abc, Blake2b256.Hash("abc"u8).ToString());

    [Theory]
    [MemberData(nameof(Known))]
    public void Digests_of_various_lengths_match_the_test_vectors(int length, string digest) =>
        Assert.Equal(digest, Blake2b256.Hash(KnownDigests.Message(length)).ToString());

    [Fact]
    public void Digests_of_every_length_up_to_300_match_the_test_vector()
    {
        Blake2b256Hasher all = new();
        for (int length = 0; length <= 300; length++)
            all.Update(Blake2b256.Hash(KnownDigests.Message(length)).ToArray());
        Assert.Equal(KnownDigests.OfAllUpTo300, all.Finish().ToString());
    }

    [Fact]
    public void The_digest_is_written_to_the_start_of_a_longer_span()
    {
        byte[] digest = new byte[40];
        Blake2b256.Hash("abc"u8, digest);
        Assert.Equal(KnownDigests.Abc, Convert.ToHexStringLower(digest[..32]));
        Assert.Equal(new byte[8], digest[32..]);
    }

    [Fact]
    public void A_digest_span_that_is_too_short_is_rejected() =>
        Assert.Throws<ArgumentException>(() => Blake2b256.Hash("abc"u8, new byte[31]));

    [Fact]
    public void Incremental_hashing_matches_one_shot_hashing() =>
        Gen.Byte.Array[0, 400].Array[0, 6].ForAll(pieces =>
        {
            Blake2b256Hasher hasher = new();
            foreach (byte[] piece in pieces)
                hasher.Update(piece);
            Assert.Equal(Blake2b256.Hash(pieces.SelectMany(p => p).ToArray()), hasher.Finish());
        });

    [Fact]
    public void Finish_resets_the_hasher()
    {
        Blake2b256Hasher hasher = new();
        hasher.Update(KnownDigests.Message(500));
        Bytes32 first = hasher.Finish();
        hasher.Update(KnownDigests.Message(500));
        Assert.Equal(first, hasher.Finish());
        Assert.Equal(Blake2b256.Hash([]), hasher.Finish());
    }
}
