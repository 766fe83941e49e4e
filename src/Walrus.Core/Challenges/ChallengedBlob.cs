using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Challenges;

/// <summary>A challenged blob, and the block of its symbols that is asked for.</summary>
/// <param name="Id">The blob.</param>
/// <param name="SymbolSize">Bytes of each of its symbols.</param>
/// <param name="BlockOffset">Where the block begins in every symbol.</param>
/// <param name="BlockLength">Bytes of the block: 64, or what is left of the symbol.</param>
public readonly record struct ChallengedBlob(BlobId Id, int SymbolSize, int BlockOffset, int BlockLength)
{
    /// <summary>Most bytes of a block, the unit of the erasure code.</summary>
    public const int MaxBlockLength = 64;

    /// <summary>The block that <paramref name="seed"/> picks.</summary>
    public static ChallengedBlob Of(Bytes32 seed, BlobId blob, int symbolSize)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(symbolSize);
        ReadOnlySpan<byte> tag = "wal-pos/2/block"u8;
        Span<byte> message = stackalloc byte[tag.Length + 2 * Bytes32.Length];
        tag.CopyTo(message);
        seed.CopyTo(message[tag.Length..]);
        blob.Bytes.CopyTo(message[(tag.Length + Bytes32.Length)..]);
        int blocks = (symbolSize + MaxBlockLength - 1) / MaxBlockLength;
        int offset = Blake2b256.Hash(message).ModuloBigEndian(blocks) * MaxBlockLength;
        return new ChallengedBlob(blob, symbolSize, offset, Math.Min(MaxBlockLength, symbolSize - offset));
    }

    /// <summary>The block of one symbol.</summary>
    public ReadOnlySpan<byte> BlockOf(ReadOnlySpan<byte> symbol) => symbol.Slice(BlockOffset, BlockLength);

    /// <summary>Copies the block of every symbol of a sliver, one after another.</summary>
    /// <param name="sliver">The data of the sliver.</param>
    /// <param name="blocks">As many blocks as the sliver has symbols.</param>
    public void Gather(ReadOnlySpan<byte> sliver, Span<byte> blocks)
    {
        for (; !sliver.IsEmpty; sliver = sliver[SymbolSize..], blocks = blocks[BlockLength..])
            BlockOf(sliver).CopyTo(blocks);
    }
}
