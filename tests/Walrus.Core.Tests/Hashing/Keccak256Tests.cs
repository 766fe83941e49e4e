using Walrus.Core.Hashing;

namespace Walrus.Core.Tests.Hashing;

public sealed class Keccak256Tests
{
    // The digests of the bytes 0, 1, 2, …, as @noble/hashes computes them. A block has 136 bytes.
    [Theory]
    [InlineData(0, "c5d2460186f7233c927e7db2dcc703c0e500b653ca82273b7bfad8045d85a470")]
    [InlineData(1, "bc36789e7a1e281436464229828f817d6612f7b477d66591ff96a9e064bcc98a")]
    [InlineData(64, "002030bde3d4cf89919649775cd71875c4d0ab1708a380e03fefc3a28aa24831")]
    [InlineData(135, "cbdfd9dee5faad3818d6b06f95a219fd290b0e1706f6a82e5a595b9ce9faca62")]
    [InlineData(136, "7ce759f1ab7f9ce437719970c26b0a66ff11fe3e38e17df89cf5d29c7d7f807e")]
    [InlineData(137, "ac73d4fae68b8453f764007c1a20ce95994187861f0c3227a3a8e99a73a3b1db")]
    [InlineData(272, "fdf2ec49e749960d3c8521a0219af8d03e30e2b3bf19bd16150ee0eaf133d66e")]
    [InlineData(1000, "aca79e4146e30eb1c733f6d6060d72471c36ea4e01ebf45d7f4916249c2bbd82")]
    public void Digests_match_the_Ethereum_Keccak_test_vectors(int length, string digest) =>
        Assert.Equal(digest, Keccak256.Hash([.. Enumerable.Range(0, length).Select(static index => (byte)index)]).ToString());
}
