using System.Collections.Immutable;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Evm;

/// <summary>A Keccak Merkle tree whose root identifies a set of blobs to contracts (contracts 1).</summary>
internal sealed class BlobTree
{
    /// <summary>The maximum number of blobs in one signed statement. A collection with that many packs exceeds 150 GB.</summary>
    public const int MaxBlobs = 10_000;

    private readonly List<Bytes32[]> _levels;

    /// <exception cref="ArgumentException">The list of blobs is empty.</exception>
    public BlobTree(IEnumerable<BlobId> blobs)
    {
        Blobs = [.. blobs.Distinct().Order()];
        if (Blobs.IsEmpty)
            throw new ArgumentException("A tree needs at least one blob.", nameof(blobs));
        _levels = [[.. Blobs.Select(static blob => Keccak256.Hash(blob.Bytes.ToArray()))]];
        while (_levels[^1].Length > 1)
            _levels.Add([.. _levels[^1].Chunk(2).Select(ParentOf)]);
    }

    /// <summary>The distinct blob ids, in ascending order.</summary>
    public ImmutableArray<BlobId> Blobs { get; }

    public Bytes32 Root => _levels[^1][0];

    public bool Contains(BlobId blob) => Blobs.BinarySearch(blob) >= 0;

    /// <summary>Returns the sibling hashes on the path from a blob's leaf to the root.</summary>
    /// <exception cref="ArgumentException">The blob is not in the tree.</exception>
    public ImmutableArray<Bytes32> PathOf(BlobId blob)
    {
        int index = Blobs.BinarySearch(blob);
        if (index < 0)
            throw new ArgumentException($"The blob {blob} is not in the tree.", nameof(blob));
        return [.. _levels.SelectMany((level, height) => level.Skip((index >> height) ^ 1).Take(1))];
    }

    private static Bytes32 ParentOf(Bytes32[] children) => children is [var left, var right]
        ? left < right ? Keccak256.Hash(left, right) : Keccak256.Hash(right, left)
        : children[0];
}
