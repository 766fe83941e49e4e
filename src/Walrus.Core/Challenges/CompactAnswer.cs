using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Compact;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;

namespace Walrus.Core.Challenges;

/// <summary>A shard's answer to a <see cref="CompactQuestion"/>: the hash that its commitment covers, and the symbols behind it.</summary>
internal sealed record CompactAnswer(Bytes32 Hash, ImmutableArray<PickedSymbol> Symbols) : IBcs<CompactAnswer>
{
    public const int MaxLength = Bytes32.Length + CompactQuestion.PicksPerShard * PickedSymbol.MaxLength;

    public void Write(BcsWriter writer)
    {
        writer.Bytes32(Hash);
        foreach (PickedSymbol symbol in Symbols)
            symbol.Write(writer);
    }

    public static CompactAnswer Read(ref BcsReader reader)
    {
        Bytes32 hash = reader.Bytes32();
        PickedSymbol[] symbols = new PickedSymbol[CompactQuestion.PicksPerShard];
        for (int i = 0; i < symbols.Length; i++)
            symbols[i] = PickedSymbol.Read(ref reader);
        return new CompactAnswer(hash, [.. symbols]);
    }
}

/// <summary>A symbol with its Merkle path to the root of its column. Both are empty if the shard lacks the column.</summary>
internal sealed record PickedSymbol(ReadOnlyMemory<byte> Data, MerkleProof Proof) : IBcs<PickedSymbol>
{
    // The length of the data takes up to two bytes, that of the path one, and each node's variant one.
    public const int MaxLength = 2 + CompactGeometry.MaxSymbolSize + 1 + MerkleProof.MaxPathLength * (1 + Bytes32.Length);

    public static PickedSymbol Absent { get; } = new(default, new MerkleProof([]));

    public bool IsAbsent => Data.IsEmpty;

    public void Write(BcsWriter writer)
    {
        writer.Bytes(Data.Span);
        Proof.Write(writer);
    }

    public static PickedSymbol Read(ref BcsReader reader) => new(reader.Bytes().ToArray(), MerkleProof.Read(ref reader));
}
