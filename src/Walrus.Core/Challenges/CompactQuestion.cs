using System.Buffers.Binary;
using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Compact;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;

namespace Walrus.Core.Challenges;

/// <summary>Asks each shard for a few symbols of the column blobs that a round samples (compact 3). This type is immutable.</summary>
/// <param name="Parameters">The network's parameters.</param>
/// <param name="Seed">The seed of the round.</param>
/// <param name="Blobs">The sampled column blobs in ascending order. There must be at least one.</param>
internal sealed record CompactQuestion(RedStuffParameters Parameters, Bytes32 Seed, ImmutableArray<BlobId> Blobs)
{
    public const int PicksPerShard = 12;

    /// <summary>Returns the question, or null if the round samples no column blob.</summary>
    public static CompactQuestion? For(RedStuffParameters parameters, Bytes32 seed, ImmutableArray<BlobId> blobs) =>
        blobs.IsEmpty ? null : new CompactQuestion(parameters, seed, blobs);

    public SymbolPick[] PicksOf(ShardIndex shard) => [.. Enumerable.Range(0, PicksPerShard).Select(index => Pick(shard, index))];

    /// <summary>Creates a shard's answer from its symbols, in the order of its picks.</summary>
    public CompactAnswer Answer(ShardIndex shard, ImmutableArray<PickedSymbol> symbols) => new(Hash(shard, symbols), symbols);

    /// <summary>Checks a shard's answer. Symbols of blobs for which <paramref name="findRoots"/> returns null are not judged.</summary>
    public CompactFinding Judge(ShardIndex shard, CompactAnswer answer, Func<BlobId, ColumnRoots?> findRoots)
    {
        if (answer.Symbols.Length != PicksPerShard || Hash(shard, answer.Symbols) != answer.Hash)
            return new CompactFinding(IsCommitted: false, WrongBlob: null, Absent: []);
        List<BlobId> absent = [];
        foreach ((SymbolPick pick, PickedSymbol symbol) in PicksOf(shard).Zip(answer.Symbols))
        {
            if (findRoots(pick.Blob) is not { } roots)
                continue;
            if (symbol.IsAbsent)
                absent.Add(pick.Blob);
            else if (!roots.Proves(pick, symbol))
                return new CompactFinding(IsCommitted: true, pick.Blob, Absent: []);
        }

        return new CompactFinding(IsCommitted: true, WrongBlob: null, [.. absent.Distinct()]);
    }

    private SymbolPick Pick(ShardIndex shard, int index)
    {
        BcsWriter message = Begin("wal-pos/2/pick"u8, shard);
        message.U8((byte)index);
        Span<byte> draw = stackalloc byte[Blake2b256.DigestSize];
        Blake2b256.Hash(message.Written.Span, draw);
        BlobId blob = Blobs[(int)(BinaryPrimitives.ReadUInt64LittleEndian(draw) % (ulong)Blobs.Length)];
        ulong rowDraw = BinaryPrimitives.ReadUInt64LittleEndian(draw[sizeof(ulong)..]);
        return new SymbolPick(shard, index, blob, Parameters.PairOf(shard, blob).Value, rowDraw);
    }

    // The hash covers the symbols themselves, because a node could keep their Merkle leaves without keeping the data.
    private Bytes32 Hash(ShardIndex shard, ImmutableArray<PickedSymbol> symbols)
    {
        BcsWriter message = Begin("wal-pos/2/symbols"u8, shard);
        foreach (PickedSymbol symbol in symbols)
            message.Bytes(symbol.Data.Span);
        return Blake2b256.Hash(message.Written.Span);
    }

    private BcsWriter Begin(ReadOnlySpan<byte> tag, ShardIndex shard)
    {
        BcsWriter message = new();
        message.Fixed(tag);
        message.Bytes32(Seed);
        message.U16(shard.Value);
        return message;
    }
}

/// <summary>One of the symbols that a shard must show. Its row depends on the number of rows, which the column itself reveals.</summary>
internal readonly record struct SymbolPick(ShardIndex Shard, int Index, BlobId Blob, int Column, ulong RowDraw)
{
    public int RowAmong(int rows) => (int)(RowDraw % (ulong)rows);

    /// <summary>Copies the picked symbol and its path out of the shard's column.</summary>
    public PickedSymbol TakeFrom(Sliver column, MerkleTree tree)
    {
        int row = RowAmong(tree.LeafCount);
        return new PickedSymbol(column.Data.Slice(row * column.SymbolSize, column.SymbolSize).ToArray(), tree.Proof(row));
    }
}

/// <summary>The part of a column blob's metadata that verifies single symbols. Its size does not grow with the blob.</summary>
internal sealed class ColumnRoots(VerifiedBlobMetadata metadata)
{
    private readonly CompactGeometry _geometry = metadata.Geometry;
    private readonly ImmutableArray<Bytes32> _roots = metadata.Metadata.ColumnRoots;

    public bool Proves(SymbolPick pick, PickedSymbol symbol) =>
        symbol.Data.Length == _geometry.SymbolSize
        && symbol.Proof.Path.Length == MerkleColumns.Height(_geometry.Rows)
        && symbol.Proof.Verify(_roots[pick.Column], symbol.Data.Span, pick.RowAmong(_geometry.Rows), _geometry.Rows);
}

/// <summary>The result of checking a shard's symbols.</summary>
/// <param name="IsCommitted">Whether the shard showed the symbols that it committed to.</param>
/// <param name="WrongBlob">The first blob of which the shard showed a wrong symbol.</param>
/// <param name="Absent">The blobs that the shard says it lacks. It fails if one of them can be recovered.</param>
internal sealed record CompactFinding(bool IsCommitted, BlobId? WrongBlob, ImmutableArray<BlobId> Absent)
{
    public bool IsWrong => !IsCommitted || WrongBlob is not null;
}
