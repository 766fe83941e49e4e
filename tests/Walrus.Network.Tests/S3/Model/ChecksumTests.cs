using System.Buffers;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.Network.Tests.S3.Model;

public sealed class ChecksumTests(Networks networks)
{
    [Theory]
    [InlineData("crc32", "123456789", "cbf43926")]
    [InlineData("crc32c", "123456789", "e3069283")]
    [InlineData("crc64nvme", "123456789", "ae8b14860a799888")]
    [InlineData("xxhash64", "", "ef46db3751d8e999")]
    [InlineData("xxhash3", "", "2d06800538d394c2")]
    [InlineData("xxhash128", "", "99aa06d3014798d86001c324468d497f")]
    [InlineData("md5", "abc", "900150983cd24fb0d6963f7d28e17f72")]
    [InlineData("sha1", "abc", "a9993e364706816aba3e25717850c26c9cd0d89d")]
    [InlineData("sha256", "abc", "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad")]
    [InlineData(
        "sha512", "abc",
        "ddaf35a193617abacc417349ae20413112e6fa4e89a97ea20a9eeee64b55d39a2192992a274fc1a836ba3c23a3feebbd454d4423643ce80e2a9ac94fa54ca49f")]
    public async Task Checksum_is_verified_and_stored(string algorithm, string text, string hex)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        (string header, string value) = ($"x-amz-checksum-{algorithm}", Convert.ToBase64String(Convert.FromHexString(hex)));

        (await bucket.SendAsync("PUT wrong", $"{text}!".ToUtf8(), $"{header}: {value}")).Is("400 BadDigest");
        await bucket.PutAsync("right", text.ToUtf8(), $"{header}: {value}");

        Assert.Equal(["right"], await bucket.ListAsync());
        Assert.Equal(value, (await bucket.GetAsync("right", "x-amz-checksum-mode: ENABLED")).Headers[header]);
        Assert.DoesNotContain(header, (await bucket.GetAsync("right")).Headers);
    }

    [Fact]
    public async Task Short_and_long_pieces_reach_every_checksum_once()
    {
        byte[][] pieces = [.. new[] { 3, 300_000, 0, 128 << 10, 70_001 }.Select(static length => TestBucket.Bytes(length))];
        using Digests digests = new([.. ChecksumAlgorithm.All]);

        foreach (byte[] piece in pieces)
            await digests.AppendAsync(new ReadOnlySequence<byte>(piece));

        Assert.Equal(pieces.Sum(static piece => piece.Length), digests.Length);
        Assert.All(ChecksumAlgorithm.All, algorithm => Assert.Equal(algorithm.Hash(pieces), digests.Get(algorithm)));
    }

    [Fact]
    public void Combined_part_CRCs_equal_the_CRC_of_the_whole_object()
    {
        byte[][] parts = [.. new[] { 1, 0, 7, 65_537, 1_000_003, 2 }.Select(static length => TestBucket.Bytes(length))];

        Assert.All(
            ChecksumAlgorithm.All.Where(static algorithm => algorithm.IsCrc),
            crc => Assert.Equal(crc.Hash(parts), crc.Combine(parts.Select(part => (crc.Hash([part]), (long)part.Length)))));
    }
}
