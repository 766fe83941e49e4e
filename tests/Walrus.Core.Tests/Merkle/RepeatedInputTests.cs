using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;

namespace Walrus.Core.Tests.Merkle;

/// <summary>Tests batches that repeat one input, as the empty columns of a small quilt do, and batches that differ in one byte.</summary>
public sealed class RepeatedInputTests
{
    private const int Trees = 16, Leaves = 301, TreeBytes = Leaves * Bytes32.Length;

    [Theory]
    [InlineData(null, 1)]
    [InlineData(0, Trees)]
    [InlineData(Trees * TreeBytes - 1, Trees)]
    public void Equal_trees_are_hashed_once_and_every_root_is_right(int? changedByte, int hashedTrees)
    {
        byte[] leaves = Repeat(TreeBytes, Trees, changedByte), scratch = new byte[MerkleHasher.ScratchSize(Trees, Leaves)];
        var roots = new Bytes32[Trees];

        MerkleHasher.RootsOf(leaves, scratch, roots);

        Assert.Equal(leaves.Chunk(TreeBytes).Select(static tree => MerkleHasher.RootOf(tree)), roots);
        Assert.Equal(hashedTrees, scratch.Chunk(scratch.Length / Trees).Count(static nodes => nodes.Any(static value => value != 0)));
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData(TreeBytes - 1, null)]
    [InlineData(null, TreeBytes - 1)]
    public void Repeated_children_have_the_parents_that_they_have_one_by_one(int? changedLeft, int? changedRight)
    {
        byte[] lefts = Repeat(Bytes32.Length, Leaves, changedLeft), rights = Repeat(Bytes32.Length, Leaves, changedRight);
        Bytes32[] expected =
            [.. lefts.Chunk(Bytes32.Length).Zip(rights.Chunk(Bytes32.Length), static (left, right) => ParentOf([.. left, .. right]))];

        MerkleHasher.HashInner(lefts, rights, lefts);

        Assert.Equal(expected, lefts.Chunk(Bytes32.Length).Select(static parent => new Bytes32(parent)));

        static Bytes32 ParentOf(byte[] pair) => MerkleHasher.RootOf(pair);
    }

    private static byte[] Repeat(int period, int copies, int? changedByte) =>
        [.. Enumerable.Range(0, period * copies).Select(index => (byte)(index % period + (index == changedByte ? 1 : 0)))];
}
