using CsCheck;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;

namespace Walrus.Core.Tests.Merkle;

public class MerkleHasherTests
{
    [Fact]
    public void Roots_of_several_trees_match_the_reference_implementation() =>
        Gen.Select(Gen.Int[1, 18], Gen.Int[2, 80], Gen.UInt).ForAll((trees, leaves, seed) =>
        {
            byte[] digests = Bytes(seed, trees * leaves * 32);
            Bytes32[] roots = new Bytes32[trees];
            MerkleHasher.RootsOf(digests, new byte[MerkleHasher.ScratchSize(trees, leaves)], roots);
            Assert.Equal(NaiveTree.FromBytes(digests).Chunk(leaves).Select(NaiveTree.Root), roots);
        });

    [Fact]
    public void Leaf_hashes_match_the_reference_implementation_at_any_stride()
    {
        Gen.Select(Gen.Int[0, 300], Gen.Int[0, 20], Gen.Int[0, 40], Gen.UInt).ForAll((size, gap, count, seed) =>
        {
            byte[] symbols = Bytes(seed, count * (size + gap));
            byte[] digests = new byte[count * 32];
            MerkleHasher.HashLeaves(symbols, size, size + gap, count, digests);
            Bytes32[] expected = [.. Enumerable.Range(0, count).Select(i => NaiveTree.Leaf(symbols.AsSpan(i * (size + gap), size)))];
            Assert.Equal(expected, NaiveTree.FromBytes(digests));
        });
    }

    [Fact]
    public void Inner_node_hashes_match_the_reference_implementation_even_in_place()
    {
        for (int count = 0; count <= 40; count++)
        {
            byte[] pairs = Bytes((uint)count, count * 64);
            Bytes32[] children = NaiveTree.FromBytes(pairs);
            Bytes32[] expected = [.. Enumerable.Range(0, count).Select(i => NaiveTree.Inner(children[2 * i], children[2 * i + 1]))];
            byte[] parents = new byte[count * 32];
            MerkleHasher.HashInner(pairs, parents);
            Assert.Equal(expected, NaiveTree.FromBytes(parents));
            MerkleHasher.HashInner(pairs, pairs);
            Assert.Equal(parents, pairs[..parents.Length]);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(1000)]
    public void Roots_match_the_reference_implementation_for_many_tree_sizes(int seed)
    {
        for (int leaves = 0; leaves <= 70; leaves++)
        {
            byte[] digests = Bytes((uint)seed, leaves * 32);
            Bytes32 expected = NaiveTree.Root(NaiveTree.FromBytes(digests));
            Assert.Equal(expected, MerkleHasher.RootOf(digests));
        }
    }

    [Fact]
    public void Buffers_that_are_too_short_are_rejected()
    {
        byte[] digests = new byte[64];
        Assert.Throws<ArgumentException>(() => MerkleHasher.HashLeaves(new byte[9], 4, 6, 2, digests));
        Assert.Throws<ArgumentException>(() => MerkleHasher.HashLeaves(new byte[10], 4, 6, 2, new byte[63]));
        Assert.Throws<ArgumentOutOfRangeException>(() => MerkleHasher.HashLeaves(new byte[10], -1, 6, 2, digests));
        Assert.Throws<ArgumentOutOfRangeException>(() => MerkleHasher.HashLeaves(new byte[10], 4, -6, 2, digests));
        Assert.Throws<ArgumentOutOfRangeException>(() => MerkleHasher.HashLeaves(new byte[10], 4, 6, -2, digests));
        Assert.Throws<ArgumentException>(() => MerkleHasher.HashInner(new byte[63], digests));
        Assert.Throws<ArgumentException>(() => MerkleHasher.HashInner(new byte[128], new byte[63]));
        Assert.Throws<ArgumentException>(() => MerkleHasher.HashInner(new byte[64], new byte[32], digests));
        Assert.Throws<ArgumentException>(() => MerkleHasher.HashInner(new byte[64], new byte[64], new byte[63]));
        Assert.Throws<ArgumentException>(() => MerkleHasher.RootOf(new byte[33]));
    }

    internal static byte[] Bytes(uint seed, int length)
    {
        byte[] bytes = new byte[length];
        new Random((int)(seed & int.MaxValue)).NextBytes(bytes);
        return bytes;
    }
}
